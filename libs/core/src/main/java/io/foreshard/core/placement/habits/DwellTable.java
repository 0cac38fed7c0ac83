package io.foreshard.core.placement.habits;

import io.foreshard.core.placement.StateBytes;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import org.apache.commons.math3.stat.StatUtils;

/**
 * How long runs last: finished runs by length, apart for runs from the region that an item is mostly asked for from and for
 * runs from elsewhere. Older runs fade. An item's own table is mixed with the population's by giving the latter the weight
 * of a few runs. Not thread-safe.
 */
public final class DwellTable {

    /** Lower edges of the buckets of run lengths; the last one is open. */
    private static final int[] EDGES = {1, 2, 3, 5, 8, 13, 21, 34, 55, 89, 144, 233};

    private static final double POPULATION_WEIGHT_RUNS = 4;

    /** The table holds only finished runs, and so misses the longest. One run that grows by this many times its length stands for them. */
    private static final double UNSEEN_RUN_GROWTH = 10;
    /** What an item's older runs keep of their weight with every new one. */
    public static final double ITEM_FADE = 0.98;

    private final float[][] ended = new float[2][EDGES.length];

    /** Books a finished run. */
    public void add(boolean home, long length, double fade) {
        float[] row = ended[home ? 1 : 0];
        for (int i = 0; i < row.length; i++) {
            row[i] *= (float) fade;
        }
        row[bucket(length)] += 1;
    }

    /**
     * Accesses still to come in a run of this length, exceeded with the given probability; 0 if nothing is known of such
     * runs.
     */
    public double remaining(boolean home, long length, double probability, DwellTable population) {
        double[] weights = weights(home, length, population);
        double total = StatUtils.sum(weights);
        double tail = 0;
        for (int i = EDGES.length - 1; i >= 0 && total > 0; i--) {
            tail += weights[i];
            if (tail >= probability * total) {
                return Math.max(0, EDGES[i] - length);
            }
        }
        return 0;
    }

    /** Mean of the accesses still to come in a run of this length. */
    public double meanRemaining(boolean home, long length, DwellTable population) {
        double[] weights = weights(home, length, population);
        double total = StatUtils.sum(weights);
        double sum = 0;
        for (int i = 0; i < EDGES.length; i++) {
            double middle = i + 1 < EDGES.length ? (EDGES[i] + EDGES[i + 1] - 1) / 2.0 : EDGES[i] * 1.5;
            sum += weights[i] * Math.max(0, middle - length);
        }
        return (sum + UNSEEN_RUN_GROWTH * length) / (total + 1);
    }

    private double[] weights(boolean home, long length, DwellTable population) {
        int row = home ? 1 : 0;
        double[] weights = new double[EDGES.length];
        double others = 0;
        int first = bucket(length);
        for (int i = first; i < EDGES.length; i++) {
            others += population.ended[row][i];
        }
        for (int i = first; i < EDGES.length; i++) {
            double share = others > 0 ? population.ended[row][i] / others : 0;
            weights[i] = ended[row][i] + POPULATION_WEIGHT_RUNS * share;
        }
        return weights;
    }

    private static int bucket(long length) {
        int bucket = 0;
        while (bucket + 1 < EDGES.length && EDGES[bucket + 1] <= length) {
            bucket++;
        }
        return bucket;
    }

    public void addAll(DwellTable other, double share) {
        for (int row = 0; row < ended.length; row++) {
            for (int i = 0; i < EDGES.length; i++) {
                ended[row][i] += (float) (share * other.ended[row][i]);
            }
        }
    }

    public void writeTo(DataOutput out) throws IOException {
        for (float[] row : ended) {
            StateBytes.write(out, row);
        }
    }

    public void readFrom(DataInput in) throws IOException {
        for (float[] row : ended) {
            StateBytes.read(in, row);
        }
    }
}
