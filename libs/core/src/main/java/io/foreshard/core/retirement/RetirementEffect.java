package io.foreshard.core.retirement;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Horizon;
import io.foreshard.core.store.StoreCommand;
import java.util.Map;
import java.util.Set;

/** What a driver has to do for a {@link Retirement}. Each change of etcd takes effect only while the head has the revision that the effect names. */
public sealed interface RetirementEffect {
    /** Reads head and plan. The answer is {@link RetirementSignal.Seen}. */
    record Look() implements RetirementEffect {}

    /** Replaces head and plan, and removes the marks if the head is idle. The answer is {@link RetirementSignal.Seen} with what was written. */
    record Write(RetirementHead head, RetirementPlan plan) implements RetirementEffect {}

    /**
     * Marks customers, so that no change of their home and no erasure begins, and items, so that no migration of them does. The other items of these customers
     * stay free to move, because a store that fails can keep the marks for long.
     */
    record Mark(RetirementHead head, Set<String> customers, Set<ItemId> items) implements RetirementEffect {}

    /** Reads etcd and then all stores. The answer is {@link RetirementSignal.Surveyed}. */
    record Survey(RetirementCandidates candidates) implements RetirementEffect {}

    /** Is done once no customer at all has a reservation below the head's epoch. */
    record AwaitReservations(RetirementHead head) implements RetirementEffect {}

    /** Goes to all stores. The answer is {@link RetirementSignal.Horizons}. */
    record Raise(Horizon atLeast) implements RetirementEffect {}

    /** Sends one command for each item to its store. The answer is {@link RetirementSignal.Outcomes}. */
    record Send(Map<ItemId, PartitionId> stores, StoreCommand command) implements RetirementEffect {}

    /** Removes the entries of the plan's ended keys and customers from the map. */
    record RemoveEntries(RetirementHead head, RetirementPlan plan) implements RetirementEffect {}

    /** Has each store obey the ended retirements that it has missed. */
    record CatchUp() implements RetirementEffect {}

    /** Has all stores forget the plan's ended keys and customers. */
    record Forget(RetirementPlan plan, long epoch) implements RetirementEffect {}
}
