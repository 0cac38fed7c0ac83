package io.foreshard.sidecar.resp;

import io.foreshard.core.store.HashFields;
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
        if (elements instanceof FieldReplies listed) {
            // Names or values alone count as both. Six bytes frame a short string, and a longer one needs a digit for
            // each power of ten.
            int content = listed.fields().contentBytes();
            return bytes + 6L * listed.size() + content + Math.min(content / 10, 7L * listed.size());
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
        if (elements instanceof FieldReplies listed) {
            return bytes + listed.fields().weight();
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
        HashFields fields = hashOf(first);
        return fields != null && fields == hashOf(second);
    }

    private static @Nullable HashFields hashOf(Reply reply) {
        return elementsOf(reply) instanceof FieldReplies listed ? listed.fields() : null;
    }

    private static List<Reply> elementsOf(Reply reply) {
        if (reply instanceof Reply.Array array) {
            return array.elements();
        }
        return reply instanceof Reply.Pairs pairs ? pairs.keysAndValues() : List.of();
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
