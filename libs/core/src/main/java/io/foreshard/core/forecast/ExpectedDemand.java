package io.foreshard.core.forecast;

import io.foreshard.core.Region;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * How many accesses of one item each region is expected to make at any time of the next days. The mobility score, plans,
 * benefits and prefetches all go by it; it travels from analyzer to planner with the score. Accesses are weighted as the
 * analyzer is configured. Immutable.
 */
public final class ExpectedDemand {

    /** Nothing is expected from anywhere. */
    public static final ExpectedDemand NONE = new ExpectedDemand(0, 1, List.of(), new float[0][], new float[0]);

    private static final double HOUR_MILLIS = 3_600_000;
    /** Between the 2.5 % and the 97.5 % quantile. */
    private static final double INTERVAL_DEVIATIONS = 2 * 1.96;

    private static final double MIN_ACCESSES = 1e-6;
    private static final long DAY_MILLIS = 86_400_000;

    private final long startMillis;
    private final long windowMillis;
    private final List<Region> regions;

    /** By region and window. */
    private final float[][] means;

    private final float[] uncertainties;
    private final float[] weights;

    /**
     * @param startMillis event time at which the first window begins
     * @param windowMillis length of a window
     * @param means expected accesses in each window, a row for each region; all of one length
     * @param uncertainties of each region's level: the variance of all windows' common factor
     */
    public ExpectedDemand(
            long startMillis, long windowMillis, List<Region> regions, float[][] means, float[] uncertainties) {
        this(startMillis, windowMillis, regions, means, uncertainties, new float[regions.size()]);
        Arrays.fill(weights, 1);
    }

    /** @param weights what an access from each region counts, at least 0 */
    public ExpectedDemand(
            long startMillis,
            long windowMillis,
            List<Region> regions,
            float[][] means,
            float[] uncertainties,
            float[] weights) {
        this.startMillis = startMillis;
        this.windowMillis = windowMillis;
        this.regions = List.copyOf(regions);
        this.means = means.clone();
        this.uncertainties = uncertainties.clone();
        this.weights = weights.clone();
    }

    /**
     * Returns what the forecasts of an item's regions say, by their aligned means if all have them.
     *
     * @param startMillis event time from which on they forecast
     * @param windowMillis length of a window
     */
    public static ExpectedDemand of(long startMillis, long windowMillis, List<RegionForecast> forecasts) {
        boolean aligned =
                forecasts.stream().noneMatch(forecast -> forecast.alignedMeans().isEmpty());
        float[][] means = new float[forecasts.size()][];
        float[] uncertainties = new float[forecasts.size()];
        float[] weights = new float[forecasts.size()];
        for (int row = 0; row < means.length; row++) {
            RegionForecast forecast = forecasts.get(row);
            means[row] = toArray(aligned ? forecast.alignedMeans() : forecast.windowMeans());
            weights[row] = (float) forecast.accessWeight();
            uncertainties[row] = (float) uncertainty(forecast, means[row].length * windowMillis / HOUR_MILLIS);
        }
        return new ExpectedDemand(
                aligned ? startMillis - Math.floorMod(startMillis, windowMillis) : startMillis,
                windowMillis,
                forecasts.stream().map(RegionForecast::region).toList(),
                means,
                uncertainties,
                weights);
    }

    private static float[] toArray(List<Float> values) {
        float[] array = new float[values.size()];
        for (int i = 0; i < array.length; i++) {
            array[i] = values.get(i);
        }
        return array;
    }

    /** From the width of its interval, less what chance alone explains. */
    private static double uncertainty(RegionForecast forecast, double hours) {
        double expected = forecast.mean() * hours;
        double deviation = (forecast.upper() - forecast.lower()) * hours / INTERVAL_DEVIATIONS;
        return expected <= 0 ? 0 : Math.max(0, (deviation * deviation - expected) / (expected * expected));
    }

    /** Returns the event time at which the first window begins. */
    public long startMillis() {
        return startMillis;
    }

    /** Those that asked for the item. */
    public List<Region> regions() {
        return regions;
    }

