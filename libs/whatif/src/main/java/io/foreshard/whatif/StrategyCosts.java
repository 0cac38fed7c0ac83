package io.foreshard.whatif;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.forecast.ExpectedDemand;
import io.foreshard.core.placement.PlacementSettings;
import io.foreshard.core.placement.prices.OfflineOptimum;
import io.foreshard.core.placement.prices.RegionPrices;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** What a log costs under analyzer and planner, under the fixed rules, and at best. One thread. */
public final class StrategyCosts {

    private static final double MILLIS_PER_DAY = 86_400_000;

    private final AccessLog log;
    private final Topology topology;
    private final double moveCost;

    /** As in the planner, their unit is a remote access, so the more round trips that takes, the cheaper a move is. */
    private final RegionPrices prices;

    private final Assumptions assumptions;
    private final Progress progress;
    private final List<Timeline> planned = new ArrayList<>();

    /**
     * A move that the planner decided on.
     *
     * @param isAhead whether it was for accesses that had not begun yet
     * @param sharesMigration whether it is one of a customer's keys that move together, and not the first of them
     */
    public record Move(long timeMillis, ItemId item, Region target, boolean isAhead, boolean sharesMigration) {
        public Move(long timeMillis, ItemId item, Region target, boolean isAhead) {
            this(timeMillis, item, target, isAhead, false);
        }

        Move sharing(boolean shares) {
            return new Move(timeMillis, item, target, isAhead, shares);
        }

        public Move(long timeMillis, ItemId item, Region target) {
            this(timeMillis, item, target, false);
        }
    }

    /**
     * @param moveCost in mean round trips between two regions
     * @param progress gets a line now and then
     */
    public StrategyCosts(AccessLog log, Topology topology, double moveCost, Consumer<String> progress) {
        this(log, topology, moveCost, Assumptions.DEFAULT, progress);
    }

    public StrategyCosts(
            AccessLog log, Topology topology, double moveCost, Assumptions assumptions, Consumer<String> progress) {
        if (!(moveCost > 0 && moveCost < 1e6)) {
            throw new IllegalArgumentException("--cost " + moveCost + ": expected above 0 and below 1,000,000");
        }
        this.log = log;
        this.assumptions = assumptions;
        this.topology = topology;
        this.moveCost = moveCost;
        this.prices = new RegionPrices(topology, moveCost / assumptions.roundTripsPerAccess());
        this.progress = new Progress(progress);
    }

    /** Adds a replay of analyzer and planner, and returns its moves. */
    public List<Move> plan(String name, PlacementSettings settings) {
        return plan(name, settings, forecast -> forecast);
    }

    /** @param forecast what the planner gets in place of each forecast */
    public List<Move> plan(String name, PlacementSettings settings, UnaryOperator<ExpectedDemand> forecast) {
        List<Move> moves = replay(name, settings, forecast, Caching.NONE);
        add(name, moves);
        return moves;
    }

    /** Adds the moves of a replay to the result. */
    void add(String name, List<Move> moves) {
        Timeline timeline = new Timeline(name, log, prices, assumptions);
        timeline.replay(log.accesses(), moves);
        planned.add(timeline);
    }

    /** Returns the moves of analyzer and planner, in the order of their times. */
    List<Move> replay(
            String name, PlacementSettings settings, UnaryOperator<ExpectedDemand> forecast, Caching caching) {
        List<Move> moves = new ArrayList<>();
        ReplayedNamedItems named = new ReplayedNamedItems(log, assumptions);
        Replay.Moves collector = new Replay.Moves() {
            @Override
            public void moved(long time, ItemId item, Region target) {
                moves.add(new Move(time, item, target, false));
                named.move(item, target);
            }

            @Override
            public void movedAhead(long time, ItemId item, Region target) {
                moves.add(new Move(time, item, target, true));
                named.move(item, target);
            }

            @Override
            public void sharesMigration() {
                moves.add(moves.removeLast().sharing(true));
            }
        };
        Replay replay = new Replay(topology, settings, forecast, collector, assumptions);
        replay.cache(caching);
        replay.protect(named);
        long replayed = 0;
        for (Access access : log.accesses()) {
            replay.accept(access);
            replayed++;
            if (progress.isDue()) {
                long all = log.accesses().size();
                progress.report(
                        String.format(Locale.ROOT, "%s: %d %% of %,d accesses", name, 100 * replayed / all, all));
            }
        }
        moves.sort(Comparator.comparingLong(Move::timeMillis));
        return moves;
    }

    /**
     * Compares what was added with the fixed rules.
     *
     * @param trace name of the log
     * @param allRules whether to show all of them; else the two simplest and the best
     */
    public WhatIfResult result(String trace, boolean allRules) {
        Map<ItemId, OfflineOptimum> optima = optima();
        double optimum =
                optima.values().stream().mapToDouble(OfflineOptimum::cost).sum() * assumptions.roundTripsPerAccess();
        List<Timeline> rules = FixedRules.run(log, prices, assumptions);
        Timeline best = rules.get(0);
        List<WhatIfResult.Placement> placements = new ArrayList<>();
        planned.forEach(one -> placements.add(one.placement(one.name(), true, optimum, best.cost())));
        for (Timeline rule : rules) {
            if (allRules || FixedRules.SIMPLEST.contains(rule.name())) {
                placements.add(rule.placement(rule.name(), false, optimum, best.cost()));
            }
        }
        if (!allRules) {
            String title = "best of " + rules.size() + " fixed rules: " + best.name();
            placements.add(best.placement(title, false, optimum, best.cost()));
        }
        return new WhatIfResult(
                trace,
                log.accesses().size(),
                optima.size(),
                (log.endMillis() - log.startMillis()) / MILLIS_PER_DAY,
                moveCost,
                assumptions.roundTripsPerAccess(),
                prices.meanRoundTripMillis(),
                optimum,
                placements);
    }

    Breakdown breakdown(Caching caching) {
        return new Breakdown(log, prices, assumptions, caching);
    }

    /** Returns who gains from the moves that {@link #plan} has returned. */
    Gains gains(List<Move> moves) {
        return new Gains(log, moves, prices, assumptions);
    }

    private Map<ItemId, OfflineOptimum> optima() {
        Map<ItemId, OfflineOptimum> optima = new HashMap<>();
        for (Access access : log.accesses()) {
            OfflineOptimum optimum =
                    optima.computeIfAbsent(access.item(), unseen -> prices.optimumFrom(assumptions.startOf(access)));
            prices.serve(optimum, access.region(), 1);
        }
        return optima;
    }
}
