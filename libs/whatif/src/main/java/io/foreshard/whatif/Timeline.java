package io.foreshard.whatif;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.placement.prices.RegionPrices;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;

/** What one placement of a log did and cost, in equal steps of the log's time. Not thread-safe. */
public final class Timeline extends ItemPlaces {

    private static final int STEPS = 60;

    private final String name;
    private final RegionPrices prices;
    private final double roundTripsPerAccess;
    private final long startMillis;
    private final double stepMillis;
    private final long[] accesses = new long[STEPS];
    private final long[] remote = new long[STEPS];
    private final long[] moves = new long[STEPS];
    private final double[] cost = new double[STEPS];

    /**
     * What happened in one step.
     *
     * @param hours since the log's begin, at the step's end
     * @param remoteShare of its accesses; 0 if there were none
     * @param cost of all steps up to its end, in round trips
     */
    public record Step(double hours, double remoteShare, long moves, double cost, long accesses) {}

    Timeline(String name, AccessLog log, RegionPrices prices, Assumptions assumptions) {
        super(assumptions);
        this.name = name;
        this.prices = prices;
        this.roundTripsPerAccess = assumptions.roundTripsPerAccess();
        this.startMillis = log.startMillis();
        this.stepMillis = Math.max(1, (log.endMillis() - startMillis + 1) / (double) STEPS);
    }

    @Override
    protected void countAccess(Access access, Region home) {
        countAccess(access.timestampMillis(), prices.access(access.region(), home));
    }

    /** @param price the distance, in mean round trips */
    void countAccess(long timeMillis, double price) {
        int step = step(timeMillis);
        accesses[step]++;
        remote[step] += price > 0 ? 1 : 0;
        cost[step] += price * roundTripsPerAccess;
    }

    @Override
    protected void countMove(long timeMillis, ItemId item, Region from, Region target) {
        countMove(timeMillis);
    }

    void countMove(long timeMillis) {
        int step = step(timeMillis);
        moves[step]++;
        cost[step] += prices.move() * roundTripsPerAccess;
    }

    private int step(long timeMillis) {
        return (int) Math.min(STEPS - 1, (timeMillis - startMillis) / stepMillis);
    }

    public String name() {
        return name;
    }

    /**
     * @param optimum the least possible cost
     * @param best the cost of the best fixed rule
     */
    WhatIfResult.Placement placement(String title, boolean policy, double optimum, double best) {
        double cost = cost();
        return new WhatIfResult.Placement(
                title,
                policy,
                remote(),
                remote() / (double) LongStream.of(accesses).sum(),
                Math.max(0, cost - moves() * prices.move() * roundTripsPerAccess) * prices.meanRoundTripMillis(),
                moves(),
                cost,
                optimum > 0 ? cost / optimum : null,
                best > 0 ? cost / best : null,
                steps());
    }

    /** Accesses from another region than the item was in. */
    public long remote() {
        return LongStream.of(remote).sum();
    }

    public long moves() {
        return LongStream.of(moves).sum();
    }

    /** Of remote accesses and moves together, in mean round trips between two regions. */
    public double cost() {
        return DoubleStream.of(cost).sum();
    }

    List<Step> steps() {
        List<Step> steps = new ArrayList<>();
        double total = 0;
        for (int step = 0; step < STEPS; step++) {
            total += cost[step];
            double share = accesses[step] == 0 ? 0 : remote[step] / (double) accesses[step];
            steps.add(new Step((step + 1) * stepMillis / 3_600_000, share, moves[step], total, accesses[step]));
        }
        return steps;
    }
}
