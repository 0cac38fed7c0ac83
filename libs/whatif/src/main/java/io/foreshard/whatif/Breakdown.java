package io.foreshard.whatif;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.mobility.AnswerCounts;
import io.foreshard.core.placement.prices.RegionPrices;
import io.foreshard.whatif.StrategyCosts.Move;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Finds out where a gain comes from, by counting the same log with one means after the other, from the simplest on. Immutable. */
record Breakdown(AccessLog log, RegionPrices prices, Assumptions assumptions, Caching caching) {

    enum Means {
        NOTHING("today"),
        PLACE_ONCE("each customer placed once"),
        CACHE("and a plain cache in each region"),
        COPIES("and Foreshard's standing copies"),
        MOVES("Foreshard, with moves that follow the accesses"),
        FORECAST("Foreshard, also moving ahead by forecast");

        private final String label;

        Means(String label) {
            this.label = label;
        }
    }

    /**
     * What is left with one means. An access waits if its item is in another region and no copy answers it.
     *
     * @param timeline its shares are those of the accesses that wait
     */
    record Step(
            Means means,
            String label,
            double waitingShare,
            double waitingMs,
            long moves,
            List<Timeline.Step> timeline) {}

    /** The last step is the product as it would run. The steps with moves start from today's homes, and have the copies too. */
    List<Step> steps(List<Move> planned) {
        List<Move> once = placedOnce();
        List<Step> steps = new ArrayList<>();
        steps.add(count(Means.NOTHING, List.of(), Caching.NONE));
        steps.add(count(Means.PLACE_ONCE, once, Caching.NONE));
        if (log.accesses().stream().map(Access::item).anyMatch(caching.cacheable())) {
            steps.add(count(Means.CACHE, once, caching.plain()));
            steps.add(count(Means.COPIES, once, caching));
        }
        steps.add(count(Means.MOVES, withoutForesight(planned), caching));
        steps.add(withAllMeans(planned));
        return steps;
    }

    Step withAllMeans(List<Move> planned) {
        return count(Means.FORECAST, planned, caching);
    }

    private Step count(Means means, List<Move> moves, Caching kept) {
        Timeline timeline = new Timeline(means.label, log, prices, assumptions);
        ModelCaches caches = new ModelCaches(kept, prices);
        new ItemPlaces(assumptions) {
            @Override
            protected void countAccess(Access access, Region home) {
                AnswerCounts answer = caches.serve(access, home);
                timeline.countAccess(
                        access.timestampMillis(),
                        answer.cached() + answer.spared() > 0 ? 0 : prices.access(access.region(), home));
            }

            @Override
            protected void countMove(long timeMillis, ItemId item, Region from, Region target) {
                timeline.countMove(timeMillis);
            }

            @Override
            protected boolean countsMigrations() {
                return true;
            }
        }.replay(log.accesses(), moves);
        WhatIfResult.Placement counted = timeline.placement(means.label, false, 0, 0);
        return new Step(
                means, means.label, counted.remoteShare(), counted.waitingMs(), counted.moves(), counted.timeline());
    }

    /** Before the log begins, each customer goes to the region that turns out to be the best for it, unless its items are better off where they are. */
    private List<Move> placedOnce() {
        List<Region> regions = List.copyOf(log.regions());
        int unmoved = regions.size();
        Map<ItemId, Region> starts = new HashMap<>();
        Map<String, double[]> costs = new HashMap<>();
        for (Access access : log.accesses()) {
            double[] cost = costs.computeIfAbsent(access.item().customerId(), unseen -> new double[unmoved + 1]);
            cost[unmoved] += prices.access(
                    access.region(), starts.computeIfAbsent(access.item(), unseen -> assumptions.startOf(access)));
            for (int home = 0; home < unmoved; home++) {
                cost[home] += prices.access(access.region(), regions.get(home));
            }
        }
        List<Move> moves = new ArrayList<>();
        for (ItemId item : starts.keySet()) {
            double[] cost = Objects.requireNonNull(costs.get(item.customerId()));
            int best =
                    IntStream.range(0, unmoved).reduce(unmoved, (one, other) -> cost[other] < cost[one] ? other : one);
            if (best != unmoved) {
                moves.add(new Move(Long.MIN_VALUE, item, regions.get(best)));
            }
        }
        return moves;
    }

    /** Lets each move ahead of demand wait for the first access from its target. It is dropped if the item's next move comes first. */
    private List<Move> withoutForesight(List<Move> planned) {
        long reactionMillis =
                assumptions.logDelay().plus(assumptions.moveDuration()).toMillis();
        Map<ItemId, NavigableSet<Long>> times = new HashMap<>();
        planned.forEach(move ->
                times.computeIfAbsent(move.item(), unseen -> new TreeSet<>()).add(move.timeMillis()));
        List<Move> moves =
                new ArrayList<>(planned.stream().filter(move -> !move.isAhead()).toList());
        Deque<Move> ahead =
                new ArrayDeque<>(planned.stream().filter(Move::isAhead).toList());
        Map<ItemId, Move> waiting = new HashMap<>();
        for (Access access : log.accesses()) {
            while (!ahead.isEmpty() && ahead.element().timeMillis() - reactionMillis < access.timestampMillis()) {
                waiting.put(ahead.element().item(), ahead.remove());
            }
            Move move = waiting.get(access.item());
            if (move != null && move.target().equals(access.region())) {
                waiting.remove(access.item());
                long arrival = access.timestampMillis() + reactionMillis;
                Long next = Objects.requireNonNull(times.get(move.item())).higher(move.timeMillis());
                if (next == null || arrival < next) {
                    moves.add(new Move(arrival, move.item(), move.target()).sharing(move.sharesMigration()));
                }
            }
        }
        moves.sort(Comparator.comparingLong(Move::timeMillis));
        return moves;
    }
}
