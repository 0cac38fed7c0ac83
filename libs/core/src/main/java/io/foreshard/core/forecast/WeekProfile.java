package io.foreshard.core.forecast;

import io.foreshard.core.window.LocalSlots;
import io.foreshard.core.window.RegionHistory;
import java.util.Arrays;

/**
 * What each coming window will hold by its hour of the week, on the region's wall clock. The estimate of such an hour is
 * shrunk to that hour of its kind of day (workday, weekend) at its {@linkplain WeekdayLevels weekday's level}, that to the hour of any day, and that to the mean; each is a
 * Gamma prior worth some hours. Counts lose half their weight in three weeks, and those before a {@link LastingChange} are
 * brought to the new level. Immutable and thread-safe.
 */
final class WeekProfile {

    private static final int DAYS = 7;
    private static final int WORKDAYS = 5;
    private static final double HALF_LIFE_DAYS = 21;

    private static final double MEAN_PRIOR_HOURS = 2;
    private static final double HOUR_PRIOR_HOURS = 0.5;
    private static final double DAY_KIND_PRIOR_HOURS = 1;
    private static final double WEEK_PRIOR_HOURS = 3;

    /** The epoch began on a Thursday; a week begins on Monday. */
    private static final int EPOCH_DAY = 3;

    private final int slots;
    private final int week;
    private final int historyWindows;
    private final LocalSlots clock;
    private final double slotsPerHour;

    /** Weight of a window by its age. */
    private final double[] kept;

    /** What windows a day, or a week, apart weigh together, when the latest weighs one and there is no end of them. */
    private final double daysTogether;

    private final double weeksTogether;

    /**
     * @param slotsPerDay above 0
     * @param historyWindows the most that a history holds
     */
    WeekProfile(int slotsPerDay, int historyWindows, LocalSlots clock) {
        this.slots = slotsPerDay;
        this.week = DAYS * slotsPerDay;
        this.historyWindows = historyWindows;
        this.clock = clock;
        this.slotsPerHour = slotsPerDay / 24.0;
        this.kept = new double[historyWindows + week + 1];
        double each = Math.pow(0.5, 1 / (HALF_LIFE_DAYS * slotsPerDay));
        kept[0] = 1;
        for (int age = 1; age < kept.length; age++) {
            kept[age] = kept[age - 1] * each;
        }
        this.daysTogether = 1 / (1 - Math.pow(each, slotsPerDay));
        this.weeksTogether = 1 / (1 - Math.pow(each, week));
    }

    /**
     * Expected counts from a window on.
     *
     * @param next the first window that is not closed
     * @param knownSince the first window that counts. Those between it and the region's first access were empty.
     * @param into one for each window from {@code next} on
     * @return the first window that they rest on
     */
    long means(RegionHistory history, long next, long knownSince, double[] into) {
        long first = Math.max(next - historyWindows, Math.min(knownSince, next));
        int known = (int) Math.max(0, next - first);
        double[] byDay = history.sumsBefore(next, slots, slots, known / slots);
        LastingChange change = LastingChange.in(byDay);
        int span = change.startsAnew() ? change.days() * slots : known;
        int ahead = clock.ahead(next);
        double[] counts = new double[week];
        double[] daily = new double[slots];
        double[] weekend = new double[slots];
        double count = count(history, next, span, change, new FadedCounts(counts, daily, weekend));
        double each = kept[1];
        double mean = shrunk(count, (1 - kept[span]) / (1 - each), 0, MEAN_PRIOR_HOURS);
        boolean sameTime = clock.ahead(next + into.length) == ahead;
        int latest = slotOfWeek(next - 1 + ahead);
        int latestHour = latest % slots;
        double[] exposure = new double[week];
        Arrays.setAll(exposure, any -> together(latest - any, span, week, weeksTogether));
        double[] levels = WeekdayLevels.of(counts, exposure, Arrays.copyOf(byDay, span / slots));
        int slot = latest;
        for (int i = 0; i < into.length; i++) {
            slot = sameTime ? (slot + 1 == week ? 0 : slot + 1) : slotOfWeek(next + i + clock.ahead(next + i));
            int hour = slot % slots;
            boolean isWeekend = slot >= WORKDAYS * slots;
            double days = together(latestHour - hour, span, slots, daysTogether);
            double weekendDays = exposure[WORKDAYS * slots + hour] + exposure[(WORKDAYS + 1) * slots + hour];
            double anyDay = shrunk(daily[hour], days, mean, HOUR_PRIOR_HOURS);
            double kind = isWeekend
                    ? shrunk(weekend[hour], weekendDays, anyDay, DAY_KIND_PRIOR_HOURS)
                    : shrunk(daily[hour] - weekend[hour], days - weekendDays, anyDay, DAY_KIND_PRIOR_HOURS);
            into[i] = shrunk(counts[slot], exposure[slot], levels[slot / slots] * kind, WEEK_PRIOR_HOURS);
        }
        return next - span;
    }

    /**
     * Weight of all windows that are whole periods apart, a geometric series.
     *
     * @param back from the latest window to one of them, above {@code -period}
     * @param span how many windows are known
     */
    private double together(int back, int span, int period, double endless) {
        int age = back < 0 ? back + period : back;
        if (age >= span) {
            return 0;
        }
        int rest = span % period;
        int end = span - rest + age + (age < rest ? period : 0);
        return (kept[age] - kept[end]) * endless;
    }

    /** Faded accesses by slot of the week, of any day and of the weekend. */
    @SuppressWarnings("ArrayRecordComponent") // filled in place
    private record FadedCounts(double[] weekly, double[] daily, double[] weekend) {}

    /** Fills in the faded accesses, and returns their sum. */
    private double count(RegionHistory history, long next, int span, LastingChange change, FadedCounts into) {
        int ahead = clock.ahead(next);
        int latest = slotOfWeek(next - 1 + ahead);
        boolean sameTime = clock.ahead(next - span) == ahead;
        int changeAge = change.days() * slots;
        double sum = 0;
        for (int i = history.activeWindows() - 1; i >= 0; i--) {
            long window = history.activeWindow(i);
            long age = next - 1 - window;
            if (age >= 0 && age < span) {
                int slot = sameTime ? slotBefore(latest, (int) age) : slotOfWeek(window + clock.ahead(window));
                double count = kept[(int) age] * history.activeTotal(i) * (age < changeAge ? 1 : change.factor());
                into.weekly[slot] += count;
                into.daily[slot % slots] += count;
                into.weekend[slot % slots] += slot >= WORKDAYS * slots ? count : 0;
                sum += count;
            }
        }
        return sum;
    }

    private int slotBefore(int slot, int windows) {
        int before = slot - windows % week;
        return before < 0 ? before + week : before;
    }

    private int slotOfWeek(long localWindow) {
        return (int) Math.floorMod(localWindow + (long) EPOCH_DAY * slots, (long) week);
    }

    private double shrunk(double count, double windows, double prior, double priorHours) {
        double weight = priorHours * slotsPerHour;
        return (count + prior * weight) / (windows + weight);
    }
}
