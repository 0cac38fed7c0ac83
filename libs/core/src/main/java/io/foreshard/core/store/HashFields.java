package io.foreshard.core.store;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a hash, in the order of their names' bytes. Names and values are packed into one array, so a field takes eight bytes besides its content,
 * where a tree would take more than a hundred. Reading a name or a value copies it. Immutable; thread-safe.
 */
public final class HashFields extends AbstractMap<Bytes, Bytes> {

    public static final HashFields NONE = new Builder().build();

    /** This object and the headers of its arrays. */
    private static final int OVERHEAD_BYTES = 72;

    /** Names and values in turn. Each of them is called a part. */
    private final byte[] content;

    /** Part {@code i} reaches from {@code bounds[i]} to {@code bounds[i + 1]}. */
    private final int[] bounds;

    private HashFields(byte[] content, int[] bounds) {
        this.content = content;
        this.bounds = bounds;
    }

    public static HashFields copyOf(Map<Bytes, Bytes> fields) {
        if (fields instanceof HashFields packed) {
            return packed;
        }
        Builder builder = new Builder();
        fields.forEach((name, value) -> builder.add(name.array(), value.array()));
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

    /** Returns the name of the field at this position. */
    public Bytes name(int index) {
        return part(2 * index);
    }

    /** Returns the value of the field at this position. */
    public Bytes value(int index) {
        return part(2 * index + 1);
    }

    private Bytes part(int part) {
        return Bytes.wrap(Arrays.copyOfRange(content, bounds[part], bounds[part + 1]));
    }

    @Override
    public @Nullable Bytes get(Object name) {
        int index = name instanceof Bytes bytes ? search(bytes) : -1;
        return index < 0 ? null : value(index);
    }

    @Override
    public boolean containsKey(Object name) {
        return name instanceof Bytes bytes && search(bytes) >= 0;
    }

    /** Answers as {@link Arrays#binarySearch(int[], int)} does. */
    private int search(Bytes name) {
        int low = 0;
        int high = size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = Arrays.compareUnsigned(
                    content, bounds[2 * middle], bounds[2 * middle + 1], name.array(), 0, name.length());
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    /** Returns these fields together with others, which replace those of the same name. */
    public HashFields with(Map<Bytes, Bytes> changed) {
        HashFields others = copyOf(changed);
        Builder merged = new Builder(content.length + others.content.length, size() + others.size());
        int from = 0;
        for (int i = 0; i < others.size(); i++) {
            int found = search(others.name(i));
            int until = found < 0 ? -found - 1 : found;
            merged.addAll(this, from, until);
            merged.addAll(others, i, i + 1);
            from = found < 0 ? until : found + 1;
        }
        merged.addAll(this, from, size());
        return merged.asAdded();
    }

    public HashFields without(Set<Bytes> names) {
        int[] removed = names.stream()
                .mapToInt(this::search)
                .filter(index -> index >= 0)
                .sorted()
                .toArray();
        Builder kept = new Builder(content.length, size() - removed.length);
        int from = 0;
        for (int index : removed) {
            kept.addAll(this, from, index);
            from = index + 1;
        }
        kept.addAll(this, from, size());
        return kept.asAdded();
    }

    @Override
    public void forEach(BiConsumer<? super Bytes, ? super Bytes> action) {
        for (int index = 0; index < size(); index++) {
            action.accept(name(index), value(index));
        }
    }

    @Override
    public Set<Entry<Bytes, Bytes>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<Bytes, Bytes>> iterator() {
                return IntStream.range(0, size())
                        .mapToObj(index -> Map.entry(name(index), value(index)))
                        .iterator();
            }

            @Override
            public int size() {
                return HashFields.this.size();
            }
        };
    }

    private int compareNames(int first, int second) {
        return Arrays.compareUnsigned(
                content, bounds[2 * first], bounds[2 * first + 1], content, bounds[2 * second], bounds[2 * second + 1]);
    }

    /** Collects fields in any order, without an object for each. Of two with the same name, the later one counts. It builds once. */
    public static final class Builder {

        private byte[] content;
        private int[] bounds;
        private int parts;

        public Builder() {
            this(64, 4);
        }

        private Builder(int contentBytes, int fields) {
            content = new byte[contentBytes];
            bounds = new int[2 * fields + 1];
        }

        public void add(byte[] name, byte[] value) {
            makeRoom(name.length + value.length, 2);
            append(name);
            append(value);
        }

        private void append(byte[] part) {
            int end = bounds[parts];
            System.arraycopy(part, 0, content, end, part.length);
            bounds[++parts] = end + part.length;
        }

        private void addAll(HashFields source, int fromIndex, int untilIndex) {
            int start = source.bounds[2 * fromIndex];
            int length = source.bounds[2 * untilIndex] - start;
            makeRoom(length, 2 * (untilIndex - fromIndex));
            System.arraycopy(source.content, start, content, bounds[parts], length);
            int shift = bounds[parts] - start;
            for (int part = 2 * fromIndex; part < 2 * untilIndex; part++) {
                bounds[++parts] = source.bounds[part + 1] + shift;
            }
        }

        private void makeRoom(int bytes, int moreParts) {
            int neededBytes = Math.addExact(bounds[parts], bytes);
            if (neededBytes > content.length) {
                content = Arrays.copyOf(content, Math.max(neededBytes, content.length + content.length / 2));
            }
            int neededBounds = parts + moreParts + 1;
            if (neededBounds > bounds.length) {
                bounds = Arrays.copyOf(bounds, Math.max(neededBounds, bounds.length + bounds.length / 2));
            }
        }

        public HashFields build() {
            HashFields added = asAdded();
            if (IntStream.range(1, added.size()).allMatch(index -> added.compareNames(index - 1, index) < 0)) {
                return added;
            }
            Integer[] order = new Integer[added.size()];
            Arrays.setAll(order, index -> index);
            Arrays.sort(order, added::compareNames); // It is stable, so the later of two fields stays the later.
            Builder sorted = new Builder(added.content.length, order.length);
            for (int i = 0; i < order.length; i++) {
                if (i + 1 == order.length || added.compareNames(order[i], order[i + 1]) != 0) {
                    sorted.addAll(added, order[i], order[i] + 1);
                }
            }
            return sorted.asAdded();
        }

        /** Takes the fields in the order in which they were added. */
        private HashFields asAdded() {
            content = content.length == bounds[parts] ? content : Arrays.copyOf(content, bounds[parts]);
            bounds = bounds.length == parts + 1 ? bounds : Arrays.copyOf(bounds, parts + 1);
            return new HashFields(content, bounds);
        }
    }
}
