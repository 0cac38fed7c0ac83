package io.foreshard.operations.actions;

import io.foreshard.controlplane.controls.ControlEntry;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Something that an operator has set and that is still in force. Immutable.
 *
 * @param subject the region, the item as {@code customer:item}, the partition or the limit; empty if it applies to everything
 * @param by absent if an earlier release has set it
 * @param since absent if an earlier release has set it
 * @param text all of this as one sentence
 */
public record Control(
        ControlEntry.Kind kind,
        String subject,
        @Nullable String by,
        @Nullable Instant since,
        String reason,
        String text) {}
