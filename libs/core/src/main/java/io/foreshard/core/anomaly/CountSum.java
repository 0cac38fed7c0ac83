package io.foreshard.core.anomaly;

import io.foreshard.core.forecast.ClosedWindow;
import io.foreshard.core.forecast.NegativeBinomial;
import io.foreshard.core.forecast.PredictiveDistribution;
import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;
import io.foreshard.core.window.WindowSize;

/**
 * A region's accesses in successive windows, beside the sum of their forecasts. Immutable, and rounded as it is stored.
 *
 * <p>Each forecast knew the windows before it, so their errors are uncorrelated and their variances add up. The interval is that of the negative
 * binomial with the summed moments. As in {@link RateRatio}, no count is taken to vary less than by chance.
 *
 * @param from the first window
 * @param to the window after the last
 */
record CountSum(long from, long to, long observed, double mean, double variance) {

    static final CountSum EMPTY = new CountSum(0, 0, 0, 0, 0);

    /** Adds windows. The sum begins anew after a gap, because the windows of a long silence have no forecasts. */
    CountSum plus(ClosedWindow closed) {
        long first = closed.window() + 1 - closed.windows();
        CountSum before = first == to ? this : new CountSum(first, first, 0, 0, 0);
        double addedMean = Math.max(0, closed.predicted().mean());
        double addedVariance = Math.max(addedMean, closed.predicted().variance());
        return new CountSum(
                before.from,
                closed.window() + 1,
                before.observed + closed.observed(),
                PackedOutput.rounded24(before.mean + closed.windows() * addedMean),
                PackedOutput.rounded24(before.variance + closed.windows() * addedVariance));
    }

    long windows() {
        return to - from;
    }

    PredictiveDistribution predicted() {
        return NegativeBinomial.ofMoments(mean, variance);
    }

    AlarmEvidence evidence(WindowSize size) {
        PredictiveDistribution predicted = predicted();
        return new AlarmEvidence(
                size.startOf(from),
                (double) observed,
                mean,
                predicted.quantile(AlarmEvidence.LOWER_PROBABILITY),
                predicted.quantile(AlarmEvidence.UPPER_PROBABILITY));
    }

    /** A sum that ends before the item's first open window cannot be continued, and so takes only one bit. */
    void writeTo(PackedOutput out, long openWindow) {
        boolean continues = windows() > 0 && to >= openWindow;
        out.flag(continues);
        if (continues) {
            out.varint(to - openWindow);
            out.varint(windows());
            out.varint(observed);
            out.float24(mean);
            out.float24(variance);
        }
    }

    static CountSum readFrom(PackedInput in, long openWindow) {
        if (!in.flag()) {
            return EMPTY;
        }
        long to = openWindow + in.varint();
        return new CountSum(to - in.varint(), to, in.varint(), in.float24(), in.float24());
    }
}
