package io.foreshard.core.placement.habits;

import io.foreshard.core.placement.habits.Precedents.Earlier;
import io.foreshard.core.placement.habits.Timetable.Pause;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The time of day at which a move would have suited the earlier changes of a habit best.
 *
 * @param window lay within most of their pauses, and hardly ever before one
 * @param gain the remote accesses that moves in the window would have saved, less what the early ones would have cost
 * @param precedents with their times on the clock that fits them best; the latest comes first
 */
record HabitTiming(Pause window, int gain, List<Earlier> precedents) {

    /** A move that comes too early costs one remote access and two moves, of three accesses each. One that comes too late is never made. */
    private static final int EARLY_COST = 7;

    /** The window is chosen in hindsight, so a smaller gain per change is unlikely to repeat. */
    private static final double MIN_GAIN_PER_CHANGE = 0.4;

    private static final int MAX_PRECEDENTS = 28;

    /** So many changes in a row, whose pauses have this much in common, set a time of their own. The less they have in common, the likelier that is chance. */
    private record Agreement(int periodDays, int changes, Duration common) {}

    private static final Agreement OWN_WEEKDAY = new Agreement(HabitCalendar.WEEK_DAYS, 3, Duration.ofMinutes(30));
    private static final Agreement NEW_TIME = new Agreement(1, 3, Duration.ofMinutes(30));
    private static final Agreement NEW_TIME_OF_SHORT_PAUSES = new Agreement(1, 6, Duration.ofSeconds(1));

    /** Logs carry UTC, but people live by clocks that change on the dates of Europe or of North America. Other dates look like a habit that changes its time. */
    private static final List<ZoneRules> SUMMER_TIMES = List.of(
            ZoneId.of("Europe/Paris").getRules(), ZoneId.of("America/New_York").getRules());

    /** Goes by all precedents, unless the latest ones have left their time, or this day of the week has its own. There must be at least one. */
    static Optional<HabitTiming> of(List<Earlier> all) {
        HabitTiming usual = onBestClock(all.subList(0, Math.min(all.size(), MAX_PRECEDENTS)));
        return usual.ofDeviations(OWN_WEEKDAY)
                .filter(weekday -> !weekday.isOutdatedBy(usual.precedents))
                .or(() -> usual.ofDeviations(NEW_TIME))
                .or(() -> usual.ofDeviations(NEW_TIME_OF_SHORT_PAUSES))
                .or(() -> Optional.of(usual).filter(HabitTiming::pays));
    }

    boolean suits(Earlier earlier) {
        return earlier.pause().contains(window.beginMillis());
    }

    private boolean pays() {
        return gain > 1 && gain >= MIN_GAIN_PER_CHANGE * precedents.size() && !wasEarlyLastTime();
    }

    /** The habit may have moved to a later time, which the older precedents would outvote for days. */
    private boolean wasEarlyLastTime() {
        return precedents.get(0).pause().beginMillis() > window.departureMillis();
    }

    private boolean suitsMostOf(List<Earlier> changes) {
        return 2 * changes.stream().filter(this::suits).count() > changes.size();
    }

    /** A time that suited most days until a week ago, but not the latest, does not belong to one day of the week. The whole habit has left it. */
    private boolean isOutdatedBy(List<Earlier> allDays) {
        return !suits(allDays.get(0))
                && suitsMostOf(allDays.stream()
                        .filter(earlier -> earlier.ageDays() >= HabitCalendar.WEEK_DAYS)
                        .toList());
    }

    /** Returns the timing of the latest days or weeks alone, if they all agree with each other, and this timing does not serve them. */
    private Optional<HabitTiming> ofDeviations(Agreement needed) {
        List<Earlier> agreeing = new ArrayList<>();
        long begin = Long.MIN_VALUE;
        long end = Long.MAX_VALUE;
        for (Earlier earlier : precedents) {
            if (earlier.ageDays() % needed.periodDays() == 0) {
                begin = Math.max(begin, earlier.pause().beginMillis());
                end = Math.min(end, earlier.pause().endMillis());
                if (end - begin < needed.common().toMillis()) {
                    break;
                }
                agreeing.add(earlier);
            }
        }
        boolean served = pays() && suitsMostOf(agreeing);
        return served || agreeing.size() < needed.changes() ? Optional.empty() : Optional.of(best(agreeing));
    }

    /** On the day after a clock has changed, nothing shows yet whether the item lives by it. The later time then wins the tie, because it risks no move. */
    private static HabitTiming onBestClock(List<Earlier> precedents) {
        HabitTiming timing = best(precedents);
        for (ZoneRules clock : SUMMER_TIMES) {
            if (clockChangeMillis(precedents.get(precedents.size() - 1), clock) != 0) {
                timing = timing.orBetter(best(precedents.stream()
                        .map(one -> new Earlier(one.ageDays(), one.pause().later(-clockChangeMillis(one, clock))))
                        .toList()));
            }
        }
        return timing;
    }

    /** Returns by how much a clock has been put forward since an earlier change. */
    private static long clockChangeMillis(Earlier earlier, ZoneRules clock) {
        Instant today = Instant.ofEpochMilli(earlier.pause().endMillis());
        Instant then = today.minusMillis(earlier.ageDays() * Timetable.DAY_MILLIS);
        return 1000L
                * (clock.getOffset(today).getTotalSeconds()
                        - clock.getOffset(then).getTotalSeconds());
    }

    /** The gain rises only where a pause begins, so the best window begins with one. */
    private static HabitTiming best(List<Earlier> precedents) {
        HabitTiming best = beginningWith(precedents.get(0).pause(), precedents);
        for (Earlier earlier : precedents.subList(1, precedents.size())) {
            best = best.orBetter(beginningWith(earlier.pause(), precedents));
        }
        return best;
    }

    private static HabitTiming beginningWith(Pause pause, List<Earlier> precedents) {
        long begin = pause.beginMillis();
        long end = pause.endMillis();
        int gain = 0;
        for (Earlier earlier : precedents) {
            if (earlier.pause().contains(begin)) {
                gain++;
                end = Math.min(end, earlier.pause().endMillis());
            } else if (earlier.pause().beginMillis() > begin) {
                gain -= EARLY_COST;
            }
        }
        return new HabitTiming(new Pause(pause.from(), pause.to(), begin, end), gain, precedents);
    }

    private HabitTiming orBetter(HabitTiming other) {
        boolean later = other.window.departureMillis() > window.departureMillis();
        return other.gain > gain || (other.gain == gain && later) ? other : this;
    }
}
