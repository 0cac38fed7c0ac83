package io.foreshard.core.forecast;

import java.util.Arrays;

/**
 * Finds out how busy each weekday is against the others of its kind, workdays or weekend. An item that is used on Wednesdays only should get its whole forecast
 * on that day, whereas one day off says little about the next week. Pure functions.
 *
 * <p>The factors have a Gamma prior with mean 1. Its variance is what the weekdays differ by beyond the variation of one weekday from week to week (empirical
 * Bayes: Clayton and Kaldor 1987). Without such a surplus, all factors are 1.
 */
final class WeekdayLevels {

    private static final int WEEK = 7;
    private static final int WORKDAYS = 5;

    /** Until the weeks show otherwise, a day's variance is this share of its squared accesses. That guess is worth one week. */
    private static final double PRIOR_VARIATION = 0.25;

    private WeekdayLevels() {}

    /**
     * Returns a factor for each weekday, from Monday on.
     *
     * @param counts the accesses in each slot of the week
     * @param exposure how many windows each of these counts rests on
     * @param days the accesses of each day that is known, the latest first
     */
    static double[] of(double[] counts, double[] exposure, double[] days) {
        double[] observed = new double[WEEK];
        double[] expected = new double[WEEK];
        addKindOfDay(counts, exposure, 0, WORKDAYS, observed, expected);
        addKindOfDay(counts, exposure, WORKDAYS, WEEK, observed, expected);
        double dispersion = dispersion(days);
        double surplus = 0;
        double squares = 0;
        for (int day = 0; day < WEEK; day++) {
            double error = observed[day] - expected[day];
            surplus += error * error - dispersion * expected[day];
            squares += expected[day] * expected[day];
        }
        double[] factors = new double[WEEK];
        Arrays.fill(factors, 1);
        if (surplus > 0 && days.length >= WEEK) {
            double prior = dispersion * squares / surplus;
            Arrays.setAll(factors, day -> (observed[day] + prior) / (expected[day] + prior));
        }
        return factors;
    }

    /** Adds what each of these weekdays had, and what it would have had if they were all alike. */
    private static void addKindOfDay(
            double[] counts, double[] exposure, int firstDay, int endDay, double[] observed, double[] expected) {
        int slots = counts.length / WEEK;
        for (int slot = 0; slot < slots; slot++) {
            double count = 0;
            double windows = 0;
            for (int day = firstDay; day < endDay; day++) {
                count += counts[day * slots + slot];
                windows += exposure[day * slots + slot];
            }
            for (int day = firstDay; day < endDay && count > 0; day++) {
                observed[day] += counts[day * slots + slot];
                expected[day] += exposure[day * slots + slot] * count / windows;
            }
        }
    }

    /** Returns the variance of a day per access, by its difference from the day a week before. It is at least that of chance. */
    private static double dispersion(double[] days) {
        double squares = 0;
        double accesses = 0;
        double priorShare = (double) WEEK / Math.max(1, days.length);
        for (int day = 0; day < days.length; day++) {
            squares += priorShare * PRIOR_VARIATION * days[day] * days[day];
            accesses += priorShare * days[day];
            if (day >= WEEK) {
                double change = days[day] - days[day - WEEK];
                squares += change * change;
                accesses += days[day] + days[day - WEEK];
            }
        }
        return accesses > 0 ? Math.max(1, squares / accesses) : 1;
    }
}
