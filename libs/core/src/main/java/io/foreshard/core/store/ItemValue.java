package io.foreshard.core.store;

import java.time.Duration;
import java.util.Map;

/** What an item holds. Immutable. */
public sealed interface ItemValue {

    Type type();

    /** Bytes of content, the names of elements included. */
    long size();

    /** Returns the bytes that it takes on the heap. */
    long weight();

    /** The tag kept with every stored value. */
    enum Type {
        STRING,
        HASH,
        LIST,
        SET,
        ZSET,
        ROWS;

        /** Returns the bytes by which the elements of a collection are ordered. The values of a sorted set all have the same length. */
        public Bytes placeOf(Element element) {
            return this == ZSET ? element.value().concat(element.name()) : element.name();
        }
    }

    /**
     * The rows of a customer in a table group. They do not come along: the target fetches them from their source itself, and only in the process that read
     * this. Two are equal, since they differ in their version only.
     *
     * @param source known to the stores that keep tables
     * @param size of the rows in bytes, roughly
     * @param pace how fast they may be fetched
     */
    record RowsValue(Source source, long size, Pace pace) implements ItemValue {

        /** Without a limit. */
        public RowsValue(Source source, long size) {
            this(source, size, bytes -> Duration.ZERO);
        }

        /** Where rows are fetched. */
        public interface Source {}

        /** A limit on bytes per second. */
        public interface Pace {

            /** Counts bytes, and returns how long to wait before they are sent. */
            Duration reserve(long bytes);
        }

        @Override
        public Type type() {
            return Type.ROWS;
        }

        @Override
        public long weight() {
            return 0;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof RowsValue;
        }

        @Override
        public int hashCode() {
            return 0;
        }
    }

    /** What a read for {@link ReadPurpose#OUTLINE} tells of a value. It is never stored or cached. */
    record Outline(Type type, long size) implements ItemValue {
        @Override
        public long weight() {
            return 0;
        }
    }

    /** A Redis string: any bytes, possibly none. */
    record StringValue(Bytes bytes) implements ItemValue {
        @Override
        public Type type() {
            return Type.STRING;
        }

        @Override
        public long size() {
            return bytes.length();
        }

        /** The content lies in an array within two objects. */
        @Override
        public long weight() {
            return 52L + bytes.length();
        }
    }

    /**
     * A hash, a list, a set or a sorted set; the package {@code core.types} says what the elements of each are. Removing the last element deletes the item.
     *
     * @param elements at least one; they are sorted by name here
     */
    record CollectionValue(Type type, Elements elements) implements ItemValue {

        public CollectionValue {
            if (elements.isEmpty() || type == Type.STRING || type == Type.ROWS) {
                throw new IllegalArgumentException(
                        elements.size() + " elements of a " + type + ": expected a collection of at least one");
            }
            elements = elements.sortedByName();
        }

        public static CollectionValue hash(Map<Bytes, Bytes> fields) {
            return new CollectionValue(Type.HASH, Elements.of(fields));
        }

        @Override
        public long size() {
            return elements.contentBytes();
        }

        @Override
        public long weight() {
            return 24 + elements.weight() + (type == Type.ZSET ? (long) Integer.BYTES * elements.size() : 0);
        }
    }

    /** What a store answers to probes of a large collection. It is never stored or cached. */
    record Excerpt(Type type, int count, long size, Map<Probe, Probe.Found> found) implements ItemValue {

        private static final int BYTES_PER_PROBE = 160;

        public Excerpt {
            found = Map.copyOf(found);
        }

        @Override
        public long weight() {
            return found.values().stream()
                    .mapToLong(answer -> BYTES_PER_PROBE + answer.elements().weight())
                    .sum();
        }
    }
}