    /** Mean accesses per hour from a region, over all windows. */
    public double perHour(Region region) {
        int row = regions.indexOf(region);
        return row < 0 || means[row].length == 0
                ? 0
                : sum(means[row]) * HOUR_MILLIS / ((double) means[row].length * windowMillis);
    }

    private static double sum(float[] values) {
        double sum = 0;
        for (float value : values) {
            sum += value;
        }
        return sum;
    }

    /** The variance of a region's level relative to its square: how much more than chance a sum of accesses may be off. */
    public double uncertainty(Region region) {
        int row = regions.indexOf(region);
        return row < 0 ? 0 : uncertainties[row];
    }

    /** Accesses expected from a region between two event times. Beyond the last window the days repeat. */
    public double between(Region region, long fromMillis, long untilMillis) {
        int row = regions.indexOf(region);
        if (row < 0) {
            return 0;
        }
        double sum = 0;
        long from = fromMillis;
        while (from < untilMillis) {
            long window = Math.floorDiv(from - startMillis, windowMillis);
            long end = Math.min(untilMillis, startMillis + (window + 1) * windowMillis);
            sum += inWindow(means[row], window) * (end - from) / windowMillis;
            from = end;
        }
        return sum;
    }

    /** The accesses expected from a region between two event times; empty if none ever came from there, or they weigh nothing. */
    public Optional<AccessForecast> accesses(Region region, long fromMillis, long untilMillis) {
        int row = regions.indexOf(region);
        if (row < 0 || weights[row] == 0) {
            return Optional.empty();
        }
        double mean = Math.max(MIN_ACCESSES, between(region, fromMillis, untilMillis) / weights[row]);
        PredictiveDistribution count = PredictiveDistribution.ofCount(mean, mean + mean * mean * uncertainties[row]);
        return Optional.of(new AccessForecast(
                region, fromMillis, untilMillis, mean, count.quantile(0.025), count.quantile(0.975)));
    }

    /** What is expected from one region alone. */
    public ExpectedDemand from(Region region) {
        int row = regions.indexOf(region);
        return row < 0
                ? NONE
                : new ExpectedDemand(
                        startMillis,
                        windowMillis,
                        List.of(region),
                        new float[][] {means[row]},
                        new float[] {uncertainties[row]},
                        new float[] {weights[row]});
    }

    private double inWindow(float[] row, long window) {
        if (window < row.length) {
            return row.length == 0 ? 0 : row[(int) Math.max(0, window)];
        }
        long day = Math.max(1, Math.min(row.length, DAY_MILLIS / windowMillis));
        return row.length == 0 ? 0 : row[(int) (row.length - day + (window - row.length) % day)];
    }

    public void writeTo(DataOutput out) throws IOException {
        out.writeLong(startMillis);
        out.writeLong(windowMillis);
        out.writeShort(regions.size());
        for (int row = 0; row < regions.size(); row++) {
            out.writeUTF(regions.get(row).name());
            out.writeFloat(uncertainties[row]);
            out.writeFloat(weights[row]);
            out.writeShort(means[row].length);
            for (float mean : means[row]) {
                out.writeFloat(mean);
            }
        }
    }

    /** Reads what {@link #writeTo} wrote. */
    public static ExpectedDemand readFrom(DataInput in) throws IOException {
        long start = in.readLong();
        long window = in.readLong();
        Region[] regions = new Region[in.readUnsignedShort()];
        float[][] means = new float[regions.length][];
        float[] uncertainties = new float[regions.length];
        float[] weights = new float[regions.length];
        for (int row = 0; row < regions.length; row++) {
            regions[row] = new Region(in.readUTF());
            uncertainties[row] = in.readFloat();
            weights[row] = in.readFloat();
            means[row] = new float[in.readUnsignedShort()];
            for (int i = 0; i < means[row].length; i++) {
                means[row][i] = in.readFloat();
            }
        }
        return new ExpectedDemand(start, window, Arrays.asList(regions), means, uncertainties, weights);
    }

    @Override
    public String toString() {
        return "from " + startMillis + ", each " + windowMillis + " ms: " + regions + " " + Arrays.deepToString(means);
    }
}
