package io.foreshard.core.mobility;

import static java.util.Objects.requireNonNull;

import io.foreshard.core.Region;
import io.foreshard.core.forecast.CountedSeries;
import io.foreshard.core.forecast.DemandSeries;
import io.foreshard.core.forecast.OpenCounts;
import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The demand series of one item. They are either present as {@link ItemModels}, or detached, and then {@link OpenCounts} stand in for them. Whatever asks for more
 * than those know loads the models, so no result depends on which is the case. Not thread-safe.
 */
final class ItemSeries {

    /** This is null while the models are detached. */
    private @Nullable ItemModels models;

    /** This is empty while the models are present. */
    private SortedMap<Region, OpenCounts> open = Collections.emptySortedMap();

    private @Nullable Supplier<ItemModels> source;

    ItemSeries(ItemModels models) {
        this.models = models;
    }

    private ItemSeries(SortedMap<Region, OpenCounts> open) {
        this.open = open;
    }

    /** Returns the whole series, and loads them if they are detached. */
    SortedMap<Region, DemandSeries> whole() {
        if (models != null) {
            return models.series;
        }
        ItemModels loaded =
                requireNonNull(source, "detached models have no source").get();
        open.forEach((region, counts) -> counts.applyTo(requireNonNull(loaded.series.get(region))));
        open = Collections.emptySortedMap();
        models = loaded;
        return loaded.series;
    }

    DemandSeries whole(Region region) {
        return requireNonNull(whole().get(region));
    }

    /** Returns the series or what stands in for them, and loads nothing. */
    SortedMap<Region, ? extends CountedSeries> counted() {
        return models != null ? models.series : open;
    }

    CountedSeries counted(Region region) {
        return requireNonNull(counted().get(region));
    }

    /** Returns null if the models are present or the region is new. */
    @Nullable
    OpenCounts standIn(Region region) {
        return models != null ? null : open.get(region);
    }

    /** Notes that event time is in this window, and returns whether there may be windows to close. Those of a late log stay open for longer. */
    boolean reach(long window) {
        if (models != null) {
            return true;
        }
        boolean closes = false;
        for (OpenCounts counts : open.values()) {
            closes |= counts.reach(window);
        }
        return closes;
    }

    void loadFrom(Supplier<ItemModels> stored) {
        source = stored;
    }

    Optional<ItemModels> detach() {
        ItemModels present = models;
        models = null;
        source = null;
        if (present != null) {
            open = new TreeMap<>();
            present.series.forEach((region, series) -> open.put(region, OpenCounts.of(series)));
        }
        return Optional.ofNullable(present);
    }

    void writeTo(PackedOutput out) {
        out.flag(models != null);
        if (models != null) {
            models.writeTo(out);
            return;
        }
        out.varint(open.size());
        open.forEach((region, counts) -> {
            out.text(region.name());
            counts.writeTo(out);
        });
    }

    static ItemSeries readFrom(PackedInput in) {
        if (in.flag()) {
            return new ItemSeries(ItemModels.readFrom(in));
        }
        SortedMap<Region, OpenCounts> open = new TreeMap<>();
        for (int left = in.count(ItemState.MAX_REGIONS); left > 0; left--) {
            open.put(new Region(in.text()), OpenCounts.readFrom(in));
        }
        return new ItemSeries(open);
    }
}
