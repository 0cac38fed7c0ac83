package io.foreshard.sidecar.resp;

import io.foreshard.core.store.Elements;
import io.foreshard.core.types.Scores;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/** The parts of a reply that lists elements. Each is made when it is needed, because together they would take ten times the memory of the elements. Immutable. */
public final class ElementReplies extends AbstractList<Reply> implements RandomAccess {

    /** What is listed of each element. */
    public enum Part {
        NAME,
        VALUE,
        BOTH,
        /** The name, and the value as a score. */
        SCORED
    }

    private final Elements elements;
    private final Part part;

    public ElementReplies(Elements elements, Part part) {
        this.elements = elements;
        this.part = part;
    }

    /** As {@link List#copyOf}, but leaves a list of this class as it is. */
    static List<Reply> immutable(List<Reply> elements) {
        return elements instanceof ElementReplies ? elements : List.copyOf(elements);
    }

    Elements elements() {
        return elements;
    }

    @Override
    public Reply get(int index) {
        return switch (part) {
            case NAME -> new Reply.Bulk(elements.name(index));
            case VALUE -> new Reply.Bulk(elements.value(index));
            case BOTH -> new Reply.Bulk(index % 2 == 0 ? elements.name(index / 2) : elements.value(index / 2));
            case SCORED ->
                index % 2 == 0
                        ? new Reply.Bulk(elements.name(index / 2))
                        : new Reply.Score(Scores.decode(elements.value(index / 2)));
        };
    }

    /** Returns the bytes that it takes on the wire, roughly. Six bytes frame a short string, and a longer one needs a digit for each power of ten. */
    long wireBytes() {
        int content = elements.contentBytes();
        long scores = part == Part.SCORED ? 16L * elements.size() : 0;
        return 6L * size() + content + Math.min(content / 10, 7L * size()) + scores;
    }

    @Override
    public int size() {
        return part == Part.BOTH || part == Part.SCORED ? 2 * elements.size() : elements.size();
    }
}
