package io.foreshard.core.forecast;

import io.foreshard.core.Region;
import java.util.List;

/**
 * Predicted weighted accesses from one region. Immutable.
 *
 * @param mean weighted accesses per hour over the horizon
 * @param lower 2.5 % quantile of that
 * @param upper 97.5 % quantile of that
 * @param model that forecast this region
 * @param windowMeans weighted accesses expected in each window after the assessment's window end, oldest first
 * @param accessWeight what an access counts in these numbers, by the share of writes; at least 0
 * @param alignedMeans like {@code windowMeans}, but for the windows in which accesses are counted, from the one that holds the assessment's time on; empty if
 *     they are not known. A shift that begins on the hour begins sharply in these, whereas {@code windowMeans} spread it over two windows.
 */
public record RegionForecast(
        Region region,
        double mean,
        double lower,
        double upper,
        String model,
        List<Float> windowMeans,
        double accessWeight,
        List<Float> alignedMeans) {

    public RegionForecast {
        windowMeans = List.copyOf(windowMeans);
        alignedMeans = List.copyOf(alignedMeans);
    }

    /** Creates a forecast whose aligned means are not known. */
    public RegionForecast(
            Region region,
            double mean,
            double lower,
            double upper,
            String model,
            List<Float> windowMeans,
            double accessWeight) {
        this(region, mean, lower, upper, model, windowMeans, accessWeight, List.of());
    }
}
