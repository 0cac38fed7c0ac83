package io.foreshard.core.placement.habits;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Expects the changes of region that an item makes every day, or on certain days of the week.
 *
 * <p>The forecast counts accesses per hour, and needs many weeks to separate a commuter's days from the chance in its sessions. The order of regions around a
 * pause repeats much sooner, and shows the time of a change to the minute. Each recent change is therefore a guess for the coming days. Its {@link Precedents}
 * are the like changes on earlier days, {@link HabitCalendar} decides whether it is due, and {@link HabitTiming} when to move. Not thread-safe.
 */
public final class Timetable {

    static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    /** A change is guessed to come again after these numbers of days. The longer ones bridge a holiday. */
    private static final int[] REPEAT_DAYS = {1, 7, 14, 21, 28};

    /** The planner looks at an item that two regions use again within this time. */
    private static final long HORIZON_MILLIS = 2 * DAY_MILLIS;

    /** A guess stays one for this long after its end, because the change that it repeats may have been an early one. */
    private static final long OVERDUE_MILLIS = Duration.ofHours(3).toMillis();

    /** The move comes after this share of the pause. Coming late loses one access, while coming early loses two moves. */
    private static final double DEPARTURE_SHARE = 0.75;

    private final PauseLog log = new PauseLog();

    /** A time without accesses, between the last one from one region and the first one from another. */
    public record Pause(int from, int to, long beginMillis, long endMillis) {

        public long departureMillis() {
            return beginMillis + Math.round(DEPARTURE_SHARE * lengthMillis());
        }

        long lengthMillis() {
            return endMillis - beginMillis;
        }

        Pause later(long millis) {
            return new Pause(from, to, beginMillis + millis, endMillis + millis);
        }

        boolean contains(long millis) {
            return beginMillis <= millis && millis < endMillis;
        }

        boolean hasRegionsOf(Pause other) {
            return from == other.from && to == other.to;
        }
    }

    /** Pauses must be added in the order of their times. */
    public void add(Pause pause) {
        if (pause.from() != pause.to()) {
            log.add(pause);
        }
    }

    /** Adds a pause as if the short run before it had not happened, unless that run only continues a stay that a stray access has interrupted. */
    public void addAfterShortRun(Pause pause, long runStartMillis) {
        if (pause.from() != pause.to() && changeSince(runStartMillis).isPresent()) {
            log.addWithoutLastStay(pause);
        } else {
            add(pause);
        }
    }

    /**
     * Returns the next pause after which accesses are expected to leave a region within about two days, among those that are not over and whose departure
     * follows the latest access.
     */
    public Optional<Pause> next(int from, long lastAccessMillis, long nowMillis) {
        return first(guesses(from, nowMillis, HORIZON_MILLIS), lastAccessMillis, nowMillis);
    }

    /** Does the same as {@link #next} for a whole week, which takes longer. */
    public Optional<Pause> nextInWeek(int from, long lastAccessMillis, long nowMillis) {
        return first(guesses(from, nowMillis, HabitCalendar.WEEK_DAYS * DAY_MILLIS), lastAccessMillis, nowMillis);
    }

    private Optional<Pause> first(List<Pause> guesses, long lastAccessMillis, long nowMillis) {
        List<Pause> expected = new ArrayList<>(0);
        while (!guesses.isEmpty()) {
            Precedents precedents = new Precedents(guesses.remove(0), log);
            guesses.removeIf(precedents::includes);
            Optional<Pause> coming = expect(precedents)
                    .filter(pause -> pause.departureMillis() > lastAccessMillis && pause.endMillis() > nowMillis);
            if (coming.isPresent()) {
                expected.add(coming.get());
                guesses.removeIf(later -> later.beginMillis() > coming.get().endMillis());
            }
        }
        return expected.stream().min(Comparator.comparingLong(Pause::departureMillis));
    }

    /** The repetitions of the latest changes come first, and stand for the older ones of the same habit. */
    private List<Pause> guesses(int from, long nowMillis, long horizonMillis) {
        List<Pause> guesses = new ArrayList<>(0);
        for (int days : REPEAT_DAYS) {
            long then = nowMillis - days * DAY_MILLIS;
            for (Pause pause : log.endingBetween(then - OVERDUE_MILLIS, then + horizonMillis)) {
                if (pause.from() == from) {
                    guesses.add(pause.later(days * DAY_MILLIS));
                }
            }
        }
        return guesses;
    }

    private static Optional<Pause> expect(Precedents precedents) {
        return precedents.calendar().isDue()
                ? HabitTiming.of(precedents.all())
                        .filter(timing -> !precedents.mayBeChance(timing))
                        .map(HabitTiming::window)
                : Optional.empty();
    }

    /** Returns the change that has begun the run with this start, unless it was left out. */
    public Optional<Pause> changeSince(long runStartMillis) {
        return log.changeSince(runStartMillis);
    }

    /** An index is given to another region. */
    public void forget(int region) {
        log.forget(region);
    }

    public void writeTo(DataOutput out) throws IOException {
        log.writeTo(out);
    }

    public void readFrom(DataInput in) throws IOException {
        log.readFrom(in);
    }
}
