package io.foreshard.operations.moves;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A move that has begun and is not cleaned up yet. Immutable.
 *
 * @param item {@code *} for the move of a whole customer
 * @param source a partition
 * @param target a partition
 * @param state a state of the migration protocol
 * @param since when it entered this state; absent for the move of a whole customer
 * @param trigger what led to it, as in {@code migration-requests}
 * @param obstacle what it waits for, or what blocks it
 * @param stuck whether it needs an operator. A move that waits for a hold, a pause or the forecast demand is not stuck
 * @param cancellable whether it is not committed yet; afterwards it can only be reversed
 * @param text what it does now, in words
 */
public record LiveMove(
        String id,
        String customer,
        String item,
        String source,
        String target,
        String state,
        @Nullable Instant since,
        String trigger,
        String reason,
        @Nullable String obstacle,
        boolean held,
        boolean stuck,
        boolean cancellable,
        String text) {}
