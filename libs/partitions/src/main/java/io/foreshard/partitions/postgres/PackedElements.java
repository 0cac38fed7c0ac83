package io.foreshard.partitions.postgres;

import io.foreshard.core.store.Elements;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Probe;
import io.foreshard.partitions.codec.FlatProbes;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * What {@code read_elements} takes and returns. Its answer begins with a letter and the collection's count. After {@code W} all elements follow. After {@code E}
 * each probe has a count, and so many elements unless it only asks for that. An element is its name and its value, each after its length. Numbers take four
 * bytes. Stateless.
 */
final class PackedElements {

    private static final HexFormat HEX = HexFormat.of();

    private PackedElements() {}

    static String format(List<Probe> probes) {
        return probes.stream()
                .map(probe -> String.join(
                        " ",
                        FlatProbes.wordsOf(
                                probe,
                                word -> word,
                                bound -> bound.map(bytes -> HEX.formatHex(bytes.array()))
                                        .orElse("-"))))
                .collect(Collectors.joining(","));
    }

    static ItemValue parse(ItemValue.Type type, long size, byte[] packed, List<Probe> probes) {
        ByteBuffer in = ByteBuffer.wrap(packed);
        boolean isWhole = in.get() == 'W';
        int count = in.getInt();
        if (isWhole) {
            return new ItemValue.CollectionValue(type, elements(in, count));
        }
        Map<Probe, Probe.Found> found = new HashMap<>();
        for (Probe probe : probes) {
            int number = in.getInt();
            found.put(
                    probe,
                    new Probe.Found(number, probe instanceof Probe.Count ? Elements.NONE : elements(in, number)));
        }
        return new ItemValue.Excerpt(type, count, size, found);
    }

    private static Elements elements(ByteBuffer in, int count) {
        Elements.Builder elements = new Elements.Builder();
        for (int i = 0; i < count; i++) {
            elements.add(part(in), part(in));
        }
        return elements.build();
    }

    private static byte[] part(ByteBuffer in) {
        byte[] part = new byte[in.getInt()];
        in.get(part);
        return part;
    }
}
