package io.foreshard.sidecar.resp;

import io.foreshard.core.store.HashFields;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/** The elements of a reply that lists a hash. Each is made when it is needed, because together they would take ten times the memory of the hash. Immutable. */
public final class FieldReplies extends AbstractList<Reply> implements RandomAccess {

    /** What is listed of each field. */
    public enum Part {
        NAME,
        VALUE,
        BOTH
    }

    private final HashFields fields;
    private final Part part;

    public FieldReplies(HashFields fields, Part part) {
        this.fields = fields;
        this.part = part;
    }

    /** As {@link List#copyOf}, but leaves a list of this class as it is. */
    static List<Reply> immutable(List<Reply> elements) {
        return elements instanceof FieldReplies ? elements : List.copyOf(elements);
    }

    HashFields fields() {
        return fields;
    }

    @Override
    public Reply get(int index) {
        return new Reply.Bulk(
                switch (part) {
                    case NAME -> fields.name(index);
                    case VALUE -> fields.value(index);
                    case BOTH -> index % 2 == 0 ? fields.name(index / 2) : fields.value(index / 2);
                });
    }

    @Override
    public int size() {
        return part == Part.BOTH ? 2 * fields.size() : fields.size();
    }
}
