package io.foreshard.core.forecast;

/**
 * The change of level that a region's latest days show against the same weekdays before, as after a relocation. Immutable.
 *
 * <p>Every day is tried as the first of the change. The one with the largest two-sample Poisson deviance wins, if that is large against the variation of the
 * earlier days (quasi-likelihood: Wedderburn 1974). A change also needs {@value #MIN_DAYS} days that show it, the latest relevant one among them. So a cancelled
 * trip or a burst is none, and a holiday, a long trip or a sale stops being one on the first ordinary day. The cost is O(days²).
 *
 * <p>A rise counts only from two accesses per day on, because with fewer a trip looks like a relocation. For the same reason, a rise from almost nothing,
 * or a fall to it, counts only once it has outlasted a working week.
 *
 * @param days for how many days it has lasted
 * @param factor what the counts before it are to be multiplied by
 */
record LastingChange(int days, double factor) {

    static final LastingChange NONE = new LastingChange(0, 1);

    private static final int WEEK = 7;
    private static final int MIN_DAYS = 4;

    /** A day shows a change if it differs by this factor. */
    private static final double MIN_RATIO = 1.5;

    /** So thin a use has many empty days, so the day after a trip's end would not show that it was only a trip. */
    private static final double MIN_DAILY_ACCESSES_OF_RISE = 2;

    private static final double MIN_SHARE_OF_DAYS = 0.75;
    private static final double MIN_DEVIANCE = 9;

    /** A day is relevant if it had, usually has or would have at the new level this share of a mean day's accesses. */
    private static final double MIN_RELEVANT = 0.4;

    /** Until the earlier days show otherwise, their variance is this share of the squared mean. That guess is worth two days. */
    private static final double PRIOR_VARIATION = 0.2;

    private static final int PRIOR_DAYS = 2;

    /** Beyond this growth, the earlier counts are too few to give the pattern of the week. */
    private static final double MAX_FACTOR = 4;

    /** A rise from almost nothing, or a fall to it, may be a trip or a holiday until it has outlasted a working week. Days are counted back from now, so five can touch six. */
    private static final int MAX_DAYS_OF_TRIP = 6;

    /** Whether the days before the change are better left out. */
    boolean startsAnew() {
        return factor > MAX_FACTOR;
    }

    /** @param counts the accesses of each day, the latest first */
    static LastingChange in(double[] counts) {
        double recent = 0;
        for (double count : counts) {
            recent += count;
        }
        EarlierDays earlier = new EarlierDays();
        LastingChange found = NONE;
        double best = 0;
        for (int days = counts.length - 1; days >= MIN_DAYS; days--) {
            earlier.add(days, counts[days]);
            recent -= counts[days];
            double usual = earlier.usualOfLatest(days);
            boolean isThinRise = recent > usual && recent < MIN_DAILY_ACCESSES_OF_RISE * days;
            if (earlier.days < WEEK
                    || isThinRise
                    || Math.max(recent, usual) <= Math.max(MIN_DAYS, MIN_RATIO * Math.min(recent, usual))) {
                continue;
            }
            double deviance = earlier.deviance(recent, usual, days);
            if (deviance > best && deviance >= MIN_DEVIANCE * earlier.dispersion()) {
                Evidence evidence = evidence(counts, days, earlier, recent);
                if (evidence.days >= MIN_DAYS && !evidence.mayBeTrip()) {
                    best = deviance;
                    found = new LastingChange(days, evidence.factor(recent / Math.max(1, usual)));
                }
            }
        }
        return found;
    }

    /**
     * @param days how many days show the change
     * @param absences how many of them have almost no accesses at the lower of the two levels
     * @param span the days from the first such absence to the last
     */
    private record Evidence(int days, int absences, int span) {
        static final Evidence NONE = new Evidence(0, 0, 0);

        boolean mayBeTrip() {
            return span <= MAX_DAYS_OF_TRIP && days - absences < MIN_DAYS;
        }

        /** A holiday begins as a relocation does, so each day halves what is left of the old level. */
        double factor(double ratio) {
            return ratio + Math.scalb(1 - ratio, MIN_DAYS - 1 - days);
        }
    }

    /** Returns none if the latest relevant day, or too many of them, contradict the change. */
    private static Evidence evidence(double[] counts, int days, EarlierDays earlier, double recent) {
        double usualSum = earlier.usualOfLatest(days);
        boolean isRise = recent > usualSum;
        double minRelevant = MIN_RELEVANT * Math.max(recent, usualSum) / days;
        int relevant = 0;
        int showing = 0;
        int latest = days;
        int earliest = 0;
        int absences = 0;
        for (int day = 0; day < days; day++) {
            double usual = earlier.means[day % WEEK];
            double atNewLevel = isRise ? raised(counts, day, days, usual, recent / Math.max(1, usualSum)) : 0;
            if (Math.max(counts[day], Math.max(usual, atNewLevel)) >= minRelevant) {
                boolean shows = isRise ? counts[day] > MIN_RATIO * usual : usual > MIN_RATIO * counts[day];
                relevant++;
                showing += shows ? 1 : 0;
                if (showing == 0) {
                    return Evidence.NONE;
                }
                if (shows && Math.min(counts[day], usual) < MIN_DAILY_ACCESSES_OF_RISE) {
                    latest = Math.min(latest, day);
                    earliest = day;
                    absences++;
                }
            }
        }
        return showing >= MIN_SHARE_OF_DAYS * relevant
                ? new Evidence(showing, absences, earliest - latest + 1)
                : Evidence.NONE;
    }

    /** Returns what a day would have if a rise still lasted: what its weekday had a week earlier in that rise, or its usual count at the new level. */
    private static double raised(double[] counts, int day, int days, double usual, double ratio) {
        double weekBefore = day + WEEK < days ? counts[day + WEEK] : 0;
        return Math.max(weekBefore, usual >= MIN_DAILY_ACCESSES_OF_RISE ? ratio * usual : 0);
    }

    /** The days before a change, with a running mean for each weekday (Welford 1962). */
    private static final class EarlierDays {
        private final double[] means = new double[WEEK];
        private int days;
        private double sum;
        private double squaredErrors;

        void add(int day, double count) {
            int weeks = days / WEEK + 1;
            double error = count - means[day % WEEK];
            means[day % WEEK] += error / weeks;
            squaredErrors += error * (count - means[day % WEEK]);
            sum += count;
            days++;
        }

        double usualOfLatest(int latest) {
            double usual = 0;
            for (int weekday = 0; weekday < WEEK; weekday++) {
                int times = (latest + WEEK - 1 - weekday) / WEEK;
                usual += times * means[weekday];
            }
            return usual;
        }

        /** Returns the variance of a day per access, at least that of chance. */
        double dispersion() {
            double mean = Math.max(1, sum) / days;
            double variance = (squaredErrors + PRIOR_DAYS * PRIOR_VARIATION * mean * mean) / (days - WEEK + PRIOR_DAYS);
            return Math.max(1, variance / mean);
        }

        double deviance(double recent, double usual, int recentDays) {
            double share = (usual + (double) recentDays / (days + recentDays)) / (usual + sum + 1);
            double all = recent + sum;
            return 2 * (term(recent, share * all) + term(sum, (1 - share) * all));
        }

        private static double term(double observed, double expected) {
            return observed > 0 ? observed * Math.log(observed / expected) : 0;
        }
    }
}
