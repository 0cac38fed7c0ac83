package io.foreshard.core.mobility;

import io.foreshard.core.Region;
import io.foreshard.core.forecast.DemandSeries;
import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;
import java.util.SortedMap;
import java.util.TreeMap;

/** The part of an {@link ItemState} that grows with the item's age: the history and the models of each region. Not thread-safe. */
public final class ItemModels {

    private static final int VERSION = 1;

    /** They are ordered by name, so that sums are the same after a restore. */
    final SortedMap<Region, DemandSeries> series = new TreeMap<>();

    ItemModels() {}

    /** Returns these models, packed, with their version in front. */
    public byte[] toBytes() {
        PackedOutput out = new PackedOutput();
        out.bits(VERSION, 8);
        writeTo(out);
        return out.toByteArray();
    }

    /** @throws IllegalArgumentException if {@link #toBytes} has not returned these bytes */
    public static ItemModels fromBytes(byte[] bytes) {
        PackedInput in = new PackedInput(bytes);
        in.version(8, VERSION, "item models");
        return readFrom(in);
    }

    void writeTo(PackedOutput out) {
        out.varint(series.size());
        series.forEach((region, demand) -> {
            out.text(region.name());
            demand.writeTo(out);
        });
    }

    static ItemModels readFrom(PackedInput in) {
        ItemModels models = new ItemModels();
        for (int left = in.count(ItemState.MAX_REGIONS); left > 0; left--) {
            models.series.put(new Region(in.text()), DemandSeries.readFrom(in));
        }
        return models;
    }
}
