package io.foreshard.core.forecast;

/**
 * How much the accesses of a whole horizon vary, by the periods of that length on earlier days. People take whole days off and have busy days, so the errors
 * of single windows say little about their sum. Immutable.
 *
 * <p>Each earlier period {@code s} is compared with the mean {@code e} of its weekday in the other weeks. For a forecast {@code m}, that gives the variance
 * {@code m · Σ(s − e)² / Σe}. It is mixed with the mean square by which {@code m} would have missed its own weekday. Recent periods weigh more.
 *
 * @param silence the probability that no access comes at all, although a good part of the forecast is usual
 */
record HorizonSpread(double variance, double silence) {

    static final HorizonSpread UNKNOWN = new HorizonSpread(0, 0);

    private static final int WEEK = 7;
    private static final double KEPT_PER_DAY = Math.pow(0.5, 1 / 14.0);

    /** Until periods show otherwise, none is silent, and the variance is this share of the squared forecast. That guess is worth two periods. */
    private static final double PRIOR_VARIATION = 0.02;

    private static final double PRIOR_PERIODS = 2;

    /** A weekday's figure is pulled towards that of all days, which is worth so many weeks. */
    private static final double PRIOR_WEEKS = 0.25;

    /** A weekday that was seen only once cannot separate its pattern from chance. */
    private static final double WEIGHT_OF_SINGLE = 0.25;

    private static final double SHARE_OF_OWN_WEEKDAY = 0.3;

    /** Beyond this multiple of the squared mean, more variance puts nearly all weight on zero, and the interval would shrink again. */
    private static final double MAX_VARIATION = 10;

    /**
     * @param mean the forecast
     * @param periods the accesses of periods that begin at the forecast's time of day on successive days, the latest first
     * @param latestAgeDays how many days before the forecast the latest of them begins
     */
    static HorizonSpread of(double mean, double[] periods, int latestAgeDays) {
        if (periods.length == 0 || mean <= 0) {
            return UNKNOWN;
        }
        double[] usual = usualOf(periods);
        double squares = PRIOR_PERIODS * PRIOR_VARIATION * mean * mean;
        double exposure = PRIOR_PERIODS * mean;
        double silent = 0;
        double comparable = PRIOR_PERIODS;
        double ownSquares = 0;
        double ownWeeks = 0;
        double kept = 1;
        for (int day = 0; day < periods.length; day++) {
            double weight = weeksOf(day, periods) > 1 ? kept : WEIGHT_OF_SINGLE * kept;
            squares += weight * square(periods[day] - usual[day]);
            exposure += weight * usual[day];
            if (usual[day] > mean / 2) {
                comparable += weight;
                silent += periods[day] == 0 ? weight : 0;
            }
            if ((latestAgeDays + day) % WEEK == 0) {
                ownSquares += kept * square(periods[day] - mean);
                ownWeeks += kept;
            }
            kept *= KEPT_PER_DAY;
        }
        double pooled = mean * squares / exposure;
        double own = (ownSquares + PRIOR_WEEKS * pooled) / (ownWeeks + PRIOR_WEEKS);
        double variance = pooled + SHARE_OF_OWN_WEEKDAY * (own - pooled);
        return new HorizonSpread(Math.min(variance, mean + MAX_VARIATION * mean * mean), silent / comparable);
    }

    private static double[] usualOf(double[] periods) {
        double[] byWeekday = new double[WEEK];
        double mean = 0;
        for (int day = 0; day < periods.length; day++) {
            byWeekday[day % WEEK] += periods[day];
            mean += periods[day] / periods.length;
        }
        double[] usual = new double[periods.length];
        for (int day = 0; day < periods.length; day++) {
            double others = byWeekday[day % WEEK] - periods[day];
            usual[day] = (others + PRIOR_WEEKS * mean) / (weeksOf(day, periods) - 1 + PRIOR_WEEKS);
        }
        return usual;
    }

    private static int weeksOf(int day, double[] periods) {
        return (periods.length + WEEK - 1 - day % WEEK) / WEEK;
    }

    private static double square(double value) {
        return value * value;
    }

    /** Returns this spread with at least a model's own variance. */
    HorizonSpread atLeast(double minVariance) {
        return new HorizonSpread(Math.max(variance, minVariance), silence);
    }

    PredictiveDistribution around(double mean) {
        return variance > mean
                ? ZeroInflated.ofMoments(mean, variance, silence)
                : PredictiveDistribution.ofCount(mean, variance);
    }
}
