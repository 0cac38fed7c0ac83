package io.foreshard.core.prefetch;

/**
 * Corrects the probabilities of one kind of prefetch by the ratio of the copies that were read to those that were expected to be. The raw
 * probabilities are too high: only the likeliest candidates are fetched, which favours overestimated ones, and a copy is never read if its
 * item moves or is written first. Old outcomes fade, so that a kind that was given up is tried again. Not thread-safe.
 */
final class PrefetchCalibration {

    /** Copies that were expected, and asked for, before anything was seen. */
    private static final double PRIOR = 10;

    private double expected;
    private double asked;

    /** Takes the outcome of a fetch. */
    void book(double probability, boolean askedFor) {
        expected += probability;
        asked += askedFor ? 1 : 0;
    }

    /** Leaves this share of what is known. */
    void fade(double kept) {
        expected *= kept;
        asked *= kept;
    }

    /** What to multiply probabilities by, at most 1; less by a standard error, so that few lucky fetches do not lead to many. */
    double factor() {
        return Math.min(1, (asked - Math.sqrt(asked) + PRIOR) / (expected + PRIOR));
    }
}
