package io.foreshard.core.store;

/** One question about a collection that a store answers without sending all of it. A store keeps no order for a hash, so there only {@link Named} has an answer. */
public sealed interface Probe {

    /** A store sends a collection of at most this many bytes whole, whatever it is asked. The stores' scripts have the same number. */
    int MAX_WHOLE_BYTES = 2_048;

    /** Asks for the element with this name. */
    record Named(Bytes name) implements Probe {}

    /** Asks for up to {@code limit} elements of a span, after the first {@code offset} in that direction. */
    record Slice(Span span, boolean isDescending, int offset, int limit) implements Probe {

        Slice withLimit(long other) {
            return new Slice(span, isDescending, offset, (int) Math.min(Integer.MAX_VALUE, other));
        }
    }

    /** Asks how many elements a span has. */
    record Count(Span span) implements Probe {}

    /** @param elements none for a {@link Count} */
    record Found(int count, Elements elements) {

        public Found(Elements elements) {
            this(elements.size(), elements);
        }
    }
}
