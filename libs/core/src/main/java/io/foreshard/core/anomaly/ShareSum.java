package io.foreshard.core.anomaly;

import io.foreshard.core.forecast.NegativeBinomial;
import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;
import org.apache.commons.math3.distribution.BinomialDistribution;

/**
 * How many of an item's accesses since some time came from one region, beside what the region's usual share would give. Immutable.
 *
 * <p>The interval is the binomial's with the mean share. If the share has changed on the way, the true variance is smaller.
 *
 * @param accesses from all regions
 * @param observed from this region
 * @param expectedSteps the sum of the shares in whole steps, so that accesses add up to the same alone and together
 */
record ShareSum(long sinceMillis, long accesses, long observed, long expectedSteps) {

    static final ShareSum EMPTY = new ShareSum(Long.MAX_VALUE, 0, 0, 0);

    private static final double STEPS_PER_ACCESS = 1 << 20;

    /** @param fromHere how many of the accesses came from this region */
    ShareSum plus(long firstMillis, long count, long fromHere, double share) {
        return new ShareSum(
                Math.min(sinceMillis, firstMillis),
                accesses + count,
                observed + fromHere,
                expectedSteps + count * (long) Math.ceil(share * STEPS_PER_ACCESS));
    }

    AlarmEvidence evidence() {
        return new AlarmEvidence(
                sinceMillis,
                (double) observed,
                expected(),
                quantile(AlarmEvidence.LOWER_PROBABILITY),
                quantile(AlarmEvidence.UPPER_PROBABILITY));
    }

    private double expected() {
        return expectedSteps / STEPS_PER_ACCESS;
    }

    private double quantile(double probability) {
        if (accesses > Integer.MAX_VALUE / 2) {
            // The binomial searches among ints. Poisson's interval contains its interval.
            return NegativeBinomial.ofMoments(expected(), expected()).quantile(probability);
        }
        double share = Math.min(1, expected() / Math.max(1, accesses));
        return new BinomialDistribution(null, (int) accesses, share).inverseCumulativeProbability(probability);
    }

    void writeTo(PackedOutput out) {
        out.flag(accesses > 0);
        if (accesses > 0) {
            out.signedVarint(sinceMillis);
            out.varint(accesses);
            out.varint(observed);
            out.varint(expectedSteps);
        }
    }

    static ShareSum readFrom(PackedInput in) {
        return in.flag() ? new ShareSum(in.signedVarint(), in.varint(), in.varint(), in.varint()) : EMPTY;
    }
}
