package io.foreshard.core.placement.habits;

import static io.foreshard.core.placement.habits.Timetable.DAY_MILLIS;

import io.foreshard.core.placement.habits.Timetable.Pause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The earlier changes that are like a guessed one: between the same regions, at about the same time of day, and at most one per day. */
final class Precedents {

    /** Pauses are alike if they overlap or are at most this far apart, which covers the hour of summer time. */
    private static final long MAX_DISTANCE_MILLIS = Duration.ofMinutes(90).toMillis();

    /** An agreement counts as a habit if random changes would show it less often than this per day. */
    private static final double MAX_COINCIDENCES_PER_DAY = 0.01;

    private final Pause guess;
    private final PauseLog log;

    /** The latest comes first. */
    private final List<Earlier> found = new ArrayList<>();

    /** @param pause shifted by its age, to the day of the guess */
    record Earlier(int ageDays, Pause pause) {}

    Precedents(Pause guess, PauseLog log) {
        this.guess = guess;
        this.log = log;
        for (int index = log.all().size() - 1; index >= 0; index--) {
            Pause pause = log.all().get(index);
            long age = (guess.endMillis() - pause.endMillis() + DAY_MILLIS / 2) / DAY_MILLIS;
            if (pause.hasRegionsOf(guess) && age > 0 && age <= PauseLog.MAX_DAYS) {
                offer(new Earlier((int) age, pause.later(age * DAY_MILLIS)));
            }
        }
    }

    private void offer(Earlier earlier) {
        if (distanceMillis(earlier) > MAX_DISTANCE_MILLIS) {
            return;
        }
        int last = found.size() - 1;
        if (found.isEmpty() || found.get(last).ageDays() != earlier.ageDays()) {
            found.add(earlier);
        } else if (distanceMillis(earlier) < distanceMillis(found.get(last))) {
            found.set(last, earlier);
        }
    }

    /** An overlap with the guess is a negative distance. */
    private long distanceMillis(Earlier earlier) {
        return Math.max(earlier.pause().beginMillis(), guess.beginMillis())
                - Math.min(earlier.pause().endMillis(), guess.endMillis());
    }

    List<Earlier> all() {
        return found;
    }

    boolean includes(Pause otherGuess) {
        for (Earlier earlier : found) {
            if (earlier.pause().equals(otherGuess)) {
                return true;
            }
        }
        return false;
    }

    HabitCalendar calendar() {
        long kept = 0;
        for (Earlier earlier : found) {
            kept |= 1L << earlier.ageDays();
        }
        return new HabitCalendar(kept, age -> log.contradicts(guess, guess.departureMillis() - age * DAY_MILLIS));
    }

    /**
     * An item that changes its region often and at random has pauses at any time of day, and some of them agree by chance. If a random day has a pause around
     * the whole window with the probability p, then one change finds k - 1 like it among n - 1 days with a probability of at most C(n - 1, k - 1) p^(k - 1).
     */
    boolean mayBeChance(HabitTiming timing) {
        double spanMillis = (double) (guess.endMillis() - log.all().get(0).beginMillis());
        double changesPerDay = 0;
        double probability = 0;
        for (Pause pause : log.all()) {
            if (pause.hasRegionsOf(guess)) {
                long spare = pause.lengthMillis() - timing.window().lengthMillis();
                changesPerDay += DAY_MILLIS / spanMillis;
                probability += Math.max(0, Math.min(DAY_MILLIS, spare)) / spanMillis;
            }
        }
        double chance = Math.min(chance(timing, 1, probability), chance(timing, HabitCalendar.WEEK_DAYS, probability));
        return changesPerDay * chance > MAX_COINCIDENCES_PER_DAY;
    }

    /** Returns the least such bound for the latest n days, or the latest n weeks, since the habit may have begun at any time. */
    private static double chance(HabitTiming timing, int periodDays, double probability) {
        double least = 1;
        int agreeing = 0;
        for (Earlier earlier : timing.precedents()) {
            if (earlier.ageDays() % periodDays == 0 && timing.suits(earlier)) {
                agreeing++;
                int periods = earlier.ageDays() / periodDays;
                double bound = 1;
                for (int factor = 1; factor < agreeing; factor++) {
                    bound *= probability * (periods - factor) / factor;
                }
                least = Math.min(least, bound);
            }
        }
        return least;
    }
}
