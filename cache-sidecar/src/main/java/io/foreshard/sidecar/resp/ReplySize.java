package io.foreshard.sidecar.resp;

import io.foreshard.core.store.Elements;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How much memory a reply takes, before and after it is encoded. Stateless. */
public final class ReplySize {

    /** An element, the wrapper of its bytes, the header of their array, and its place in a list. */
    private static final long ELEMENT_BYTES = 56;

    private ReplySize() {}

    /** Returns the bytes that a reply takes on the wire, roughly. */
    public static long onWire(Reply reply) {
        if (reply instanceof Reply.Bulk bulk) {
            return (long) Reply.BULK_FRAME + bulk.value().length();
        }
        List<Reply> elements = elementsOf(reply);
        long bytes = (long) Reply.BULK_FRAME + lengthOfText(reply);
        if (elements instanceof ElementReplies listed) {
            return bytes + listed.wireBytes();
        }
        for (Reply element : elements) {
            bytes += onWire(element);
        }
        return bytes;
    }

    /** Returns the bytes that a reply keeps on the heap. */
    public static long onHeap(Reply reply) {
        if (reply instanceof Reply.Bulk bulk) {
            return ELEMENT_BYTES + bulk.value().length();
        }
        List<Reply> elements = elementsOf(reply);
        long bytes = ELEMENT_BYTES + lengthOfText(reply);
        if (elements instanceof ElementReplies listed) {
            return bytes + listed.elements().weight();
        }
        for (Reply element : elements) {
            bytes += onHeap(element);
        }
        return bytes;
    }

    /** Returns whether both replies are made of one and the same value in memory. */
    @SuppressWarnings("ReferenceEquality")
    public static boolean shareTheirValue(Reply first, Reply second) {
        if (first instanceof Reply.Bulk one && second instanceof Reply.Bulk other) {
            return one.value() == other.value();
        }
        Elements elements = sourceOf(first);
        return elements != null && elements == sourceOf(second);
    }

    private static @Nullable Elements sourceOf(Reply reply) {
        return elementsOf(reply) instanceof ElementReplies listed ? listed.elements() : null;
    }

    private static List<Reply> elementsOf(Reply reply) {
        return reply instanceof Reply.Aggregate aggregate ? aggregate.elements() : List.of();
    }

    private static int lengthOfText(Reply reply) {
        if (reply instanceof Reply.Simple simple) {
            return simple.text().length();
        } else if (reply instanceof Reply.Failure failure) {
            return failure.text().length();
        }
        return reply instanceof Reply.Verbatim verbatim ? verbatim.text().length() : 0;
    }
}
