package io.foreshard.core.anomaly;

import io.foreshard.core.window.LocalSlots;
import io.foreshard.core.window.RegionHistory;
import io.foreshard.core.window.WindowSize;
import java.time.Duration;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/**
 * Finds out whether a region of an item did the same at this time in most earlier weeks, and in two at least. The forecasts of the next window know
 * the day but hardly the week, so a weekly trip or a quiet weekend surprises them each time.
 *
 * <p>It only reads the item's histories, and is made when an alarm is about to be raised. A question costs O(windows of all histories) at most.
 * Not thread-safe.
 *
 * <p>A new item has no such weeks. In its first two, a pause is no drop if each earlier day had it too, so the first day has no drops at all. A quiet
 * Saturday or Sunday raises no drop on its first weekend, nor on the second if the first was quiet too. An item whose use began during that very weekend
 * has no workdays to miss, so its silence counts as a drop. The silence after a single use, such as an import, is never one. The Monday after such a
 * weekend raises a spike only if it is much busier than the workdays before.
 */
public final class WeeklyHabits {

    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final int DAYS_PER_WEEK = 7;
    private static final int MIN_WEEKS = 2;

    /** Older weeks have no vote, so that a long history does not delay a new habit. */
    private static final int MAX_WEEKS = 5;

    /** People are not punctual, and do not use an item in every hour of a visit. */
    private static final Duration VISIT_TOLERANCE = Duration.ofHours(4);

    /** A visited region has at least this share during the visit, and at most the next one in the week around it. */
    private static final double MIN_SHARE_OF_VISIT = 0.75;

    private static final double MAX_SHARE_OF_WEEK = 0.6;

    /** A visit explains up to so many times the accesses of the item's busiest window. */
    private static final int MAX_GROWTH_ON_VISIT = 3;

    /** A weekend is quiet if the workdays before it had this many times its accesses. Even use gives about three. */
    private static final int MIN_QUIET_RATIO = 8;

    /** So few workdays are known by then that their busiest period is easily surpassed. */
    private static final double MAX_GROWTH_ON_MONDAY = 1.5;

    /** The history keeps an outlier only up to about this quantile of its forecast, which differs from week to week by up to the factor. */
    private static final double CLIP_PROBABILITY = 0.999;

    private static final double CLIP_TOLERANCE = 1.5;

    /** The first Saturday of the epoch began after two days. */
    private static final long FIRST_SATURDAY_MILLIS = 2 * DAY_MILLIS;

    private static final long WEEKEND_MILLIS = 2 * DAY_MILLIS;

    /** A region spans time zones, and its own may not be configured. */
    private static final long WEEKEND_MARGIN_MILLIS = Duration.ofHours(4).toMillis();

    private final RegionHistory own;
    private final List<RegionHistory> all;
    private final LocalSlots clock;
    private final WindowSize windows;

    /**
     * @param own the history of the region in question
     * @param all the histories of all the item's regions, that one included
     * @param clock the region's wall clock
     */
    public WeeklyHabits(RegionHistory own, List<RegionHistory> all, LocalSlots clock) {
        this.own = own;
        this.all = all;
        this.clock = clock;
        this.windows = clock.windows();
    }

    /** Whether the item usually visits the region around this time of the week. Weeks in which it was not used then have no vote. */
    boolean isVisit(long window) {
        long reach = VISIT_TOLERANCE.toMillis() / windows.millis();
        List<Long> used = earlierWeeks(window).stream()
                .filter(then -> sumOfAll(then - reach, then + reach + 1) > 0)
                .toList();
        return holdsForMost(used, then -> wasVisit(then, reach));
    }

    private boolean wasVisit(long window, long reach) {
        long halfWeek = DAYS_PER_WEEK * DAY_MILLIS / 2 / windows.millis();
        double around = Math.max(share(window - reach, window + 1), share(window, window + reach + 1));
        return around >= MIN_SHARE_OF_VISIT && share(window - halfWeek, window + halfWeek) <= MAX_SHARE_OF_WEEK;
    }

