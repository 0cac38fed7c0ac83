package io.foreshard.sidecar.policy;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.Located;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.sidecar.routing.StoreWrites;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Creates nothing in a partition that the placement policies forbid there. Such a write is refused as if the item were on its way to
 * another home, and {@link FirstHomes} finds that home. An item that exists is written: it is about to be migrated. Thread-safe.
 *
 * @param firstHomes finds a home for an item that was refused; does not block
 */
record RestrictedWrites(RegionPolicies policies, AllowedHomes allowed, Consumer<FirstHomes.Homeless> firstHomes)
        implements StoreWrites {

    /** Of an item that may not be created here no write of the batch is done, nor one that follows it, so that none overtakes another. */
    @Override
    public List<WriteOutcome> apply(PartitionStore store, List<Write> writes) {
        Map<ItemId, Refusal> refused = policies.isEveryHomeAllowed() ? Map.of() : refusals(store, writes);
        if (refused.isEmpty()) {
            return StoreWrites.direct(store, writes);
        }
        List<@Nullable WriteOutcome> withheld = new ArrayList<>(writes.size());
        List<Write> others = new ArrayList<>();
        for (Write write : writes) {
            Refusal refusal = refused.get(write.item());
            if (write.follows() && withheld.getLast() != null) {
                withheld.add(WriteOutcome.notTried());
            } else if (refusal != null) {
                withheld.add(new WriteOutcome.Refused(refusal));
            } else {
                withheld.add(null);
                others.add(write);
            }
        }
        List<WriteOutcome> applied = others.isEmpty() ? List.of() : store.apply(others);
        Iterator<WriteOutcome> next = applied.iterator();
        List<WriteOutcome> outcomes = new ArrayList<>(writes.size());
        for (WriteOutcome outcome : withheld) {
            outcomes.add(outcome == null ? next.next() : outcome);
        }
        return outcomes;
    }

    @Override
    public Optional<String> obstacleToCreating(ItemId item, PartitionId home) {
        if (policies.isEveryHomeAllowed() || isAllowed(item, home)) {
            return Optional.empty();
        }
        return Optional.of(
                policies.areKnown()
                        ? "a placement policy forbids its home, and it has no other one yet"
                        : "this sidecar does not know the placement policies, and creates nothing until it does");
    }

    private Map<ItemId, Refusal> refusals(PartitionStore store, List<Write> writes) {
        Map<ItemId, Located> doubtful = new LinkedHashMap<>();
        writes.stream()
                .filter(write -> write.mutation().creates() && !isAllowed(write.item(), store.id()))
                .forEach(write -> doubtful.putIfAbsent(write.item(), new Located(write.item(), write.epoch())));
        if (doubtful.isEmpty()) {
            return Map.of();
        }
        Set<ItemId> perhapsFirst =
                writes.stream().filter(Write::onlyIfKnown).map(Write::item).collect(Collectors.toSet());
        Iterator<ReadOutcome> present =
                store.read(List.copyOf(doubtful.values())).iterator();
        Map<ItemId, Refusal> refusals = new HashMap<>();
        doubtful.forEach((item, located) -> {
            ReadOutcome read = present.next();
            if (read instanceof ReadOutcome.Refused refused) {
                refusals.put(item, refused.refusal());
            } else if (read instanceof ReadOutcome.Answered answered
                    && answered.value().isEmpty()) {
                // A new customer gets an allowed home like any other. If it has data after all, its write comes again.
                boolean isFirst = perhapsFirst.contains(item)
                        && !ForgettingRules.hasRecord(answered.version())
                        && policies.areKnown();
                Home home = new Home(store.id(), located.epoch());
                refusals.put(item, isFirst ? new Refusal.UnknownCustomer() : refuseNew(item, home, answered.version()));
            }
        });
        return Collections.unmodifiableMap(refusals);
    }

    private Refusal refuseNew(ItemId item, Home home, long version) {
        Optional<OperatorPolicy> policy = policies.of(item);
        if (policy.isEmpty() || !policies.areKnown()) {
            return new Refusal.NotReady();
        }
        firstHomes.accept(new FirstHomes.Homeless(item, policy.get(), home, version));
        return new Refusal.AskMap();
    }

    /** Not as long as the policies are unknown. */
    private boolean isAllowed(ItemId item, PartitionId home) {
        return policies.areKnown()
                && policies.of(item).map(policy -> allowed.allows(policy, home)).orElse(true);
    }
}
