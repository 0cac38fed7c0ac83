package io.foreshard.core.forecast;

import io.foreshard.core.window.LocalSlots;

/**
 * Divides the empty windows after an access into stretches that are judged as one, each at most one longer than the silence before it: less and less
 * changes from one window to the next. An hour of the day that stands out is judged separately, as are all hours of an item that is not rare: there
 * something was expected. For one call of {@link DemandForecaster#close}; not thread-safe.
 */
final class EmptyWindowStretches {

    /** Accesses per window from which an item is not rare. */
    private static final double RARE = 0.25;

    /** Windows in which the fastest level halves. */
    private static final int MAX = 12;

    private static final int MAX_SLOTS = 64;

    private final DemandSeries series;
    private final LocalSlots clock;
    private final int slotsPerDay;
    private long busySlots;
    private boolean known;

    EmptyWindowStretches(DemandSeries series, LocalSlots clock, int slotsPerDay) {
        this.series = series;
        this.clock = clock;
        this.slotsPerDay = slotsPerDay;
    }

    /**
     * How many windows from the next one on are judged together.
     *
     * @param age empty windows before it
     * @param most at least 1
     */
    int stretch(int age, long most) {
        int longest = (int) Math.min(Math.min(most, age + 1), MAX);
        if (longest < 2 || slotsPerDay > MAX_SLOTS || Math.max(series.fast.mean(), series.slow.mean()) >= RARE) {
            return 1;
        }
        int length = slotsPerDay == 0 ? longest : untilBusy(Math.min(longest, slotsPerDay));
        return Math.max(1, length);
    }

    private int untilBusy(int most) {
        if (!known) {
            busySlots = new SlotProfile(slotsPerDay, clock).busySlots(series.history, series.next);
            known = true;
        }
        int length = 0;
        while (length < most && (busySlots >>> clock.slotOfDay(series.next + length, slotsPerDay) & 1) == 0) {
            length++;
        }
        return length;
    }
}