    /** Whether a count above or below its forecast is usual at this time of the week. */
    boolean explains(CountSum count) {
        if (count.observed() < count.mean() && wasUsedOnceBefore(count.to())) {
            return true;
        }
        if (count.windows() * windows.millis() > DAYS_PER_WEEK * DAY_MILLIS) {
            return false; // the period would be compared with a part of itself
        }
        if (count.observed() > count.mean() && isVisit(count.to() - 1)) {
            return hadWindowWith((double) count.observed() / count.windows() / MAX_GROWTH_ON_VISIT, count.from());
        }
        return holdsForMost(earlierWeeks(count.from()), then -> wasAlike(count, then))
                || (count.observed() > count.mean()
                        ? isClippedPeak(count) || isEarlyMonday(count)
                        : isEarlyNight(count) || isEarlyWeekend(count));
    }

    /** A single use, such as an import, leaves no habit to miss. It may cross the end of a window. */
    private boolean wasUsedOnceBefore(long window) {
        long last = own.lastActiveBefore(window);
        return last >= own.firstWindow() && last <= own.firstWindow() + 1;
    }

    /** Until two weeks can vote, a pause is usual if the region made it on each earlier day. On the first day, any pause is taken for the night. */
    private boolean isEarlyNight(CountSum count) {
        if (count.windows() * windows.millis() > DAY_MILLIS
                || own.capacity() * windows.millis() <= DAYS_PER_WEEK * DAY_MILLIS
                || !isYoung(count, MIN_WEEKS)) {
            return false;
        }
        return daysBefore(count.from(), IntStream.range(1, DAYS_PER_WEEK)).stream()
                .filter(then -> then >= own.firstWindow())
                .allMatch(then -> wasAlike(count, then));
    }

    private boolean isYoung(CountSum count, int weeks) {
        return (count.from() - own.firstWindow()) * windows.millis() < DAY_MILLIS * DAYS_PER_WEEK * weeks;
    }

    /** Until two weekends can vote, a quiet one is taken for granted, unless the one before was busy or the item was first used during this one. */
    private boolean isEarlyWeekend(CountSum count) {
        long begin = beginOfWeekend(count.to() - 1);
        if (windows.startOf(count.from()) >= begin + WEEKEND_MILLIS + 2 * WEEKEND_MARGIN_MILLIS
                || windows.startOf(own.firstWindow()) >= begin) {
            return false;
        }
        if (own.capacity() * windows.millis() <= DAYS_PER_WEEK * DAY_MILLIS) {
            return false; // with so short a history, every weekend would be the first
        }
        List<Long> earlier = earlierWeeks(count.from());
        // The period may begin on Friday, which ends at another hour each week.
        long ofFriday = Math.max(0, windows.indexOf(begin + 2 * WEEKEND_MARGIN_MILLIS) - count.from());
        return earlier.size() < MIN_WEEKS
                && earlier.stream()
                        .allMatch(then -> sum(own, then + ofFriday, then + count.windows()) < middleOf(count));
    }

    /**
     * A quiet weekend lowers the forecasts, and a region's first two Mondays cannot be relied on to expect the return to work. So an early Monday is compared with
     * the busiest period of the same length on the workdays before.
     */
    private boolean isEarlyMonday(CountSum count) {
        long weekend = beginOfWeekend(count.to() - 1);
        if (windows.startOf(count.to() - 1) >= weekend + WEEKEND_MILLIS + DAY_MILLIS + 2 * WEEKEND_MARGIN_MILLIS
                || windows.startOf(count.to()) <= weekend + WEEKEND_MILLIS
                || !isYoung(count, MIN_WEEKS + 1)) {
            return false;
        }
        long from = windows.indexOf(weekend - (DAYS_PER_WEEK * DAY_MILLIS - WEEKEND_MILLIS));
        long to = windows.indexOf(weekend + 2 * WEEKEND_MARGIN_MILLIS);
        long monday = windows.indexOf(weekend + WEEKEND_MILLIS);
        if (sum(own, to, monday) * MIN_QUIET_RATIO > sum(own, from, to)) {
            return false;
        }
        long busiest = 0;
        for (long window = own.nextActive(from); window < to; window = own.nextActive(window + 1)) {
            busiest = Math.max(busiest, sum(own, window, Math.min(to, window + count.windows())));
        }
        return count.observed() <= MAX_GROWTH_ON_MONDAY * busiest;
    }

