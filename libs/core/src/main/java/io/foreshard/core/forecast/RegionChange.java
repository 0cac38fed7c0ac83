package io.foreshard.core.forecast;

import io.foreshard.core.window.RegionHistory;
import io.foreshard.core.window.WindowSize;
import java.time.Duration;
import java.util.Collection;
import java.util.OptionalLong;

/**
 * Finds out whether an item has left its main region for good. One region alone cannot distinguish a relocation from a holiday, so a {@link LastingChange} waits for
 * four days of evidence, which takes an item that is used twice a week a fortnight. Use that has continued elsewhere settles the question sooner. Pure
 * functions, whose cost is O(windows of all histories) for each region that has been silent for long.
 *
 * <p>If the main region has been silent for about ten days while the use has continued elsewhere, on two days at least, the forecasts rest only on the
 * time since. The next access from the main region undoes that. For an item that is used once a week, one day elsewhere suffices. With at most
 * {@value #MAX_THIN_WEEKLY_ACCESSES} accesses per week, any use elsewhere suffices, because chance alone can make it that little. A login during a long
 * holiday then counts as a relocation.
 */
public final class RegionChange {
    /** A shorter silence may be a week's trip with both its weekends, from Friday evening to Monday morning. */
    private static final Duration MIN_SILENCE = Duration.ofDays(9).plusHours(18);

    /** The region's share of the use is that of this period before its last one. At least half of the period must be known. */
    private static final Duration PERIOD_BEFORE = Duration.ofDays(14);

    private static final Duration WEEK = Duration.ofDays(7);

    private static final double MIN_MAIN_SHARE = 2.0 / 3;

    /** The other regions must have gained this share of what the main one has lost. A few logins during a holiday are less. */
    private static final double MIN_SHARE_GAINED = 1.0 / 3;

    /** Their use must span this time, since one visit shows no habit. Only an item that is used once a week has no more to show. */
    private static final Duration MIN_USE_ELSEWHERE = Duration.ofHours(16);

    /** With at most this many accesses per week, chance alone can leave a week with a single one. Any gain elsewhere then counts. */
    private static final int MAX_THIN_WEEKLY_ACCESSES = 20;

    private RegionChange() {}

    /**
     * Returns the first window after the item's latest relocation, if it has had one. The earlier windows say nothing of where it will be used.
     *
     * @param histories of all the item's regions
     * @param knownSince the first window of any of them
     */
    public static OptionalLong firstWindowAfter(
            Collection<RegionHistory> histories, long knownSince, long present, WindowSize windows) {
        OptionalLong latest = OptionalLong.empty();
        for (RegionHistory history : histories) {
            long last = history.lastActiveBefore(present + 1);
            if (last >= latest.orElse(knownSince)
                    && (present - last) * windows.millis() >= MIN_SILENCE.toMillis()
                    && hasLeft(history, histories, new Periods(knownSince, last + 1, present + 1), windows)) {
                latest = OptionalLong.of(last + 1);
            }
        }
        return latest;
    }

    /** The windows before a region's silence begin at {@code known}, and those of the silence end before {@code end}. */
    private record Periods(long known, long silence, long end) {}

    private static boolean hasLeft(
            RegionHistory region, Collection<RegionHistory> all, Periods periods, WindowSize windows) {
        long wanted = Math.max(1, PERIOD_BEFORE.toMillis() / windows.millis());
        long before = Math.min(wanted, periods.silence - periods.known);
        if (2 * before < wanted) {
            return false;
        }
        long silent = periods.end - periods.silence;
        double own = usedWindows(region, periods.silence - before, periods.silence);
        double othersBefore = -own;
        double othersSince = 0;
        long firstUse = Long.MAX_VALUE;
        long lastUse = Long.MIN_VALUE;
        for (RegionHistory history : all) {
            othersBefore += usedWindows(history, periods.silence - before, periods.silence);
            othersSince += usedWindows(history, periods.silence, periods.end);
            firstUse = Math.min(firstUse, history.nextActive(periods.silence));
            lastUse = Math.max(lastUse, history.lastActiveBefore(periods.end));
        }
        double gained = othersSince - othersBefore * silent / before;
        long week = Math.max(1, WEEK.toMillis() / windows.millis());
        double lost = own * (silent - silent % week) / before; // Only whole weeks are sure to have had their use.
        boolean hasHabitElsewhere = gained > MIN_SHARE_GAINED * lost
                && ((lastUse - firstUse) * windows.millis() >= MIN_USE_ELSEWHERE.toMillis()
                        || isUsedOnceAWeek(region, periods.silence, week, windows));
        return own >= MIN_MAIN_SHARE * (own + othersBefore)
                && (hasHabitElsewhere || (gained > 0 && isThin(region, periods.silence, before, week)));
    }

    private static boolean isThin(RegionHistory region, long silence, long before, long week) {
        double accesses = region.sumsBefore(silence, (int) before, 1, 1)[0];
        return accesses * week / before <= MAX_THIN_WEEKLY_ACCESSES;
    }

    /** Whether the last use before the silence, all on one day, was the only one of its week. */
    private static boolean isUsedOnceAWeek(RegionHistory region, long silence, long week, WindowSize windows) {
        long day = Math.max(1, MIN_USE_ELSEWHERE.toMillis() / windows.millis());
        return usedWindows(region, silence - week + day, silence - day) == 0;
    }

    /** Counts windows and not accesses, because a history keeps little of the counts that surprise it, as those of a new region do. */
    private static int usedWindows(RegionHistory history, long from, long to) {
        int used = 0;
        for (int i = history.activeWindows() - 1; i >= 0 && history.activeWindow(i) >= from; i--) {
            used += history.activeWindow(i) < to ? 1 : 0;
        }
        return used;
    }
}
