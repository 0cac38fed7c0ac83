package io.foreshard.core.mobility;

/**
 * How much of the predicted demand comes from afar, in [0, 1], with its 95 % interval. Immutable.
 *
 * @param lower 2.5 % quantile
 * @param upper 97.5 % quantile
 */
public record MobilityScore(double value, double lower, double upper) {

    /** All predicted demand is local, or there is too little of it. */
    public static final MobilityScore ZERO = new MobilityScore(0, 0, 0);

    /** A run of this length makes it as likely as not that the next accesses come from its region. */
    private static final double EVEN_RUN_LENGTH = 2;

    /**
     * Returns the least score of an item whose latest accesses came from afar. A forecast over days hardly notices a visit that has just begun, although that
     * visit will probably bring the next accesses.
     *
     * @param remoteness of the run's region from the home, 0 to 1
     */
    public static double ofRun(double remoteness, long length) {
        return remoteness * length / (length + EVEN_RUN_LENGTH);
    }

    /** Returns the length of the run that comes nearest to a score, or 0 if the region is too near for it. */
    static long runLengthOf(double remoteness, double score) {
        return score < remoteness ? Math.round(EVEN_RUN_LENGTH * score / (remoteness - score)) : 0;
    }

    /** Returns this score, raised to a minimum. */
    MobilityScore atLeast(double minimum) {
        return minimum <= value ? this : new MobilityScore(minimum, lower, Math.max(upper, minimum));
    }
}
