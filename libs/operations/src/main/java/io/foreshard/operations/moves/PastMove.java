package io.foreshard.operations.moves;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A move whose outcome is known. Immutable.
 *
 * @param time when the new home took over, or when the move failed
 * @param item {@code *} for the move of a whole customer
 * @param source a partition
 * @param target a partition
 * @param trigger what led to it, as in {@code migration-requests}
 * @param reason why it was requested; empty if its events have none
 * @param failure why it was aborted or refused
 * @param pauseMillis how long writes waited
 * @param probation how its probation has ended; absent if it had none
 * @param text all of this but time and item as one sentence
 */
public record PastMove(
        String id,
        Instant time,
        String customer,
        String item,
        String source,
        String target,
        String sourceRegion,
        String targetRegion,
        Outcome outcome,
        String trigger,
        String reason,
        @Nullable String failure,
        long bytes,
        double pauseMillis,
        @Nullable Probation probation,
        String text) {

    /** How a probation has ended. */
    public enum Probation {
        /** The item has moved. */
        CONFIRMED,
        /** The shadow was not needed, which is no failure. */
        DROPPED,
        /** A failure, an operator or a policy has aborted the migration. */
        INTERRUPTED
    }

    /** How a move has ended. */
    public enum Outcome {
        MOVED,
        /** It had begun, and the item stayed where it was. */
        ABORTED,
        /** No executor began it. */
        REFUSED
    }
}
