package io.foreshard.core.placement;

import io.foreshard.core.Region;
import io.foreshard.core.placement.PlacementExplanation.Cause;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Why a customer does not move as a whole, in words for an operator. Immutable.
 *
 * @param wanted the region that asks for the customer or that it moves to; null if there is none
 * @param reason the cause in words, as a clause
 * @param outlook a sentence on what would change it
 * @param until the event time at which the cause ends by itself; null if it does not
 */
public record CustomerExplanation(
        Cause cause,
        @Nullable Region wanted,
        String reason,
        String outlook,
        @Nullable Instant until) {

    /** Takes the outlook that the cause has for an item too. */
    public static CustomerExplanation of(Cause cause, @Nullable Region wanted, String reason) {
        return new CustomerExplanation(cause, wanted, reason, cause.outlook(), null);
    }
}
