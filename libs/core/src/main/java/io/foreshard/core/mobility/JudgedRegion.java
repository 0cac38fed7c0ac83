package io.foreshard.core.mobility;

import io.foreshard.core.Region;
import io.foreshard.core.anomaly.AlarmCalibrator;
import io.foreshard.core.anomaly.ItemAlarms;
import io.foreshard.core.anomaly.ItemWatch;
import io.foreshard.core.anomaly.WeeklyHabits;
import io.foreshard.core.forecast.CountMoments;
import io.foreshard.core.forecast.DemandForecaster;
import io.foreshard.core.forecast.DemandSeries;
import io.foreshard.core.forecast.OpenCounts;
import io.foreshard.core.forecast.PredictiveDistribution;
import java.util.Optional;

/** Shows one region of an item's state to the alarms. Not thread-safe. */
record JudgedRegion(ItemState state, Region region, DemandForecaster forecaster, AlarmCalibrator calibrator)
        implements ItemAlarms.Subject {

    @Override
    public ItemWatch item() {
        return state.watch;
    }

    @Override
    public PredictiveDistribution next() {
        return forecaster.next(state.series.whole(region));
    }

    @Override
    public CountMoments nextMoments() {
        return Optional.ofNullable(state.series.standIn(region))
                .flatMap(OpenCounts::predicted)
                .orElseGet(() -> CountMoments.of(next()));
    }

    @Override
    public boolean followsLongSilence(long window) {
        return state.series.counted(region).lastActiveBefore(window)
                < window - 1 - DemandForecaster.SCORED_EMPTY_WINDOWS;
    }

    @Override
    public WeeklyHabits habits() {
        return new WeeklyHabits(
                state.series.whole(region).history(),
                state.series.whole().values().stream()
                        .map(DemandSeries::history)
                        .toList(),
                forecaster.clock());
    }
}
