package io.foreshard.core.placement;

/** What is known when a move of an item from one region to another is considered, as numbers of order 1. Pure functions. */
final class MoveInputs {

    /** Numbers of one move. */
    static final int COUNT = 26;

    private static final double HOUR_MILLIS = 3_600_000;
    private static final double DAY_MILLIS = 24 * HOUR_MILLIS;
    /** For a region that the item has not been asked for from before; a long absence. */
    private static final double NEVER_BEFORE = 5;

    private static final int MAX_EXPECTED_MOVES = 3;

    private MoveInputs() {}

    /**
     * Describes a move.
     *
     * @param tickCost what the item's moves between accesses have cost, in mean round trips
     */
    static float[] of(ItemPlacement item, Situation now, int from, int to, double tickCost) {
        RunHistory history = item.learned.history;
        RunProgress run = item.run;
        VirtualPlacements virtual = item.virtual;
        double all = virtual.visits();
        double there = virtual.visits(to);
        double here = virtual.visits(from);
        boolean toHome = to == virtual.home();
        double logLength = Math.log1p((double) run.length());
        double price = now.prices().move();
        double idle = now.tick() ? now.millis() - run.lastMillis() : history.gapMillis();
        double[] inputs = {
            1,
            one(toHome),
            one(from == virtual.home()),
            now.tick() ? one(run.region() == from) : logLength,
            now.tick() ? one(run.region() == to) : logLength * one(toHome),
            now.tick() ? logLength : one(run.length() == 1),
            there / (all + 1),
            here / (all + 1),
            Math.log((there + 1) / (here + 1)),
            Math.log1p(history.runs(to)),
            Math.log1p(history.runs(from)),
            history.meanLogLength(to),
            history.meanLogLength(from),
            one(history.wasLast(from)),
            Math.log1p((double) history.lastLength()),
            Math.log1p((double) history.beforeLastLength()),
            one(history.wasBeforeLast(to)),
            Math.log1p(Math.max(0, idle) / HOUR_MILLIS),
            Math.log1p(Math.max(0, now.millis() - run.startMillis()) / HOUR_MILLIS),
            Math.log1p(all),
            history.changes() / (all + 1),
            history.known(to) ? Math.log1p(Math.max(0, history.absence(to)) / DAY_MILLIS) : NEVER_BEFORE,
            planned(now, from, to),
            tickCost / price,
            now.prices().access(from, to),
            virtual.regret(from, to) / price
        };
        float[] rounded = new float[COUNT];
        for (int i = 0; i < COUNT; i++) {
            rounded[i] = (float) inputs[i];
        }
        return rounded;
    }

    /** What the plan expects a move to cost against staying, in moves. */
    static double planned(Situation now, int from, int to) {
        double moves = -now.plan().advantage(from, to) / now.prices().move();
        return Math.max(-MAX_EXPECTED_MOVES, Math.min(MAX_EXPECTED_MOVES, moves));
    }

    private static double one(boolean value) {
        return value ? 1 : 0;
    }
}
