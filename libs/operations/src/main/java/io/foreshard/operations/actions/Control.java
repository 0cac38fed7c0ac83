package io.foreshard.operations.actions;

import io.foreshard.controlplane.controls.ControlEntry;
import io.foreshard.operations.Words;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Something that an operator has set and that is still in force. Immutable.
 *
 * @param subject the region, the item as {@code customer:item}, the partition or the limit; empty if it applies to everything
 * @param name absent unless it is a pause of everything that has one
 * @param by absent if the stored value does not show it
 * @param since absent if the stored value does not show it
 * @param text all of this as one sentence
 * @param warning absent unless it is a pause that may have been forgotten; it does not count for the health, since a pause is no failure
 */
public record Control(
        ControlEntry.Kind kind,
        String subject,
        @Nullable String name,
        @Nullable String by,
        @Nullable Instant since,
        String reason,
        String text,
        @Nullable String warning) {

    /** Returns the end of a sentence for an operator who has replaced this hold or pause. */
    public String describeReplacement() {
        return "; this replaces the " + (kind == ControlEntry.Kind.HOLD ? "hold" : "pause") + " by "
                + Objects.requireNonNullElse(by, "an operator")
                + (since == null ? "" : " of " + Words.time(since))
                + (reason.isEmpty() ? "" : " (" + reason + ")");
    }
}
