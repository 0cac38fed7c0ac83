package io.foreshard.core.store;

import java.util.NavigableMap;
import java.util.Optional;

/**
 * The elements whose {@link ItemValue.Type#placeOf places} lie between two bounds. Immutable.
 *
 * @param from inclusive
 * @param to exclusive; empty for no bound
 */
public record Span(Bytes from, Optional<Bytes> to) {

    public static final Span ALL = new Span(Bytes.EMPTY, Optional.empty());

    public static Span between(Bytes from, Bytes to) {
        return new Span(from, Optional.of(to));
    }

    boolean isEmpty() {
        return to.isPresent() && to.get().compareTo(from) <= 0;
    }

    /** Returns a view of the entries in this span, which must not be empty. */
    <V> NavigableMap<Bytes, V> of(NavigableMap<Bytes, V> byPlace, boolean isDescending) {
        NavigableMap<Bytes, V> part =
                to.isPresent() ? byPlace.subMap(from, true, to.get(), false) : byPlace.tailMap(from, true);
        return isDescending ? part.descendingMap() : part;
    }
}