    /** Returns when the latest weekend up to a window began, with its margin. */
    private long beginOfWeekend(long window) {
        long localMillis = windows.startOf(window + clock.ahead(window));
        return windows.startOf(window)
                - Math.floorMod(
                        localMillis - FIRST_SATURDAY_MILLIS + WEEKEND_MARGIN_MILLIS, DAYS_PER_WEEK * DAY_MILLIS);
    }

    /** Whether the period from an earlier window on was nearer to the observed count than to the forecast, by ratio. */
    private boolean wasAlike(CountSum count, long from) {
        double middle = middleOf(count);
        long then = sum(own, from, from + count.windows());
        return count.observed() > count.mean() ? then > middle : then < middle;
    }

    private static double middleOf(CountSum count) {
        return Math.sqrt((count.observed() + 1) * (count.mean() + 1)) - 1;
    }

    /** The history has lost the height of a short peak. It still shows that this weekday lay above the interval, and that the others did not. */
    private boolean isClippedPeak(CountSum count) {
        double upper = count.predicted().quantile(AlarmEvidence.UPPER_PROBABILITY);
        double ceiling = CLIP_TOLERANCE * count.predicted().quantile(CLIP_PROBABILITY);
        LongPredicate wasClipped = from -> {
            long then = sum(own, from, from + count.windows());
            return then > upper && then <= ceiling;
        };
        return holdsForMost(earlierWeeks(count.from()), wasClipped)
                && !holdsForMost(daysBefore(count.from(), IntStream.range(1, DAYS_PER_WEEK)), wasClipped);
    }

    private boolean hadWindowWith(double accesses, long before) {
        return all.stream()
                .anyMatch(history -> IntStream.range(0, history.activeWindows())
                        .anyMatch(i -> history.activeWindow(i) < before && history.activeTotal(i) >= accesses));
    }

    private static boolean holdsForMost(List<Long> earlier, LongPredicate test) {
        long votes = earlier.stream().filter(test::test).count();
        return votes >= MIN_WEEKS && 2 * votes > earlier.size();
    }

    private List<Long> earlierWeeks(long window) {
        return daysBefore(window, IntStream.rangeClosed(1, MAX_WEEKS).map(weeks -> weeks * DAYS_PER_WEEK));
    }

    /** Returns the windows at the same time of the wall clock so many days earlier, as far as the item is known. */
    private List<Long> daysBefore(long window, IntStream days) {
        long first = all.stream().mapToLong(RegionHistory::firstWindow).min().orElse(window);
        long known = Math.max(first, own.newestWindow() - own.capacity() + 1);
        return days.mapToObj(count -> windows.indexOf(windows.startOf(window) - count * DAY_MILLIS))
                .map(then -> then + clock.putForward(then, window))
                .filter(then -> then >= known)
                .distinct()
                .toList();
    }

    private double share(long from, long to) {
        return (double) sum(own, from, to) / Math.max(1, sumOfAll(from, to));
    }

    private long sumOfAll(long from, long to) {
        return all.stream().mapToLong(history -> sum(history, from, to)).sum();
    }

    /** A window that was clipped to nothing has held one access at least. */
    private static long sum(RegionHistory history, long from, long to) {
        long sum = 0;
        for (long window = history.nextActive(from); window < to; window = history.nextActive(window + 1)) {
            sum += Math.max(1, history.total(window));
        }
        return sum;
    }
}
