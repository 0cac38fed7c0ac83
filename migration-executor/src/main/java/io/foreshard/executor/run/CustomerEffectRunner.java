package io.foreshard.executor.run;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.customers.CustomerRecord;
import io.foreshard.core.migration.CustomerEffects;
import io.foreshard.core.migration.Effect;
import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Signal;
import io.foreshard.core.migration.Signal.Answer;
import io.foreshard.core.migration.Verdict;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Holding;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.Callbacks;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Performs the effects that only the migration of a customer has. Each gets a thread of its own, since it may take several calls. Thread-safe; no method blocks. */
final class CustomerEffectRunner {
    private static final Logger LOG = LoggerFactory.getLogger(CustomerEffectRunner.class);

    /** Per partition. That is far more than migrate at a time. */
    private static final int MAX_REMEMBERED = 10_000;

    private final ControlPlane plane;
    private final Map<PartitionId, AsyncPartitionStore> stores;
    private final ForeignShadows shadows;
    private final InstantSource clock;
    private final Map<PartitionId, Map<String, CustomerRecord>> lastSeen = new ConcurrentHashMap<>();

    CustomerEffectRunner(
            ControlPlane plane,
            Map<PartitionId, AsyncPartitionStore> stores,
            ForeignShadows shadows,
            InstantSource clock) {
        this.plane = plane;
        this.stores = stores;
        this.shadows = shadows;
        this.clock = clock;
    }

    /** Returns empty for an effect that the migration of an item has too. */
    Optional<CompletableFuture<Answer>> perform(Effect effect, Migration at) {
        ItemId all = at.record().item();
        return switch (effect) {
            case Effect.OnKeys onKeys -> Optional.of(started(() -> atStore(onKeys, at)));
            case Effect.AwaitKeys _ -> Optional.of(started(() -> awaitKeys(at)));
            case Effect.FindEntries find ->
                Optional.of(started(() ->
                        new Signal.Listed(at.ticket(), plane.keyEntries().cameBefore(all.customerId(), find.home()))));
            case Effect.RemoveEntries remove ->
                Optional.of(started(() -> plane.keyEntries().remove(all, remove.revision(), remove.keys())
                        ? new Signal.Removed(at.ticket())
                        : new Signal.Seen(at.ticket(), plane.records().getActive(all))));
            default -> Optional.empty();
        };
    }

    CompletableFuture<CommandOutcome> execute(Effect.Send send, Migration at) {
        return started(() -> on(send.partition(), at).commands().execute(send.command()));
    }

    CompletableFuture<Holding> holding(PartitionId partition, Migration at) {
        return started(() -> on(partition, at).commands().holding());
    }

    private Answer awaitKeys(Migration at) {
        for (PartitionId partition : List.of(at.source(), at.target())) {
            if (!EffectRunner.configured(stores, partition).operationIds().areGone()) {
                return Signal.Failed.needingOperator(
                        at.ticket(), partition + " still serves release 0.6; end the upgrade with foreshard init");
            }
        }
        List<MigrationRecord> unsettled =
                plane.keyEntries().unsettled(at.record().item().customerId());
        unsettled.stream()
                .filter(key ->
                        key.verdict() == Verdict.PROBATION && key.state().compareTo(MigrationState.SHADOWING) <= 0)
                .forEach(shadow -> Callbacks.whenDone(shadows.overrule(shadow), (done, failure) -> {
                    if (failure != null) {
                        LOG.debug("a shadow has not given way to its customer yet", failure);
                    }
                }));
        return new Signal.Listed(
                at.ticket(), unsettled.stream().map(MigrationRecord::item).toList());
    }

    /** A store that is not durable takes no page before the freeze. Later ones are not refused, because the move may be committed by then. */
    private Answer atStore(Effect.OnKeys effect, Migration at) {
        boolean isCopying = effect instanceof Effect.WriteKeys && at.state().compareTo(MigrationState.FROZEN) < 0;
        return EffectRunner.configured(stores, effect.partition())
                .lackOfDurability()
                .filter(lack -> isCopying)
                .<Answer>map(lack ->
                        Signal.Failed.needingOperator(at.ticket(), "partition " + effect.partition() + " " + lack))
                .orElseGet(() -> on(effect.partition(), at).perform(effect, clock.millis()));
    }

    private CustomerEffects on(PartitionId partition, Migration at) {
        Map<String, CustomerRecord> records = lastSeen.computeIfAbsent(
                partition,
                id -> Caffeine.newBuilder()
                        .maximumSize(MAX_REMEMBERED)
                        .expireAfterWrite(Duration.ofMinutes(1))
                        .<String, CustomerRecord>build()
                        .asMap());
        return CustomerEffects.on(
                partition, EffectRunner.configured(stores, partition).customers(), records, at);
    }

    private static <T> CompletableFuture<T> started(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, Thread::startVirtualThread);
    }
}
