package io.foreshard.core.store;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.RandomAccess;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A list of elements that are packed into one array, so each takes eight bytes besides its content, where a tree would take more than a hundred. Reading a name
 * or a value copies it. Immutable; thread-safe.
 */
public final class Elements extends AbstractList<Element> implements RandomAccess {

    public static final Elements NONE = new Builder().build();

    /** This object and the headers of its arrays. */
    private static final int OVERHEAD_BYTES = 80;

    /** Names and values in turn. Each of them is called a part. */
    private final byte[] content;

    /** Part {@code i} reaches from {@code bounds[i]} to {@code bounds[i + 1]}. */
    private final int[] bounds;

    private volatile int @Nullable [] byValue;

    private Elements(byte[] content, int[] bounds) {
        this.content = content;
        this.bounds = bounds;
    }

    public static Elements copyOf(Iterable<Element> elements) {
        Builder builder = new Builder();
        elements.forEach(builder::add);
        return builder.build();
    }

    public static Elements of(Map<Bytes, Bytes> valuesByName) {
        Builder builder = new Builder();
        valuesByName.forEach((name, value) -> builder.add(name.array(), value.array()));
        return builder.build();
    }

    @Override
    public int size() {
        return bounds.length / 2;
    }

    /** Returns the bytes of all names and values. */
    public int contentBytes() {
        return content.length;
    }

    /** Returns the bytes that it takes on the heap. */
    public long weight() {
        return OVERHEAD_BYTES + content.length + (long) Integer.BYTES * bounds.length;
    }

    @Override
    public Element get(int index) {
        return new Element(name(index), value(index));
    }

    public Bytes name(int index) {
        return part(2 * index);
    }

    public Bytes value(int index) {
        return part(2 * index + 1);
    }

    /** Returns a view of the names. */
    public List<Bytes> names() {
        return new AbstractList<>() {
            @Override
            public Bytes get(int index) {
                return name(index);
            }

            @Override
            public int size() {
                return Elements.this.size();
            }
        };
    }

    private Bytes part(int part) {
        return Bytes.wrap(Arrays.copyOfRange(content, bounds[part], bounds[part + 1]));
    }

    /** Returns them in the order of their names' bytes. Of two with the same name, the later one stays. */
    public Elements sortedByName() {
        if (IntStream.range(1, size()).allMatch(index -> compareNames(index - 1, index) < 0)) {
            return this;
        }
        int[] order = indexesBy(this::compareNames);
        Builder sorted = new Builder();
        for (int i = 0; i < order.length; i++) {
            if (i + 1 == order.length || compareNames(order[i], order[i + 1]) != 0) {
                sorted.add(get(order[i]));
            }
        }
        return sorted.build();
    }

    /** Returns the indexes in the order of the values' bytes. A cached value is asked often, so they are kept. */
    int[] indexesByValue() {
        int[] known = byValue;
        if (known == null) {
            known = indexesBy((first, second) -> compareParts(2 * first + 1, 2 * second + 1));
            byValue = known;
        }
        return known;
    }

    /** The sort is stable. */
    private int[] indexesBy(Comparator<Integer> order) {
        return IntStream.range(0, size())
                .boxed()
                .sorted(order)
                .mapToInt(Integer::intValue)
                .toArray();
    }

    private int compareNames(int first, int second) {
        return compareParts(2 * first, 2 * second);
    }

    private int compareParts(int first, int second) {
        return Arrays.compareUnsigned(
                content, bounds[first], bounds[first + 1], content, bounds[second], bounds[second + 1]);
    }

    /** Collects elements without an object for each. It builds once. */
    public static final class Builder {

        private byte[] content = new byte[64];
        private int[] bounds = new int[9];
        private int parts;

        public void add(Element element) {
            add(element.name().array(), element.value().array());
        }

        public void add(byte[] name, byte[] value) {
            append(name);
            append(value);
        }

        public int size() {
            return parts / 2;
        }

        private void append(byte[] part) {
            int end = Math.addExact(bounds[parts], part.length);
            if (end > content.length) {
                content = Arrays.copyOf(content, Math.max(end, content.length + content.length / 2));
            }
            if (parts + 2 > bounds.length) {
                bounds = Arrays.copyOf(bounds, bounds.length + bounds.length / 2);
            }
            System.arraycopy(part, 0, content, bounds[parts], part.length);
            bounds[++parts] = end;
        }

        /** Returns them in the order in which they were added. */
        public Elements build() {
            content = content.length == bounds[parts] ? content : Arrays.copyOf(content, bounds[parts]);
            bounds = bounds.length == parts + 1 ? bounds : Arrays.copyOf(bounds, parts + 1);
            return new Elements(content, bounds);
        }
    }
}
