package io.foreshard.core.savepoint;

import io.foreshard.core.Region;
import io.foreshard.core.forecast.ExpectedDemand;
import io.foreshard.core.placement.StateBytes;
import io.foreshard.core.placement.prices.RegionTable;
import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads what the planner of release 0.1 stored in place of a forecast: faded accesses and hours of observation by hour of the week. An hour is shrunk to that hour of any day, and that to the mean.
 * What they say serves until the analyzer's next score arrives.
 */
final class HourlyCounts {

    private static final int HOURS = 168;
    private static final int DAY = 24;
    private static final long HOUR_MILLIS = 3_600_000L;
    private static final double HALF_LIFE_MILLIS = 21.0 * 24 * HOUR_MILLIS;
    private static final double PRIOR_HOURS = 3;
    /** The epoch began on a Thursday; hour 0 of the week is Monday 00:00 UTC. */
    private static final int EPOCH_HOUR_OF_WEEK = 72;

    private HourlyCounts() {}

    static ExpectedDemand read(DataInput in, RegionTable regions) throws IOException {
        in.readBoolean();
        long origin = in.readLong();
        long until = in.readLong();
        double prior = PRIOR_HOURS * Math.pow(2, (until - origin) / HALF_LIFE_MILLIS);
        float[] observed = StateBytes.read(in, new float[HOURS]);
        long start = Math.floorDiv(until, HOUR_MILLIS);
        List<Region> known = new ArrayList<>();
        List<float[]> means = new ArrayList<>();
        for (int region = 0; region < RegionTable.CAPACITY; region++) {
            if (in.readBoolean()) {
                float[] counts = StateBytes.read(in, new float[HOURS]);
                double mean = sum(counts, 0, 1) / (sum(observed, 0, 1) + prior);
                float[] coming = new float[HOURS];
                for (int i = 0; i < HOURS; i++) {
                    int hour = (int) Math.floorMod(start + i + EPOCH_HOUR_OF_WEEK, (long) HOURS);
                    double daily =
                            (sum(counts, hour % DAY, DAY) + prior * mean) / (sum(observed, hour % DAY, DAY) + prior);
                    coming[i] = (float) ((counts[hour] + prior * daily) / (observed[hour] + prior));
                }
                known.add(regions.region(region));
                means.add(coming);
            }
        }
        return new ExpectedDemand(
                start * HOUR_MILLIS, HOUR_MILLIS, known, means.toArray(new float[0][]), new float[known.size()]);
    }

    private static double sum(float[] values, int first, int step) {
        double sum = 0;
        for (int i = first; i < values.length; i += step) {
            sum += values[i];
        }
        return sum;
    }
}
