package io.foreshard.core.anomaly;

import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;

/**
 * A cumulated sum of log-likelihood ratios that never falls below zero (CUSUM, Page 1954), in nats, with what is remembered of it since it left
 * zero: the highest level reached, and whether it was reported. One alarm an excursion. Not thread-safe. Kept in steps of 1/64 nat, as it is stored.
 */
final class Excursion {

    private static final double STEPS = 64;
    private static final int BITS = 11;

    /** Nats beyond which no more is remembered. */
    static final double MAX = 31.5;

    private static final int LEVEL_BITS = 5;

    private double value;
    private int level;
    private boolean reported;
    private Hold hold = Hold.NONE;

    /** Why an excursion that has passed its threshold is not reported yet. */
    enum Hold {
        NONE,
        /** Its figures do not show it yet. */
        FIGURES,
        /** A weekly habit explains it so far. */
        HABIT
    }

    double value() {
        return value;
    }

    /** The highest whole number of nats that it reached, at most {@link TailCounts#LEVELS}. */
    int level() {
        return level;
    }

    boolean isReported() {
        return reported;
    }

    /** Whether nothing is left of it; evidence of zero changes nothing then. */
    boolean isOver() {
        return value == 0 && !reported;
    }

    void report() {
        reported = true;
    }

    /** Whether it may still be reported, and so needs figures. */
    boolean isPending() {
        return value > 0 && !reported;
    }

    Hold hold() {
        return hold;
    }

    void holdFor(Hold reason) {
        hold = reason;
    }

    /** Drops the evidence that a habit explains. One step remains, so that the levels of this excursion are not counted again. */
    void excuse() {
        value = 1 / STEPS;
        hold = Hold.HABIT;
    }

    /** Adds evidence; at zero the excursion ends. */
    void add(double nats) {
        value = rounded(Math.max(0, Math.min(MAX, value + nats)));
        if (value == 0) {
            level = 0;
            reported = false;
            hold = Hold.NONE;
        } else {
            level = Math.max(level, (int) Math.min(TailCounts.LEVELS, value));
        }
    }

    /** Evidence rounded as it is kept: then {@code n} times as much in one step adds up to the same. */
    static double rounded(double nats) {
        return Math.rint(STEPS * nats) / STEPS;
    }

    void writeTo(PackedOutput out) {
        boolean begun = value > 0 || reported;
        out.flag(begun);
        if (begun) {
            out.bits(Math.round(value * STEPS), BITS);
            out.bits(level, LEVEL_BITS);
            out.flag(reported);
        }
    }

    void writeHoldTo(PackedOutput out) {
        out.flag(hold != Hold.NONE);
        if (hold != Hold.NONE) {
            out.flag(hold == Hold.HABIT);
        }
    }

    void readHoldFrom(PackedInput in) {
        if (in.flag()) {
            hold = in.flag() ? Hold.HABIT : Hold.FIGURES;
        }
    }

    void readFrom(PackedInput in) {
        if (in.flag()) {
            value = in.bits(BITS) / STEPS;
            level = (int) in.bits(LEVEL_BITS);
            reported = in.flag();
        }
    }
}
