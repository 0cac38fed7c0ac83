package io.foreshard.core.store;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A collection that is in memory. Immutable.
 *
 * @param all sorted by name
 */
record WholeSource(ItemValue.Type type, Elements all) implements ElementSource {

    @Override
    public int count() {
        return all.size();
    }

    @Override
    public long size() {
        return all.contentBytes();
    }

    @Override
    public List<@Nullable Bytes> values(List<Bytes> names) {
        // Each look-up copies the value, so a name that is repeated must not be looked up again.
        Map<Bytes, Bytes> found = new HashMap<>();
        List<@Nullable Bytes> values = new ArrayList<>(names.size());
        for (Bytes name : names) {
            int index = firstNotBelow(name, all::name);
            boolean exists = index < all.size() && all.name(index).equals(name);
            values.add(exists ? found.computeIfAbsent(name, asked -> all.value(index)) : null);
        }
        return values;
    }

    @Override
    public int count(Span span) {
        return end(span) - rank(span.from());
    }

    @Override
    public IntFunction<@Nullable Element> slice(Probe.Slice slice) {
        int start = rank(slice.span().from());
        int end = end(slice.span());
        return index -> {
            long steps = (long) slice.offset() + index;
            return steps >= end - start ? null : at((int) (slice.isDescending() ? end - 1 - steps : start + steps));
        };
    }

    private int end(Span span) {
        return span.to().map(this::rank).orElse(all.size());
    }

    private int rank(Bytes place) {
        return firstNotBelow(place, rank -> type.placeOf(at(rank)));
    }

    private Element at(int rank) {
        return all.get(type == ItemValue.Type.ZSET ? all.indexesByValue()[rank] : rank);
    }

    private int firstNotBelow(Bytes wanted, IntFunction<Bytes> ascending) {
        int low = 0;
        int high = all.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (ascending.apply(middle).compareTo(wanted) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    @Override
    public long weight() {
        return all.weight();
    }
}
