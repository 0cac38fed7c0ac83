package io.foreshard.core.forecast;

import io.foreshard.core.window.RegionHistory;
import java.util.Arrays;

/**
 * Distinguishes a weekly use from a burst in a region's history. The models forget within days, so the use of one weekday surprises them each week, and clipping it
 * as an outlier would keep the {@link WeekProfile} from ever learning it. Immutable.
 *
 * @param slotsPerDay 0 if windows do not divide a day, so that no use is known to be weekly
 */
record WeeklyPeaks(int slotsPerDay) {

    private static final int DAYS_PER_WEEK = 7;

    /** So many weeks show a weekly use, also after a long trip or a holiday. */
    private static final int WEEKS = 5;

    /** One peak confirms another that is up to this many times as high. */
    private static final int MAX_GROWTH = 3;

    /** No outlier is clipped in so many first days, because nothing is known to compare it with. */
    static final int UNCLIPPED_DAYS = 2;

    /** Returns how many accesses the history may keep of the series' next window, by the same time of earlier weeks. Two weeks must agree once there are two. */
    int usualPeak(DemandSeries series) {
        long week = (long) DAYS_PER_WEEK * slotsPerDay;
        if (series.closedWindows < week) {
            return series.history.peak(series.next - series.closedWindows, series.next);
        }
        int[] peaks = new int[WEEKS];
        Arrays.setAll(peaks, earlier -> {
            long then = series.next - (earlier + 1) * week;
            return series.history.peak(then - slotsPerDay / 2, then + slotsPerDay / 2);
        });
        Arrays.sort(peaks);
        int highest = peaks[WEEKS - 1];
        return series.closedWindows < 2 * week ? highest : Math.min(highest, confirmedBy(peaks[WEEKS - 2]));
    }

    /**
     * Clips the first days, such as an import, once the week after them is known.
     *
     * @param closedBefore how many windows were closed at the previous call
     */
    void reviewFirstDays(DemandSeries series, long closedBefore) {
        long reviewAt = (long) (UNCLIPPED_DAYS + DAYS_PER_WEEK) * slotsPerDay;
        if (closedBefore >= reviewAt || series.closedWindows < reviewAt) {
            return;
        }
        RegionHistory history = series.history;
        long first = series.next - series.closedWindows;
        long end = first + (long) UNCLIPPED_DAYS * slotsPerDay;
        int limit = confirmedBy(history.peak(end, first + reviewAt));
        for (long window = first; window < end; window++) {
            history.clip(window, limit);
        }
    }

    private static int confirmedBy(int peak) {
        return (int) Math.min(Integer.MAX_VALUE, (long) MAX_GROWTH * Math.max(1, peak));
    }
}
