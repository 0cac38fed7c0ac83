package io.foreshard.core.anomaly;

import io.foreshard.core.forecast.NegativeBinomial;
import io.foreshard.core.forecast.PredictiveDistribution;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The accesses of an anomaly's period, beside the expected ones and their 95 % interval. Immutable.
 *
 * @param untilMillis event time at which the period ends
 */
public record AnomalySize(long untilMillis, long observed, double expected, double lower, double upper) {

    /** Between the 2.5 % and the 97.5 % quantile. */
    private static final double INTERVAL_DEVIATIONS = 2 * 1.96;

    static AnomalySize of(Anomaly first) {
        return new AnomalySize(
                first.timestampMillis(), Math.round(first.observed()), first.expected(), first.lower(), first.upper());
    }

    /** Returns the variance per expected access that the interval stands for, and at least that of chance. */
    double dispersion() {
        double deviation = (upper - lower) / INTERVAL_DEVIATIONS;
        return Math.max(1, deviation * deviation / Math.max(1, expected));
    }

    /** Returns how many accesses there were too many or too few. */
    double magnitude() {
        return Math.abs(observed - expected);
    }

    /** Returns a longer period. The interval stays if nothing more was expected. */
    AnomalySize plus(long millis, long moreObserved, double moreExpected, double dispersion) {
        long until = Math.max(untilMillis, millis);
        if (moreExpected == 0) {
            return new AnomalySize(until, observed + moreObserved, expected, lower, upper);
        }
        PredictiveDistribution sum = count(expected + moreExpected, dispersion);
        return new AnomalySize(
                until,
                observed + moreObserved,
                expected + moreExpected,
                sum.quantile(AlarmEvidence.LOWER_PROBABILITY),
                sum.quantile(AlarmEvidence.UPPER_PROBABILITY));
    }

    /** Returns minus the decimal logarithm of the count's tail probability. */
    double surprise(double dispersion) {
        PredictiveDistribution sum = count(expected, dispersion);
        double tail = observed > expected ? sum.upperTail((double) observed) : sum.lowerTail((double) observed);
        return -Math.log10(Math.max(tail, Double.MIN_NORMAL));
    }

    static PredictiveDistribution count(double mean, double dispersion) {
        return NegativeBinomial.ofMoments(mean, dispersion * mean);
    }

    void writeTo(DataOutput out) throws IOException {
        out.writeLong(untilMillis);
        out.writeLong(observed);
        out.writeDouble(expected);
        out.writeDouble(lower);
        out.writeDouble(upper);
    }

    static AnomalySize readFrom(DataInput in) throws IOException {
        return new AnomalySize(in.readLong(), in.readLong(), in.readDouble(), in.readDouble(), in.readDouble());
    }
}
