package io.foreshard.core.anomaly;

import io.foreshard.core.forecast.CountMoments;
import io.foreshard.core.forecast.Logarithm;
import io.foreshard.core.forecast.PredictiveDistribution;

/**
 * Log-likelihood ratio of a window's count under a rate {@code ρ} times the predicted one, in nats: linear in the count. For a
 * negative binomial with mean {@code μ} and size {@code r}, {@code x · log(ρ(r + μ)/(r + ρμ)) − r · log((r + ρμ)/(r + μ))}; for
 * Poisson, {@code x · log ρ − (ρ − 1)μ}. Immutable.
 *
 * <p>The factor is what one window can show, {@code 1 ± 2.5 deviations of the mean}: small changes of busy items, large ones of
 * sparse items. No rate is known to vary less than by chance, however well a model fits the past.
 *
 * @param slope nats per access
 * @param offset nats of an empty window
 */
record RateRatio(double slope, double offset) {

    private static final double DEVIATIONS = 2.5;
    private static final double MIN_RISE = 1.5;
    private static final double MAX_RISE = 8;
    private static final double MIN_FALL = 0.6;
    private static final double MAX_FALL = 0.15;

    /** No rate is known to be below one access in twenty windows. */
    private static final double MIN_MEAN = 0.05;

    private static final double POISSON_FROM = 1e6;

    /** Up to this mean no variance is so small that the factor of a fall were not {@link #MAX_FALL}. */
    private static final double ALWAYS_MAX_FALL = 8;

    /** The rise over what is not known to be more than the least. */
    private static final RateRatio MIN = of(MIN_MEAN, MIN_MEAN, MAX_RISE);

    double of(double count) {
        return slope * count + offset;
    }

    /** For more accesses than predicted. */
    static RateRatio rise(PredictiveDistribution predicted) {
        return rise(CountMoments.of(predicted));
    }

    static RateRatio rise(CountMoments predicted) {
        if (predicted.mean() <= MIN_MEAN && predicted.variance() <= MIN_MEAN) {
            return MIN;
        }
        double mean = Math.max(MIN_MEAN, predicted.mean());
        double variance = Math.max(mean, predicted.variance());
        double factor = 1 + DEVIATIONS * Math.sqrt(variance) / mean;
        return of(mean, variance, Math.min(MAX_RISE, Math.max(MIN_RISE, factor)));
    }

    /** For fewer. */
    static RateRatio fall(PredictiveDistribution predicted) {
        double mean = Math.max(1e-9, predicted.mean());
        double variance = Math.max(mean, predicted.variance());
        return of(mean, variance, factorOfFall(mean, variance));
    }

    /** The evidence of an empty window for fewer, {@code fall(predicted).offset()}, without the slope: most windows are empty. */
    static double fallOfNone(PredictiveDistribution predicted) {
        double mean = Math.max(1e-9, predicted.mean());
        double variance = Math.max(mean, predicted.variance());
        return offset(mean, sizeOf(mean, variance), factorOfFall(mean, variance));
    }

    private static double factorOfFall(double mean, double variance) {
        if (mean <= ALWAYS_MAX_FALL) {
            return MAX_FALL;
        }
        double factor = 1 - DEVIATIONS * Math.sqrt(variance) / mean;
        return Math.min(MIN_FALL, Math.max(MAX_FALL, factor));
    }

    private static RateRatio of(double mean, double variance, double factor) {
        double size = sizeOf(mean, variance);
        double slope = size > POISSON_FROM ? Math.log(factor) : Math.log(factor / grown(mean, size, factor));
        return new RateRatio(slope, offset(mean, size, factor));
    }

    private static double offset(double mean, double size, double factor) {
        return size > POISSON_FROM
                ? (1 - factor) * mean
                : -size * Logarithm.ofOnePlus((factor - 1) * mean / (size + mean));
    }

    private static double sizeOf(double mean, double variance) {
        return mean * mean / Math.max(1e-300, variance - mean);
    }

    private static double grown(double mean, double size, double factor) {
        return (size + factor * mean) / (size + mean);
    }
}
