package io.foreshard.sidecar.policy;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.Located;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.ReadPurpose;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.sidecar.routing.StoreWrites;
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
import java.util.stream.IntStream;

/**
 * Creates nothing in a partition that the placement policies forbid there. Such a write is refused as if the item were on its way to
 * another home, and {@link FirstHomes} finds that home. An item that exists is written: it is about to be migrated. Thread-safe.
 *
 * @param firstHomes finds a home for an item that was refused; does not block
 */
record RestrictedWrites(RegionPolicies policies, AllowedHomes allowed, Consumer<FirstHomes.Homeless> firstHomes)
        implements StoreWrites {

    private static final Mutation NO_CHANGE = new Mutation.Expire(new Mutation.Expiry.Keep(), false);

    /**
     * Of an item that may not be created here no write of the batch is done, nor one that follows it, so that none overtakes another. Such a write keeps its
     * place, by which a receipt names it. It loses its value, and gets the epoch 0, which no home has.
     */
    @Override
    public List<WriteOutcome> apply(PartitionStore store, BatchId batch, List<Write> writes) {
        Map<ItemId, Refusal> refused = policies.isEveryHomeAllowed() ? Map.of() : refusals(store, writes);
        if (refused.isEmpty()) {
            return store.apply(batch, writes);
        }
        List<Write> sent = writes.stream()
                .map(write -> refused.containsKey(write.item())
                        ? new Write(write.item(), 0, NO_CHANGE, false, write.follows(), false, write.joins())
                        : write)
                .toList();
        boolean sendsAny = writes.stream().anyMatch(write -> !write.follows() && !refused.containsKey(write.item()));
        List<WriteOutcome> outcomes =
                sendsAny ? store.apply(batch, sent) : Collections.nCopies(writes.size(), WriteOutcome.notTried());
        return IntStream.range(0, writes.size())
                .mapToObj(i -> Optional.ofNullable(refused.get(writes.get(i).item()))
                        .<WriteOutcome>map(WriteOutcome.Refused::new)
                        .orElse(outcomes.get(i)))
                .toList();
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
                .forEach(write -> doubtful.putIfAbsent(
                        write.item(), new Located(write.item(), write.epoch(), ReadPurpose.OUTLINE)));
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
