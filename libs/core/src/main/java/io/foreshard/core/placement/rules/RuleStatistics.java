package io.foreshard.core.placement.rules;

import io.foreshard.core.placement.StateBytes;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * What the items of one price class have shown: what each rule has cost per change of region, when a move has paid, and how long a move takes. It takes about
 * 32 kB, nearly all of it for the regression. Not thread-safe.
 */
public final class RuleStatistics {

    /** Costs lose 63 % of their weight over this many changes of region. */
    private static final double MEMORY_CHANGES = 3000;

    /**
     * Before anything is known, items follow the first access. That costs two moves if it is wrong, while waiting costs most where a service is busiest. The
     * other rules start with a handicap of {@link #HANDICAP_MOVES} for this many changes.
     */
    private static final double PRIOR_CHANGES = 10;

    /** Together this is more than the one move that an item wastes before its {@link Contention} is known. */
    private static final double HANDICAP_MOVES = 0.15;

    /** The learned rule is better than its record, which includes the time when it knew less. Its cost counts this much less once it has many examples. */
    private static final double LEARNED_DISCOUNT = 0.1;

    /** What another price class has shown counts as at most this many changes, so that a class soon goes by its own. */
    private static final double MAX_INHERITED_CHANGES = 100;

    private static final double HALF_DISCOUNT_EXAMPLES = 500;

    /** About ten moves make the estimate. One that remembered a past overload would start moves too early, and an early move is soon undone. */
    private static final double MOVE_TIME_FADE = 0.9;

    /** Predicts what a move costs more than staying, from {@link MoveFeatures}. */
    public final FadingRidge movePrices = new FadingRidge(MoveFeatures.COUNT);

    private final double[] ruleCosts = new double[Rule.ALL.length];
    private double changes;
    private double movesTimed;
    private double logMoveMillisSum;

    /** Books what each rule has paid for one item, and whether that item's accesses have just changed their region. */
    public void book(boolean change, double[] paid) {
        double kept = change ? 1 - 1 / MEMORY_CHANGES : 1;
        changes = changes * kept + (change ? 1 : 0);
        for (int rule = 0; rule < ruleCosts.length; rule++) {
            ruleCosts[rule] = ruleCosts[rule] * kept + paid[rule];
        }
    }

    /** Adds what each rule has paid for one item between its accesses. Nothing fades, since no region has changed. */
    void addCosts(double[] paid) {
        for (int rule = 0; rule < ruleCosts.length; rule++) {
            ruleCosts[rule] += paid[rule];
        }
    }

    /** Returns the changes of region behind the costs, faded like them. */
    double changes() {
        return changes;
    }

    public double costPerChange(Rule rule, double movePrice) {
        double handicap = rule == Rule.AHEAD_BY_HABIT || rule == Rule.FOLLOW_LAST
                ? 0
                : PRIOR_CHANGES * HANDICAP_MOVES * movePrice;
        double cost = (ruleCosts[rule.index()] + handicap) / (changes + PRIOR_CHANGES);
        double taught = movePrices.examples() / (movePrices.examples() + HALF_DISCOUNT_EXAMPLES);
        return rule == Rule.LEARNED ? cost * (1 - LEARNED_DISCOUNT * taught) : cost;
    }

    /** Books how long a move took from its decision until the planner heard of its commit. */
    public void bookMove(long millis) {
        movesTimed = movesTimed * MOVE_TIME_FADE + 1;
        logMoveMillisSum = logMoveMillisSum * MOVE_TIME_FADE + Math.log1p((double) millis);
    }

    /** Returns how long a move takes in event time, or 0 before the first one. It is a geometric mean, so a move that an operator held for hours counts little. */
    public long moveMillis() {
        return movesTimed == 0 ? 0 : Math.round(Math.expm1(logMoveMillisSum / movesTimed));
    }

    /**
     * Fills up what this class does not know yet from the class that an item has just left. The regression is not taken over, because it predicts costs at the
     * other price.
     *
     * @param weight what the other class's costs count in this one
     */
    public void inherit(RuleStatistics other, double weight) {
        double missing = Math.min(MAX_INHERITED_CHANGES, other.changes) - changes;
        if (missing > 0) {
            for (int rule = 0; rule < ruleCosts.length; rule++) {
                ruleCosts[rule] += other.ruleCosts[rule] * weight * missing / other.changes;
            }
            changes += missing;
        }
        if (movesTimed == 0 && other.movesTimed > 0) {
            bookMove(other.moveMillis());
        }
    }

    /** Adds a share of what another instance has learned. */
    public void add(RuleStatistics other, double share) {
        changes += share * other.changes;
        movesTimed += share * other.movesTimed;
        logMoveMillisSum += share * other.logMoveMillisSum;
        for (int rule = 0; rule < ruleCosts.length; rule++) {
            ruleCosts[rule] += share * other.ruleCosts[rule];
        }
        movePrices.add(other.movePrices, share);
    }

    public void writeTo(DataOutput out) throws IOException {
        out.writeDouble(changes);
        out.writeDouble(movesTimed);
        out.writeDouble(logMoveMillisSum);
        StateBytes.write(out, ruleCosts);
        movePrices.writeTo(out);
    }

    public void readFrom(DataInput in) throws IOException {
        changes = in.readDouble();
        movesTimed = in.readDouble();
        logMoveMillisSum = in.readDouble();
        StateBytes.read(in, ruleCosts);
        movePrices.readFrom(in);
    }
}
