package io.foreshard.operations.ledger;

import io.foreshard.schemas.LedgerEntry;
import java.time.Instant;
import java.util.Objects;

/**
 * The latest advice for an item that has not moved since. Immutable.
 *
 * @param time the event time of the advice
 * @param home the region in which the planner takes the item to be
 * @param wanted the region to which the planner would move it
 */
public record AdvisedMove(
        Instant time,
        String customer,
        String item,
        String home,
        String wanted,
        double predictedMillis,
        Basis basis,
        String reason) {

    /** Says whether the item really is at the home from which the saving was computed. */
    public enum Basis {
        STORED,
        /** No store of that region has the item. The shard map only says where it would be created. */
        ASSUMED,
        /** The stores could not be asked, or not in time. */
        UNCHECKED
    }

    static AdvisedMove of(LedgerEntry advice) {
        return new AdvisedMove(
                Instant.ofEpochMilli(advice.getEnd()),
                advice.getCustomerId(),
                advice.getItemId(),
                Objects.requireNonNullElse(advice.getPreviousRegion(), ""),
                advice.getRegion(),
                advice.getPredictedMillis(),
                Basis.UNCHECKED,
                advice.getReason());
    }

    AdvisedMove withBasis(Basis found) {
        return new AdvisedMove(time, customer, item, home, wanted, predictedMillis, found, reason);
    }
}
