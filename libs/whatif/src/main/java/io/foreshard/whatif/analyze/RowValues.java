package io.foreshard.whatif.analyze;

import java.time.Instant;

/** How times and numbers stand in the rows of results. */
final class RowValues {

    private static final double THOUSANDTHS = 1000;

    private RowValues() {}

    /** Returns ISO 8601 in UTC. */
    static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }

    /** Keeps three decimals, so that a small number is written without an exponent. */
    static double rounded(double value) {
        return Math.round(value * THOUSANDTHS) / THOUSANDTHS;
    }
}
