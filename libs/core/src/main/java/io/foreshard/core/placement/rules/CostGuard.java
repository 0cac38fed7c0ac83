package io.foreshard.core.placement.rules;

import io.foreshard.core.placement.prices.AccessCosts;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * Keeps an item's cost within a constant factor of what {@link Rule#WORK_FUNCTION} pays, whichever rule the item follows.
 *
 * <p>The guard goes up once any period has cost more than {@link #FACTOR} times that rule's cost plus {@link #SLACK_MOVES} moves. The item then follows the work
 * function until the excess is made good (Antoniadis, Coester, Eliáš, Polak and Simon 2020). Not thread-safe.
 */
final class CostGuard {

    static final double FACTOR = 2;
    static final double SLACK_MOVES = 10;

    /** What the worst stretch up to now has cost above what it may. */
    private double debt;

    private boolean up;

    /** Books what the item and the rule have paid, in mean round trips. */
    void book(double own, double other, AccessCosts prices) {
        debt = Math.max(0, debt + own - FACTOR * other);
        up = debt > (up ? 0 : SLACK_MOVES * prices.move());
    }

    boolean isUp() {
        return up;
    }

    void writeTo(DataOutput out) throws IOException {
        out.writeDouble(debt);
        out.writeBoolean(up);
    }

    void readFrom(DataInput in) throws IOException {
        debt = in.readDouble();
        up = in.readBoolean();
    }
}
