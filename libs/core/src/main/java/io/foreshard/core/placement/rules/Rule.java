package io.foreshard.core.placement.rules;

import io.foreshard.core.mobility.Run;

/**
 * The placement rules that run virtually for every item. The item follows the one that has been cheapest.
 *
 * <p>Most rules follow a run of accesses once it is long enough. That length is the rule's patience. Some rules are quicker to return to the region that uses
 * the item most than to leave it, and some also move ahead of accesses, by the forecast.
 */
public enum Rule {
    /** Items start with this rule. Until a habit has repeated, it does the same as the next one. */
    AHEAD_BY_HABIT(0, 1, 1, Foresight.BY_HABIT),
    FOLLOW_LAST(1, 1, 1, Foresight.NONE),
    HOME_1_AWAY_3(2, 1, 3, Foresight.NONE),
    HOME_1_AWAY_13(3, 1, 13, Foresight.NONE),
    /** Moves where {@link WorkFunction} says, which bounds its cost on any traffic. */
    WORK_FUNCTION(4, 0, 0, Foresight.NONE),
    /** Moves where {@link LearnedRule} says. */
    LEARNED(5, 0, 0, Foresight.NONE),
    AHEAD_WHEN_SURE(6, 1, 1, Foresight.WHEN_SURE),
    PLAN_OR_5(7, 5, 5, Foresight.BY_PLAN);

    /** When a rule moves ahead of accesses. */
    public enum Foresight {
        NONE,
        /** In a pause after which the item has regularly changed its region, see {@code Timetable}. */
        BY_HABIT,
        /** Only when nearly all accesses of the coming hour are expected from one region. This suits items that are used in sessions. */
        WHEN_SURE,
        /** Whenever the plan over the forecast saves something by it. This suits items with steady demand. */
        BY_PLAN
    }

    public static final Rule[] ALL = values();

    /** The patience of a rule that never follows by counting. */
    public static final long ENDLESS = Long.MAX_VALUE;

    /** The lengths above suit a move of this price, in remote accesses. They grow and shrink with the price, down to one access. */
    private static final double USUAL_MOVE_PRICE = 3;

    private final int index;
    private final int atHome;
    private final int away;
    private final Foresight foresight;

    Rule(int index, int atHome, int away, Foresight foresight) {
        this.index = index;
        this.atHome = atHome;
        this.away = away;
        this.foresight = foresight;
    }

    /** Returns the rule's position in {@link #ALL} and in stored state. */
    public int index() {
        return index;
    }

    public Foresight foresight() {
        return foresight;
    }

    /**
     * Returns after how many accesses in a row the rule follows. The result is a length at which runs are published, so that a real item can do the same.
     *
     * @param toMainRegion whether the run comes from the region that uses the item most
     */
    public long patience(boolean toMainRegion, double movePrice) {
        if (away == 0) {
            return ENDLESS;
        }
        if (toMainRegion && atHome < away) {
            return atHome;
        }
        return Run.milestoneOf(Math.max(1, Math.round(away * movePrice / USUAL_MOVE_PRICE)));
    }

    /** Describes the rule to an operator. */
    public String describe(double movePrice) {
        if (away == 0) {
            return this == LEARNED
                    ? "follow where that has paid in similar situations"
                    : "follow once staying has cost more than moving";
        }
        long patience = patience(false, movePrice);
        String follow = patience == 1 ? "follow the first access" : "follow after " + patience + " accesses in a row";
        return switch (foresight) {
            case NONE ->
                atHome < away && patience > 1
                        ? follow + ", or after the first from the region that uses it most"
                        : follow;
            case BY_HABIT -> follow + ", or a daily or weekly habit ahead of it";
            case WHEN_SURE -> "move ahead when the forecast is sure, otherwise " + follow;
            case BY_PLAN -> "move ahead by the forecast, otherwise " + follow;
        };
    }
}
