package io.foreshard.workflows.recovery;

import io.foreshard.core.recovery.Discrepancy;
import java.util.Optional;

/** Learns what a {@link RepairRun} finds and does. Only the caller's thread calls it. */
public interface RepairListener {

    /** The keys of this many more customers were compared, or their rows in a table group. */
    void compared(Optional<String> group, int customers);

    void repaired(Discrepancy discrepancy);

    /** @param obstacle why it could not be repaired; empty if that was not tried */
    void remains(Discrepancy discrepancy, Optional<String> obstacle);
}
