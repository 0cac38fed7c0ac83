package io.foreshard.core.forecast;

/** The mean and the variance that are predicted for the count of one window. Immutable. */
public record CountMoments(double mean, double variance) {

    public static CountMoments of(PredictiveDistribution predicted) {
        return new CountMoments(predicted.mean(), predicted.variance());
    }
}
