package io.foreshard.core.window;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneRules;
import java.util.Arrays;

/**
 * Where windows lie on the wall clock of a region: people come at nine local time, also when the clocks have been changed.
 * Differences that are no whole windows are rounded down, always alike. Thread-safe.
 */
public final class LocalSlots {

    /** This covers the default history and horizon. It is a power of two. */
    private static final int REMEMBERED_WINDOWS = 2048;

    private final ZoneRules rules;
    private final boolean fixed;
    private final WindowSize windows;

    /** Where the clocks are never changed. */
    private final int alwaysAhead;

    /** The forecasts of all items ask for the same windows, and a zone's rules are slow. Entries are immutable, so threads may race for them. */
    private final WindowOffset[] remembered;

    private record WindowOffset(long window, int ahead) {}

    /** @param zone of the region */
    public LocalSlots(ZoneId zone, WindowSize windows) {
        this.rules = zone.getRules();
        this.fixed = rules.isFixedOffset();
        this.windows = windows;
        this.alwaysAhead = ahead(rules.getOffset(Instant.EPOCH));
        this.remembered = new WindowOffset[fixed ? 0 : REMEMBERED_WINDOWS];
    }

    /** Of a region that keeps UTC. */
    public static LocalSlots utc(WindowSize windows) {
        return new LocalSlots(ZoneOffset.UTC, windows);
    }

    public WindowSize windows() {
        return windows;
    }

    /** Whether the clocks are never changed. */
    public boolean isFixed() {
        return fixed;
    }

    /** By how many windows local time is ahead of UTC when a window begins. */
    public int ahead(long window) {
        return fixed ? alwaysAhead : offsetOf(window).ahead();
    }

    private WindowOffset offsetOf(long window) {
        int index = (int) (window & (REMEMBERED_WINDOWS - 1));
        WindowOffset offset = remembered[index];
        if (offset == null || offset.window() != window) {
            offset = new WindowOffset(window, ahead(rules.getOffset(Instant.ofEpochMilli(windows.startOf(window)))));
            remembered[index] = offset;
        }
        return offset;
    }

    private int ahead(ZoneOffset offset) {
        return (int) Math.floorDiv(offset.getTotalSeconds() * 1000L, windows.millis());
    }

    /** Which window of its local day a window is, from 0. */
    public int slotOfDay(long window, int slotsPerDay) {
        return (int) Math.floorMod(window + ahead(window), (long) slotsPerDay);
    }

    /** By how many windows the clocks were put forward between two windows; below zero if they were put back. */
    public int putForward(long from, long to) {
        return fixed ? 0 : ahead(to) - ahead(from);
    }

    /**
     * The window {@code days} local days before another, at the same hour on the wall clock.
     *
     * @param slotsPerDay windows in a day
     */
    public long daysBefore(long window, int days, int slotsPerDay) {
        long plain = window - (long) days * slotsPerDay;
        return plain + putForward(plain, window);
    }

    /**
     * Counts of windows as they follow each other on the wall clock: an hour that was left out counts as the one before it,
     * one that came twice counts once.
     *
     * @param first the window of the first count
     */
    public double[] onWallClock(long first, double[] counts) {
        if (fixed) {
            return counts;
        }
        double[] local = new double[counts.length + counts.length / 8 + 16];
        int length = 0;
        int ahead = ahead(first);
        for (int t = 0; t < counts.length; t++) {
            int change = ahead(first + t) - ahead;
            if (change < 0) {
                ahead--;
                continue;
            }
            if (length + change >= local.length) {
                local = Arrays.copyOf(local, 2 * local.length + change);
            }
            Arrays.fill(local, length, length + change, length == 0 ? counts[t] : local[Math.max(0, length - 1)]);
            length += change;
            ahead += change;
            local[length++] = counts[t];
        }
        return Arrays.copyOf(local, length);
    }
}
