package io.foreshard.core.store;

import java.time.Duration;
import java.util.Map;

/** What an item holds. Immutable. */
public sealed interface ItemValue {

    Type type();

    /** Bytes of content, field names included. */
    long size();

    /** Returns the bytes that it takes on the heap. */
    long weight();

    /** The tag kept with every stored value. */
    enum Type {
        STRING,
        HASH,
        ROWS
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
     * A Redis hash. A hash without fields does not exist: removing the last field deletes the item.
     *
     * @param fields at least one
     */
    record HashValue(HashFields fields) implements ItemValue {
        public HashValue(Map<Bytes, Bytes> fields) {
            this(HashFields.copyOf(fields));
        }

        public HashValue {
            if (fields.isEmpty()) {
                throw new IllegalArgumentException("a hash holds at least one field");
            }
        }

        @Override
        public Type type() {
            return Type.HASH;
        }

        @Override
        public long size() {
            return fields.contentBytes();
        }

        @Override
        public long weight() {
            return 16 + fields.weight();
        }
    }
}
