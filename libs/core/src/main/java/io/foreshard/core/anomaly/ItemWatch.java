package io.foreshard.core.anomaly;

import io.foreshard.core.Region;
import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What alarms keep of one item: a {@link RegionDetectorState} for each region. Changed by {@link ItemAlarms} only. Not thread-safe.
 *
 * <p>The share of region {@code r} among the next accesses is the larger one of {@code a = (w + κ/(K+1))/(W + κ)}, the Dirichlet-multinomial
 * prediction from faded counts {@code w} of {@code K} regions, {@code κ = 1}, and {@code (m + c·a)/(M + c)}, that of the forecasts {@code m} of
 * the open window, worth {@code c = 2} accesses less: what either of them explains is no news.
 */
public final class ItemWatch {

    private static final double CONCENTRATION = 1;
    private static final double FORECAST_WORTH = 2;

    /** So many new accesses outweigh the old ones, and so many windows. */
    private static final double MEMORY_ACCESSES = 1000;

    private static final double MEMORY_WINDOWS = 336;

    /** Steps of a nat in which the threshold of new regions is kept. */
    private static final double THRESHOLD_STEPS = 8;

    /** Ordered by name: then sums are the same after a restore. */
    private final List<RegionDetectorState> regions = new ArrayList<>(2);

    private double totalMean;
    private double totalWeight;
    private double fading = 1;
    private int tested;
    private int newRegionThreshold;

    /** The level of a new region of the open window, 0 if there was none. */
    private int appeared;

    /** The watch of a region, or null if the item was never accessed from there. */
    @Nullable
    RegionDetectorState find(Region region) {
        for (RegionDetectorState watch : regions) {
            if (watch.region.equals(region)) {
                return watch;
            }
        }
        return null;
    }

    /** Starts to watch a region whose first access has come. */
    RegionDetectorState start(Region region) {
        RegionDetectorState watch = new RegionDetectorState(region);
        regions.add(watch);
        regions.sort(Comparator.comparing(each -> each.region));
        balance();
        return watch;
    }

    /** The watch of a region that was accessed. */
    RegionDetectorState watch(Region region) {
        RegionDetectorState watch = find(region);
        return watch != null ? watch : start(region);
    }

    /** Adds accesses to the sums of evidence for shifts. */
    void accessed(ItemAlarms.Accesses accesses) {
        for (RegionDetectorState watch : regions) {
            watch.accessed(accesses);
        }
    }

    int regions() {
        return regions.size();
    }

    List<RegionDetectorState> all() {
        return regions;
    }

    /** Regions that a shift to would be news. */
    int tested() {
        return tested;
    }

    /** Accesses expected in the open window; 0 before one was closed. */
    double totalMean() {
        return totalMean;
    }

    /** Whether windows were closed and so something is expected. */
    boolean isExpecting() {
        return totalMean > 0;
    }

    /** The factor by which a region's weight fades in so many windows, at least 1. */
    double fading(int windows) {
        double faded = fading;
        for (int i = 1; i < windows; i++) {
            faded *= fading;
        }
        return faded;
    }

    /** @param least where none was set yet */
    double newRegionThreshold(double least) {
        return newRegionThreshold > 0 ? newRegionThreshold / THRESHOLD_STEPS : least;
    }

    void setNewRegionThreshold(double nats) {
        newRegionThreshold = (int) Math.min(255, Math.floor(Math.max(0, nats) * THRESHOLD_STEPS));
    }

    void appear(int level) {
        appeared = Math.max(appeared, level);
    }

    int takeAppeared() {
        int level = appeared;
        appeared = 0;
        return level;
    }

    /** Works out the shares anew, after weights and forecasts changed. */
    void balance() {
        totalMean = 0;
        totalWeight = 0;
        for (RegionDetectorState watch : regions) {
            totalMean += watch.mean;
            totalWeight += watch.weight;
        }
        fading = Math.exp(-totalMean / MEMORY_ACCESSES - 1 / MEMORY_WINDOWS);
        tested = 0;
        for (RegionDetectorState watch : regions) {
            watch.share(share(watch));
            tested += watch.isTested() ? 1 : 0;
        }
    }

    /** Returns the share {@code a} of a region that has sent so many of all accesses. */
    double countedShare(double own, double all) {
        return (own + CONCENTRATION / (regions.size() + 1)) / (all + CONCENTRATION);
    }

    private double share(RegionDetectorState watch) {
        double counted = countedShare(watch.weight, totalWeight);
        double forecast = (watch.mean + FORECAST_WORTH * counted) / (totalMean + FORECAST_WORTH);
        return Math.max(counted, forecast);
    }

    /** Appends what is kept, the regions in the order given, without their names. */
    public void writeTo(PackedOutput out, Collection<Region> order) {
        out.bits(newRegionThreshold, 8);
        out.bits(appeared, 5);
        for (Region region : order) {
            RegionDetectorState watch = find(region);
            (watch == null ? new RegionDetectorState(region) : watch).writeTo(out);
        }
    }

    /** Appends the figures of the alarms that are building up. Windows are stored relative to the item's first open one. */
    public void writeFiguresTo(PackedOutput out, long openWindow) {
        regions.forEach(watch -> watch.writeFiguresTo(out, openWindow));
    }

    /** Reads what {@link #writeFiguresTo} appended. */
    public void readFiguresFrom(PackedInput in, long openWindow) {
        regions.forEach(watch -> watch.readFiguresFrom(in, openWindow));
    }

    /** Reads what {@link #writeTo} appended. */
    public static ItemWatch readFrom(PackedInput in, Collection<Region> order) {
        ItemWatch item = new ItemWatch();
        item.newRegionThreshold = (int) in.bits(8);
        item.appeared = (int) in.bits(5);
        for (Region region : order) {
            item.regions.add(RegionDetectorState.readFrom(region, in));
        }
        item.balance();
        return item;
    }
}
