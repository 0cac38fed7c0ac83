package io.foreshard.core.mobility;

import io.foreshard.core.Topology;

/**
 * The price of one move, which is the same for the analyzer's benefit and for the planner's decision. Most of a move's work does not depend on the distance, so
 * neither does its price. Immutable.
 *
 * @param roundTrips in mean round trips between two regions, at least 0
 */
public record MoveCost(double roundTrips) {

    /** The default of {@code planner.moveCostRoundTrips}. */
    public static final MoveCost DEFAULT = new MoveCost(3);

    public MoveCost {
        if (!(roundTrips >= 0)) {
            throw new IllegalArgumentException("move cost of " + roundTrips + " round trips: expected at least 0");
        }
    }

    /** Returns the price in milliseconds of waiting. */
    public double millis(Topology topology) {
        return roundTrips * topology.meanRoundTripMillis();
    }
}
