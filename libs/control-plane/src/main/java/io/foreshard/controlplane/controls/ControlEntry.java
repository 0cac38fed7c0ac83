package io.foreshard.controlplane.controls;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * One pause, hold, drain or limit, with what other operators want to know about it. Immutable.
 *
 * @param subject the region, item, partition or limit; empty for the pause of everything
 * @param by empty if an earlier release has set it
 * @param since empty if an earlier release has set it
 * @param value only a limit has one
 */
public record ControlEntry(
        Kind kind, String subject, String reason, Optional<String> by, Optional<Instant> since, OptionalLong value) {

    /** What was set. */
    public enum Kind {
        PAUSE_ALL,
        PAUSE_REGION,
        PAUSE_ITEM,
        HOLD,
        DRAIN,
        EVACUATION,
        LIMIT
    }
}
