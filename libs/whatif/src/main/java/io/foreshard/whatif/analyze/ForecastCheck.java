package io.foreshard.whatif.analyze;

import io.foreshard.analysis.AnalyzerSettings;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.StableHash;
import io.foreshard.core.forecast.PredictiveDistribution;
import io.foreshard.core.mobility.Outlook;
import io.foreshard.core.window.WindowSize;
import io.foreshard.whatif.AccessLog;
import io.foreshard.whatif.LogAnalyzer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/**
 * Measures the forecasts on the log itself, with a rolling origin. Once per day it takes the forecasts as they stand, and compares their whole horizon with the
 * accesses that followed. The baseline repeats the same window of the week before, so an item takes part once it is a week old. Not thread-safe.
 */
final class ForecastCheck {

    /** A log with more items is checked on a sample, which their ids' hashes choose. */
    private static final int MAX_ITEMS = 1000;

    /** A forecast of this many accesses is that of a busy item. */
    static final int MIN_BUSY = 5;

    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final long WEEK_MILLIS = Duration.ofDays(7).toMillis();

    private final SortedMap<ItemId, ObservedCounts> sample;
    private final WindowSize windows;
    private final int horizon;
    private final long lastOriginMillis;
    private long originMillis;

    private final Set<ItemId> checked = new HashSet<>();
    private final ErrorSums ofForecasts = new ErrorSums();
    private final ErrorSums ofLastWeek = new ErrorSums();
    private long intervals;
    private long intervalsThatHeld;
    private long busyIntervals;
    private long busyIntervalsThatHeld;

    ForecastCheck(AccessLog log, Set<ItemId> items, AnalyzerSettings settings) {
        double share = (double) MAX_ITEMS / items.size();
        this.sample = ObservedCounts.of(
                log,
                items.stream()
                        .filter(item -> StableHash.fraction(item.key()) < share)
                        .toList());
        this.windows = settings.windowSize();
        this.horizon = settings.options().horizonWindows();
        this.lastOriginMillis = log.endMillis() - horizon * windows.millis();
        this.originMillis = nextWindowStart(Math.floorDiv(log.startMillis(), DAY_MILLIS) * DAY_MILLIS + WEEK_MILLIS);
    }

    /** Checks the forecasts of all origins up to a time. The analyzer must have seen the accesses before that time, and no others. */
    void advanceTo(long millis, LogAnalyzer analyzer) {
        while (originMillis <= Math.min(millis, lastOriginMillis)) {
            analyzer.advanceTo(originMillis);
            // A date such as 9999-12-31 is millions of empty days away.
            if (analyzer.remembersItems()) {
                checkSample(analyzer);
            }
            originMillis = nextWindowStart(originMillis + DAY_MILLIS);
        }
    }

    private void checkSample(LogAnalyzer analyzer) {
        sample.forEach((item, observed) -> {
            if (observed.firstMillis() <= originMillis - WEEK_MILLIS) {
                analyzer.outlook(item).ifPresent(outlook -> compare(item, outlook, observed));
            }
        });
    }

    private long nextWindowStart(long millis) {
        return windows.endOf(windows.indexOf(millis - 1));
    }

    private void compare(ItemId item, Outlook outlook, ObservedCounts observed) {
        checked.add(item);
        Map<Region, int[]> came = observed.perWindow(originMillis, windows, horizon);
        Map<Region, int[]> weekBefore = observed.perWindow(originMillis - WEEK_MILLIS, windows, horizon);
        int[] none = new int[horizon];
        for (Outlook.RegionDemand demand : outlook.demands()) {
            int[] counts = Objects.requireNonNullElse(came.remove(demand.region()), none);
            addErrors(counts, demand.forecast().means(), weekBefore.getOrDefault(demand.region(), none));
            PredictiveDistribution sum = demand.forecast().sum();
            int total = Arrays.stream(counts).sum();
            int held = sum.quantile(0.025) <= total && total <= sum.quantile(0.975) ? 1 : 0;
            intervals++;
            intervalsThatHeld += held;
            if (sum.mean() >= MIN_BUSY) {
                busyIntervals++;
                busyIntervalsThatHeld += held;
            }
        }
        // Neither method expects anything from a region that had not used the item before.
        came.values().forEach(counts -> addErrors(counts, new double[horizon], none));
    }

    private void addErrors(int[] counts, double[] means, int[] weekBefore) {
        // Beyond a week, the baseline repeats itself, since it must not know the future either.
        long windowsPerWeek = WEEK_MILLIS / windows.millis();
        for (int window = 0; window < horizon; window++) {
            ofForecasts.add(means[window] - counts[window]);
            ofLastWeek.add((double) weekBefore[(int) (window % windowsPerWeek)] - counts[window]);
        }
    }

    /** Returns nothing if no item is known for a week and a horizon. */
    Optional<ForecastAccuracy> accuracy() {
        return intervals == 0
                ? Optional.empty()
                : Optional.of(new ForecastAccuracy(
                        checked.size(),
                        intervals,
                        ofForecasts.means(),
                        ofLastWeek.means(),
                        (double) intervalsThatHeld / intervals,
                        busyIntervals == 0
                                ? null
                                : new ForecastAccuracy.Busy(
                                        MIN_BUSY, busyIntervals, (double) busyIntervalsThatHeld / busyIntervals)));
    }

    private static final class ErrorSums {
        private long count;
        private double absolute;
        private double squared;

        void add(double error) {
            count++;
            absolute += Math.abs(error);
            squared += error * error;
        }

        ForecastAccuracy.Errors means() {
            return new ForecastAccuracy.Errors(Math.sqrt(squared / count), absolute / count);
        }
    }
}
