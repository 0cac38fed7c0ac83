package io.foreshard.core.mobility;

import io.foreshard.core.Region;
import io.foreshard.core.anomaly.FollowedAnomaly;
import io.foreshard.core.anomaly.ItemWatch;
import io.foreshard.core.forecast.CountedSeries;
import io.foreshard.core.forecast.DemandForecaster;
import io.foreshard.core.window.WindowSize;
import java.util.Optional;

/** Shows one region of an item's state to an anomaly that is followed. Not thread-safe. */
record FollowedRegion(ItemState state, Region region, DemandForecaster forecaster) implements FollowedAnomaly.Demand {

    @Override
    public WindowSize windows() {
        return forecaster.clock().windows();
    }

    @Override
    public ItemWatch item() {
        return state.watch;
    }

    @Override
    public int count(long window) {
        return count(region, window);
    }

    /** Only closed windows need the models. */
    private int count(Region from, long window) {
        CountedSeries counted = state.series.counted(from);
        return (window >= counted.nextWindow() ? counted : state.series.whole(from)).total(window);
    }

    @Override
    public long countOfAllRegions(long window) {
        return state.series.counted().keySet().stream()
                .mapToLong(from -> count(from, window))
                .sum();
    }

    @Override
    public Optional<double[]> usualCounts(long firstWindow, int windows) {
        return forecaster.usualCounts(state.series.whole(region), firstWindow, state.knownSince(), windows);
    }

    @Override
    public long firstOpenAt(long presentWindow) {
        return presentWindow - state.series.counted(region).delayWindows();
    }
}
