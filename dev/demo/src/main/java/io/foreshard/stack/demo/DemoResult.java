package io.foreshard.stack.demo;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a run of the demo measured, over its last half unless a name says otherwise. Written as JSON; shares are in [0, 1], with the
 * bounds of their 95 % bootstrap interval beside them.
 */
record DemoResult(
        String workload,
        long seed,
        double durationSeconds,
        double eventHoursPerSecond,
        Placement foreshard,
        Placement firstRegion,
        Placement followLast,
        Placement optimum,
        Group treated,
        Group control,
        Migrations migrations,
        Writes writes,
        Owners owners,
        Prefetch prefetch,
        Activity activity,
        Whole wholeRun,
        List<Compared> compared,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Tables tables,
        List<Slice> timeline,
        Load load,
        Story story) {

    /** Returns the result in one sentence. */
    @JsonProperty
    String summary() {
        if (load.overloaded()) {
            return String.format(
                    Locale.ROOT,
                    "This machine was overloaded, so the figures say little about Foreshard: %.0f %% of the local requests were slow, and a move took %.1f s.",
                    100 * load.slowLocalShare(),
                    load.moveSeconds());
        }
        return String.format(
                Locale.ROOT,
                "With Foreshard, %.0f %% of the requests waited for another region, against %.0f %% if the data stays put.",
                100 * foreshard.paidRoundTripShare(),
                100 * firstRegion.paidRoundTripShare());
    }

    /**
     * How the machine coped. A request is slow if it took as long as the shortest round trip from its region.
     *
     * @param slowShare of all requests
     * @param slowLocalShare of the requests that did not have to wait for another region
     * @param moveSeconds the median clock time from the cause of a move to its commit
     */
    record Load(double slowShare, double slowLocalShare, double moveSeconds, boolean overloaded) {

        private static final double MAX_SLOW_LOCAL_SHARE = 0.1;

        /** In the compressed time of a default run, this is two hours. */
        private static final double MAX_MOVE_SECONDS = 4;

        static Load of(double slowShare, double slowLocalShare, double moveSeconds) {
            boolean overloaded = slowLocalShare > MAX_SLOW_LOCAL_SHARE || moveSeconds > MAX_MOVE_SECONDS;
            return new Load(slowShare, slowLocalShare, moveSeconds, overloaded);
        }
    }

    /**
     * Customers of the shop whose rows were in its own tables, over the whole run.
     *
     * @param customersMoved at least once
     * @param purchases acknowledged ones
     * @param lost of them
     * @param doubled stored, or paid for, twice
     * @param errors pages and purchases that failed
     * @param pauseP95Ms how long writes of a customer waited for a migration
     */
    record Tables(long customersMoved, long purchases, long lost, long doubled, long errors, double pauseP95Ms) {}

    /**
     * What the three components did over the whole replay, for all items. What the analyzer published about the days before is left out.
     *
     * @param forecasts mobility scores, each with the forecasts of one item for all its regions
     * @param prefetchedReads reads that a prefetched copy answered
     * @param shadowsConfirmed shadows on probation that have led to a move
     * @param shadowsDropped shadows on probation that were not needed
     */
    record Activity(
            long forecasts,
            long anomalies,
            long moves,
            long prefetchedCopies,
            long prefetchedReads,
            long shadowsConfirmed,
            long shadowsDropped) {}

    /** Another policy's run of the same workload. */
    record Compared(String policy, Placement placement, Group treated, Migrations migrations, Whole wholeRun) {}

    /**
     * What one placement of the treated customers' data brought, as {@link Placements} counts it.
     *
     * @param paidRoundTripShare of the accesses, whose clients waited for a round trip to another region
     * @param crossRegionReads by clients and prefetches
     * @param crossRegionBytes of values, for accesses, prefetches and moves
     */
    record Placement(
            double paidRoundTripShare, long moves, long crossRegionReads, long crossRegionBytes, double costUsd) {}

    /** One of the two groups of customers. */
    record Group(
            int customers,
            long accesses,
            double remoteShare,
            double remoteShareLower,
            double remoteShareUpper,
            double p50Ms,
            double p99Ms,
            long firstAccesses,
            double firstAccessLocalShare,
            double firstAccessLocalShareLower,
            double firstAccessLocalShareUpper) {}

    /**
     * @param done committed: the item has its new home
     * @param ahead committed before the first access of the run in the new region
     * @param aborted given up before the commit, with nothing changed; by cause in {@code outcomes}
     * @param failed aborted for another reason than that the predicted demand did not come or the plan was overtaken
     */
    record Migrations(
            long done,
            long ahead,
            long aborted,
            long refused,
            long failed,
            double pauseP50Ms,
            double pauseP99Ms,
            Map<String, Long> outcomes) {}

    /**
     * Over the whole run: an acknowledged write must never be lost, whenever it was made.
     *
     * @param doubled writes that are there more often than they were sent
     */
    record Writes(long acknowledged, long unanswered, long lost, long doubled) {

        Writes plus(Writes other) {
            return new Writes(
                    acknowledged + other.acknowledged,
                    unanswered + other.unanswered,
                    lost + other.lost,
                    doubled + other.doubled);
        }
    }

    /** Items that two stores would accept writes for, over all items at the end. */
    record Owners(long checked, @JsonProperty("double") long doubled) {}

    /**
     * @param hits accesses answered by what was prefetched
     * @param beforeFirstAccess prefetched items whose first use was the first access of a run in that region
     * @param refreshed standing copies that were fetched again after a change
     */
    record Prefetch(long fetched, long hits, long beforeFirstAccess, long wasted, long refreshed) {}

    /** Context for the reader: the whole run, the first half included, in which the patterns are still to be learned. */
    record Whole(
            long accesses,
            long unanswered,
            long unlogged,
            double lagP99Ms,
            double treatedRemoteShare,
            double controlRemoteShare,
            long migrationsDone,
            long migrationsAhead) {}

    /**
     * One step of time in the charts.
     *
     * @param eventHours since the start
     */
    record Slice(
            double eventHours,
            double treatedRemoteShare,
            double controlRemoteShare,
            double treatedP50Ms,
            double controlP50Ms,
            double treatedP99Ms,
            double controlP99Ms,
            long migrationsDone,
            long migrationsAhead,
            long prefetchHits) {}
}
