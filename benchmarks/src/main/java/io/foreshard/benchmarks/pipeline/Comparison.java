package io.foreshard.benchmarks.pipeline;

import io.foreshard.benchmarks.measure.Speed;
import java.util.concurrent.Callable;

/**
 * Alternates two ways, so that warm-up and disturbances affect both. Immutable.
 *
 * @param one all runs of the one way
 * @param other all runs of the other
 */
record Comparison(Speed one, Speed other) {

    private static final int MIN_ROUNDS = 5;

    /** A collection takes a tenth of a second, and hits the two ways at random: short runs are repeated more often. */
    private static final double MIN_SECONDS = 10;

    static Comparison of(Callable<Speed> one, Callable<Speed> other) throws Exception {
        Comparison sum = new Comparison(one.call(), other.call());
        for (int round = 1; round < MIN_ROUNDS || sum.shortest() < MIN_SECONDS; round++) {
            sum = new Comparison(sum.one.plus(one.call()), sum.other.plus(other.call()));
        }
        return sum;
    }

    private double shortest() {
        return Math.min(one.wallSeconds(), other.wallSeconds());
    }
}
