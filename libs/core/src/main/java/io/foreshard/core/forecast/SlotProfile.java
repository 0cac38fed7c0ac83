package io.foreshard.core.forecast;

import io.foreshard.core.window.LocalSlots;
import io.foreshard.core.window.RegionHistory;
import java.util.function.LongToDoubleFunction;

/**
 * The same slot of the days before, the recent ones weighing more, shrunk towards a level:
 * {@code (κ·level + Σ λ^k y_(t−m·k)) / (κ + Σ λ^k)}. Two days suffice to show a daily pattern. Immutable and thread-safe.
 */
final class SlotProfile {

    private static final double RECENCY = 0.85;
    private static final double SHRINKAGE = 0.5;
    private static final int MAX_DAYS = 14;

    /** So few windows with accesses are gone through sooner than so many days. */
    private static final int FEW = 8;

    /** Accesses by which an hour stands out. */
    private static final double NOTABLE = 0.25;

    /** By how many days ago it was, from 1 on. */
    private static final double[] WEIGHT = new double[MAX_DAYS + 1];

    /** Weights of so many days together, and the level's. */
    private static final double[] WEIGHTS = new double[MAX_DAYS + 1];

    static {
        double weight = 1;
        WEIGHTS[0] = SHRINKAGE;
        for (int days = 1; days <= MAX_DAYS; days++) {
            WEIGHT[days] = weight;
            WEIGHTS[days] = WEIGHTS[days - 1] + weight;
            weight *= RECENCY;
        }
    }

    private final int slots;
    private final LocalSlots clock;

    /** @param slots windows in a day, or 0 if windows do not divide a day */
    SlotProfile(int slots, LocalSlots clock) {
        this.slots = slots;
        this.clock = clock;
    }

    /** Whether the slot of the window after the last closed one was seen before. */
    boolean knows(RegionHistory history, long window) {
        return slots > 0 && sameSlot(window - 1, window, 0) >= history.firstWindow();
    }

    /**
     * The mean for the window after the last closed one; the level where the slot was never seen.
     *
     * @param windows 1, or so many around it, as many before it as after it or one more, none of them in a {@linkplain #busySlots busy slot}
     */
    double mean(RegionHistory history, long window, int windows, double level) {
        return slots > 0 && areFew(history)
                ? meanOfFew(history, window, windows, level)
                : mean(history::total, history.firstWindow(), window - 1, window, level);
    }

    /**
     * The slots of the day in which more is expected than in others, a bit each; at least all that {@link #meanOfFew} cannot distinguish.
     * Only for days of 1 to 64 slots.
     */
    long busySlots(RegionHistory history, long window) {
        if (!areFew(history)) {
            return history.busySlots(clock, slots);
        }
        double weights = WEIGHTS[(int) Math.min(MAX_DAYS, Math.max(0, window - history.firstWindow()) / slots)];
        long used = 0;
        long busy = 0;
        for (int i = 0; i < history.activeWindows(); i++) {
            long active = history.activeWindow(i);
            long slot = 1L << clock.slotOfDay(active, slots);
            int days = (int) Math.min(MAX_DAYS, Math.max(0, window - active - 1) / slots + 1);
            double expected = WEIGHT[days] * history.total(active) / weights;
            busy |= expected >= NOTABLE ? slot : used & slot;
            used |= slot;
        }
        return busy;
    }

    /** Whether {@link #meanOfFew} knows the history's profile. */
    private boolean areFew(RegionHistory history) {
        return clock.isFixed() && history.activeWindows() <= FEW;
    }

    /**
     * The same for the next window and those around it, in the mean, where no clock is ever changed and a day has slots.
     *
     * @param windows at most a day; all of them empty or not known yet
     */
    private double meanOfFew(RegionHistory history, long window, int windows, double level) {
        // Summed in the same order as in the general case, so that an item that changes over keeps the same numbers.
        double sum = windows * (SHRINKAGE * level);
        long last = window + (windows - 1) / 2;
        for (int i = history.activeWindows() - 1; i >= 0; i--) {
            long back = last - history.activeWindow(i);
            long days = back / slots;
            if (days > 0 && days <= MAX_DAYS && back - days * slots < windows) {
                sum += WEIGHT[(int) days] * history.total(history.activeWindow(i));
            }
        }
        sum /= windows;
        long known = Math.max(0, window - history.firstWindow()) / slots;
        return sum / WEIGHTS[(int) Math.min(MAX_DAYS, known)];
    }

    /** The means of the windows from {@code lastClosed + 1} on: as {@link #mean}, but the history is read once. */
    double[] means(RegionHistory history, long lastClosed, int windows, double level) {
        long from = Math.max(history.firstWindow(), lastClosed - (MAX_DAYS + 1L) * slots);
        double[] totals = new double[(int) Math.max(0, lastClosed - from + 1)];
        history.totals(from, totals);
        double[] means = new double[windows];
        for (int i = 0; i < windows; i++) {
            long window = lastClosed + 1 + i;
            // A later day is forecast from the same closed windows, unless the clocks are changed before it.
            if (slots > 0 && i >= slots && clock.putForward(window - slots, window) == 0) {
                means[i] = means[i - slots];
            } else {
                means[i] = mean(at -> totals[(int) (at - from)], from, lastClosed, window, level);
            }
        }
        return means;
    }

    private double mean(LongToDoubleFunction totals, long first, long lastClosed, long window, double level) {
        if (slots <= 0) {
            return level;
        }
        double weight = 1;
        double weights = SHRINKAGE;
        double sum = SHRINKAGE * level;
        for (int day = 0; day < MAX_DAYS; day++) {
            long at = sameSlot(lastClosed, window, day);
            if (at < first) {
                break;
            }
            if (at > lastClosed) {
                continue;
            }
            sum += weight * totals.applyAsDouble(at);
            weights += weight;
            weight *= RECENCY;
        }
        return sum / weights;
    }

    /** The {@code back}-th latest closed window, 0 for the latest, that began at the same hour on the wall clock. */
    private long sameSlot(long lastClosed, long window, int back) {
        long ahead = Math.max(0, window - lastClosed - 1);
        int days = (int) (ahead / slots) + 1 + back;
        return clock.daysBefore(window, days, slots);
    }
}
