package io.foreshard.core.retirement;

import io.foreshard.core.ItemId;
import io.foreshard.core.recovery.RepairEvidence;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Horizon;
import java.util.List;
import java.util.Map;

/** The answer to a {@link RetirementEffect}. */
public sealed interface RetirementSignal {
    record Seen(RetirementHead head, RetirementPlan plan) implements RetirementSignal {}

    /** @param keys may leave out the other keys of their customers */
    record Surveyed(Map<ItemId, RepairEvidence> keys, List<RepairEvidence> customers) implements RetirementSignal {}

    record Horizons(List<Horizon> ofStores) implements RetirementSignal {}

    record Outcomes(Map<ItemId, CommandOutcome> byItem) implements RetirementSignal {}

    /** The answers that carry nothing. */
    enum Answered implements RetirementSignal {
        DONE,
        /** etcd has another head, a wait has lasted too long, or a store has failed in a phase that {@link Retirement#mayGiveUp}. */
        REFUSED
    }
}
