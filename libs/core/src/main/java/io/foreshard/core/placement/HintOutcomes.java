package io.foreshard.core.placement;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * Learns how often hints come true. A forecast of one access per hour may mean one in every hour, or a burst once per day, so the probability of any access
 * does not follow from it. Hints are therefore grouped by how the item's earlier ones have fared, and each gets the share of its group that has come true. Not
 * thread-safe.
 */
final class HintOutcomes {

    /** The counts of a group are halved at this size, so that they follow a change of the traffic. */
    private static final int MAX_HINTS = 20_000;

    private final double[] given = new double[ItemHints.GROUPS];
    private final double[] cameTrue = new double[ItemHints.GROUPS];

    /** @param ifIndependent the probability for accesses without bursts, which counts like one outcome */
    double probability(int group, double ifIndependent) {
        return (cameTrue[group] + ifIndependent) / (given[group] + 1);
    }

    void book(int group, boolean hasComeTrue) {
        given[group]++;
        cameTrue[group] += hasComeTrue ? 1 : 0;
        if (given[group] >= MAX_HINTS) {
            given[group] /= 2;
            cameTrue[group] /= 2;
        }
    }

    void add(HintOutcomes other, double share) {
        for (int group = 0; group < given.length; group++) {
            given[group] += share * other.given[group];
            cameTrue[group] += share * other.cameTrue[group];
        }
    }

    void writeTo(DataOutput out) throws IOException {
        StateBytes.write(out, given);
        StateBytes.write(out, cameTrue);
    }

    void readFrom(DataInput in) throws IOException {
        StateBytes.read(in, given);
        StateBytes.read(in, cameTrue);
    }
}
