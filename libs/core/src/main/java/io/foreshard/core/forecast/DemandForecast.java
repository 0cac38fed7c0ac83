package io.foreshard.core.forecast;

import io.foreshard.core.forecast.arima.Vectors;
import org.apache.commons.math3.stat.StatUtils;

/**
 * The demand expected in each coming window, and in all of them together. Immutable; arrays are copied in and out.
 *
 * <p>The variance of the sum is not the sum of the variances: errors of the level are common to all windows.
 */
public final class DemandForecast {

    private final String model;
    private final double[] means;
    private final double[] alignedMeans;
    private final HorizonSpread spread;

    /**
     * @param model the model's name
     * @param means accesses expected in each window's length from the forecast's time on, oldest first, at least 0
     * @param alignedMeans the same for the windows in which accesses are counted, from the one that holds the forecast's time on
     * @param spread of the sum of all counts
     */
    DemandForecast(String model, double[] means, double[] alignedMeans, HorizonSpread spread) {
        this.model = model;
        this.means = means.clone();
        this.alignedMeans = alignedMeans.clone();
        this.spread = spread;
    }

    public String model() {
        return model;
    }

    public double[] means() {
        return means.clone();
    }

    public double[] alignedMeans() {
        return alignedMeans.clone();
    }

    /** Adds the means, weighted, to others; returns their sum, not weighted. */
    public double addTo(double[] others, double weight) {
        Vectors.addScaled(others, weight, means);
        return StatUtils.sum(means);
    }

    /** The sum of all coming windows. */
    public PredictiveDistribution sum() {
        return spread.around(StatUtils.sum(means));
    }
}
