package io.foreshard.core.placement.habits;

import java.util.function.IntPredicate;

/**
 * Decides whether a change is due on a day, from the earlier days on which it came or failed to come. Days are named by their age, so yesterday is 1. A day on
 * which the item was elsewhere says nothing: a cancelled trip does not speak against the usual time of the return.
 *
 * @param keptDays has the bit of each age at which the change came
 * @param stayed says whether the item could have made the change at an age, but did not make it at that very time
 */
record HabitCalendar(long keptDays, IntPredicate stayed) {

    static final int WEEK_DAYS = 7;

    /** The bits of the three days in a row that make a daily habit. */
    private static final long LAST_THREE_DAYS = 0b1110;

    private static final int MIN_WEEKS = 2;

    /** A day of the week belongs to a habit while it is kept at least this many times for each miss. */
    private static final int MIN_KEPT_PER_MISS = 2;

    /** How often the change came on one day of the week, and how often it did not. */
    private record Votes(int kept, int missed, int missedSinceKept) {}

    boolean isDue() {
        if (Long.bitCount(keptDays) < MIN_WEEKS) {
            return false;
        }
        Votes votes = votesBefore(0);
        boolean daily = (keptDays & LAST_THREE_DAYS) == LAST_THREE_DAYS
                && votes.kept() >= votes.missed()
                && votes.missedSinceKept() < MIN_WEEKS;
        return daily || (isUsual(votes) && !isInterrupted());
    }

    /** One week shows the days of a habit that has come three days in a row. Others take two. */
    private boolean isUsual(Votes votes) {
        boolean cameThreeDaysInARow = (keptDays & (keptDays >> 1) & (keptDays >> 2)) != 0;
        return votes.kept() >= (cameThreeDaysInARow ? 1 : MIN_WEEKS)
                && votes.kept() >= MIN_KEPT_PER_MISS * votes.missed()
                && votes.missedSinceKept() < MIN_WEEKS;
    }

    /**
     * A missed day often begins a holiday, on each day of which a move would be wrong. The habit therefore rests until the change has come again, which costs
     * one remote access. A miss that is a week old says less, so a weekly habit rests after the second.
     */
    private boolean isInterrupted() {
        int misses = 0;
        for (int age = 1; age < Long.numberOfTrailingZeros(keptDays); age++) {
            if (stayed.test(age) && isUsual(votesBefore(age))) {
                misses++;
                if (age < WEEK_DAYS || misses == MIN_WEEKS) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Counts the same day of the earlier weeks. A holiday is one miss, however long it lasts. */
    private Votes votesBefore(int day) {
        int kept = 0;
        int missed = 0;
        int missedSinceKept = 0;
        for (int age = day + WEEK_DAYS; age <= PauseLog.MAX_DAYS; age += WEEK_DAYS) {
            if (cameWithin(age, 1)) {
                kept++;
            } else if (cameWithin(age + 1, WEEK_DAYS) && stayed.test(age)) {
                missed++;
                missedSinceKept += kept == 0 ? 1 : 0;
            }
        }
        return new Votes(kept, missed, missedSinceKept);
    }

    /** Returns whether the change came on one of so many days, of which the latest has this age. */
    private boolean cameWithin(int age, int days) {
        return Long.numberOfTrailingZeros(keptDays >>> age) < days;
    }
}
