package io.foreshard.core.types;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Element;
import io.foreshard.core.store.ElementDraft;
import io.foreshard.core.store.Elements;
import io.foreshard.core.store.Span;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The names of a list's entries: eight bytes that are ordered like the entries. They leave gaps, so that an entry seldom changes its name. Stateless. */
public final class Positions {

    /** It leaves room for 16 insertions at one place, and for 2^47 pushes at each end. */
    private static final long STEP = 1 << 16;

    private Positions() {}

    /** Adds entries at one end, one after the other. */
    public static void push(ElementDraft list, boolean atHead, List<Bytes> values) {
        Elements end = list.range(Span.ALL, !atHead, 0, 1);
        long position = end.isEmpty() ? 0 : decode(end.name(0));
        for (Bytes value : values) {
            position = Math.addExact(position, atHead ? -STEP : STEP);
            list.add(new Element(encode(position), value));
        }
    }

    /** Adds an entry so that it has this index. */
    public static void insert(ElementDraft list, int index, Bytes value) {
        Elements all = list.all();
        if (index == 0 || index == all.size()) {
            push(list, index == 0, List.of(value));
            return;
        }
        long before = decode(all.name(index - 1));
        long gap = decode(all.name(index)) - before;
        if (gap > 1) {
            list.add(new Element(encode(before + gap / 2), value));
        } else {
            list.rewrite(listOf(IntStream.rangeClosed(0, all.size())
                    .mapToObj(i -> i == index ? value : all.value(i < index ? i : i - 1))));
        }
    }

    /** Returns the elements of a list with these entries. */
    public static Elements listOf(Stream<Bytes> values) {
        Elements.Builder list = new Elements.Builder();
        values.forEachOrdered(value -> list.add(new Element(encode(STEP * list.size()), value)));
        return list.build();
    }

    private static Bytes encode(long position) {
        return BigEndian.encode(position ^ Long.MIN_VALUE);
    }

    private static long decode(Bytes name) {
        return BigEndian.decode(name) ^ Long.MIN_VALUE;
    }
}
