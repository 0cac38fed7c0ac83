package io.foreshard.executor.run;

import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.shardmap.MapEntry;
import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.migration.DeletionGuard;
import io.foreshard.core.migration.DeletionGuard.Evidence;
import io.foreshard.core.migration.Effect;
import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.Signal;
import io.foreshard.core.migration.Signal.Answer;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Holding;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.PartitionStore.Held;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.CutoverReservation;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Performs each effect once, and turns every failure into the signal that no answer came. Thread-safe; no method blocks. */
record EffectRunner(
        ControlPlane plane,
        Map<PartitionId, AsyncPartitionStore> stores,
        CustomerEffectRunner customers,
        MigrationThrottle throttle,
        MigrationObserver observer,
        InstantSource clock) {

    /**
     * Performs an effect. The result fails only on a defect, and its continuations must not block.
     *
     * @param at the migration that asked for the effect
     */
    CompletableFuture<Answer> perform(Effect effect, Migration at) {
        CompletableFuture<Answer> answer;
        try {
            answer = effect instanceof Effect.Delete deletion ? delete(deletion, at) : answer(effect, at);
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        return answer.exceptionally(failure -> failed(failure, at.ticket()));
    }

    /** Begins to reserve what the cutover needs. Empty if a partition is not configured, which its next command reports. */
    Optional<CutoverReservation> reserve(Migration at) {
        AsyncPartitionStore source = stores.get(at.source());
        AsyncPartitionStore target = stores.get(at.target());
        return source == null || target == null
                ? Optional.empty()
                : Optional.of(new CutoverReservation(at.record().item(), source, target));
    }

    private static Answer failed(Throwable failure, long ticket) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof ControlPlaneException || cause instanceof StoreException) {
            boolean lasting =
                    cause instanceof StoreException refusal && !refusal.code().isRetryable();
            return new Signal.Failed(ticket, String.valueOf(cause.getMessage()), lasting);
        }
        throw new CompletionException(cause);
    }

    private CompletableFuture<Answer> answer(Effect effect, Migration at) {
        MigrationRecordStore records = plane.records();
        long ticket = at.ticket();
        Optional<CompletableFuture<Answer>> onKeys = customers.perform(effect, at);
        if (onKeys.isPresent()) {
            return onKeys.get();
        }
        if (effect instanceof Effect.Send send) {
            return execute(send, at).thenApply(outcome -> answer(send.command().kind(), outcome, ticket));
        }
        if (effect instanceof Effect.SendBoth both) {
            return execute(both.first(), at)
                    .thenCombine(
                            execute(both.second(), at),
                            (first, second) -> answer(first.done() && !second.done() ? second : first, ticket));
        }
        if (effect instanceof Effect.Inspect inspect) {
            return inspect(inspect, ticket);
        }
        if (effect instanceof Effect.CreateRecord create) {
            return records.create(
                            create.record(),
                            plane.claims(),
                            replaced -> observer.onReplaced(
                                    replaced, create.record().migrationId()))
                    .thenApply(creation -> answer(creation, ticket));
        }
        if (effect instanceof Effect.PersistRecord persist) {
            return records.replace(persist.record(), at.epoch(), persist.revision())
                    .thenApply(update -> answer(update, ticket));
        }
        if (effect instanceof Effect.Commit commit) {
            return commit(commit, ticket);
        }
        if (effect instanceof Effect.CutOver both) {
            return cutOver(both, at);
        }
        if (effect instanceof Effect.RemoveRecord remove) {
            return records.end(remove.item(), remove.revision(), plane.claims())
                    .thenApply(removal -> removal instanceof MigrationRecordStore.Removal.Conflict conflict
                            ? new Signal.Seen(ticket, conflict.current())
                            : new Signal.Removed(ticket));
        }
        return records.readActive(((Effect.ReadRecord) effect).item())
                .thenApply(found -> new Signal.Seen(ticket, found));
    }

    private CompletableFuture<Answer> delete(Effect.Delete deletion, Migration at) {
        Effect.Send send = deletion.send();
        return holding(send.partition(), at)
                .thenCompose(copy -> evidence(deletion, at, copy, deletion.home(), deletion.ownedSince()))
                .thenCompose(evidence -> DeletionGuard.objection(deletion, evidence, throttle.isPaused(at), at.ticket())
                        .map(CompletableFuture::<Answer>completedFuture)
                        .orElseGet(() -> deleteConfirmed(deletion, evidence.copy(), at)));
    }

    private CompletableFuture<Answer> deleteConfirmed(Effect.Delete deletion, Holding copy, Migration at) {
        Supplier<CompletableFuture<Answer>> command = () -> answer(deletion.send(), at);
        return DeletionGuard.inheritedCleanUp(deletion, copy)
                .map(first -> execute(first, at).thenCompose(outcome -> command.get()))
                .orElseGet(command);
    }

    /** Asks a home. The standbys come first: if the home fails over between the two questions, the second one is then answered by the new primary. */
    private CompletableFuture<Evidence> evidence(
            Effect.Delete deletion, Migration at, Holding copy, Home home, Instant ownedSince) {
        return store(home.partition())
                .standbys()
                .behind(ownedSince)
                .thenCompose(behind ->
                        holding(home.partition(), at).thenApply(atHome -> new Evidence(copy, home, atHome, behind)))
                .thenCompose(evidence -> DeletionGuard.lacksHome(deletion, evidence)
                        ? evidenceOfLaterHome(deletion, at, evidence)
                        : CompletableFuture.completedFuture(evidence));
    }

    /** Returns the earlier evidence unless the shard map names a later home than the one that was asked. */
    private CompletableFuture<Evidence> evidenceOfLaterHome(Effect.Delete deletion, Migration at, Evidence earlier) {
        return plane.map()
                .entryFor(at.record())
                .thenCompose(entry -> entry.map(MapEntry::home)
                        .filter(present -> present.epoch() > earlier.home().epoch()
                                && !present.partition().equals(OwnerRules.CLOSED))
                        .map(present -> evidence(deletion, at, earlier.copy(), present, clock.instant()))
                        .orElseGet(() -> CompletableFuture.completedFuture(earlier)));
    }

    private CompletableFuture<Holding> holding(PartitionId partition, Migration at) {
        return at.record().isOfCustomer()
                ? customers.holding(partition, at)
                : store(partition).holdingAsync(at.record().item());
    }

    private CompletableFuture<CommandOutcome> execute(Effect.Send effect, Migration at) {
        if (at.record().isOfCustomer()) {
            return customers.execute(effect, at);
        }
        long begin = System.nanoTime();
        CompletableFuture<CommandOutcome> answer =
                store(effect.partition()).executeAsync(effect.item(), effect.command());
        return switch (effect.command().kind()) {
            // These carry no value, so their duration measures the store's load.
            case ACTIVATE, RELEASE, THAW ->
                answer.thenApply(outcome -> {
                    throttle.answered(effect.partition(), System.nanoTime() - begin);
                    return outcome;
                });
            case FREEZE, PREPARE, INSTALL_SHADOW, DELETE_RELEASED, DROP -> answer;
        };
    }

    private AsyncPartitionStore store(PartitionId id) {
        return configured(stores, id);
    }

    static AsyncPartitionStore configured(Map<PartitionId, AsyncPartitionStore> stores, PartitionId id) {
        AsyncPartitionStore store = stores.get(id);
        if (store == null) {
            throw new StoreException(
                    StoreException.Code.BROKEN, "partition " + id + " is not in the configuration; add it", null);
        }
        return store;
    }

    /**
     * Returns the signal for a store's answer. The protocol takes a refused clean-up as a sign that another executor has the migration. A refusal that names
     * another cause means no such thing: it is a failure, and the command is repeated.
     */
    static Answer answer(StoreCommand.Kind command, CommandOutcome outcome, long ticket) {
        boolean cleansUp = command.closes() || command == StoreCommand.Kind.DELETE_RELEASED;
        return cleansUp && !outcome.done() && outcome.why().isPresent()
                ? Signal.Failed.needingOperator(ticket, outcome.why().get())
                : answer(outcome, ticket);
    }

    private static Answer answer(CommandOutcome outcome, long ticket) {
        return outcome.done() ? new Signal.Executed(ticket, outcome) : new Signal.Rejected(ticket, outcome);
    }

    private CompletableFuture<Answer> inspect(Effect.Inspect effect, long ticket) {
        long asOfMillis = clock.millis();
        CompletableFuture<Held> source = store(effect.source())
                .operationIds()
                .requireNone(effect.item(), store(effect.source()).inspectAsync(effect.item()));
        if (effect.pins()) {
            return source.thenCombine(
                    store(effect.source()).pinAsync(effect.item()),
                    (held, isKnown) -> new Signal.Read(ticket, held.ifPinned(isKnown), Optional.empty(), asOfMillis));
        }
        return source.thenCombine(
                store(effect.target().orElseThrow()).inspectAsync(effect.item()),
                (held, copy) -> new Signal.Read(ticket, held, Optional.of(copy), asOfMillis));
    }

    private static Answer answer(MigrationRecordStore.Creation creation, long ticket) {
        if (creation instanceof MigrationRecordStore.Creation.Created created) {
            return new Signal.Persisted(ticket, created.stored());
        }
        if (creation instanceof MigrationRecordStore.Creation.InProgress inProgress) {
            return new Signal.Seen(ticket, Optional.of(inProgress.existing()));
        }
        return declined(ticket, ((MigrationRecordStore.Creation.MapMoved) creation).home());
    }

    private static Answer answer(MigrationRecordStore.Update update, long ticket) {
        return update instanceof MigrationRecordStore.Update.Updated updated
                ? new Signal.Persisted(ticket, updated.stored())
                : new Signal.Seen(ticket, ((MigrationRecordStore.Update.Conflict) update).current());
    }

    private CompletableFuture<Answer> commit(Effect.Commit effect, long ticket) {
        return plane.records()
                .commit(effect.record(), effect.revision(), effect.newHome())
                .thenApply(commit -> answer(commit, ticket));
    }

    private static Answer answer(MigrationRecordStore.Commit commit, long ticket) {
        if (commit instanceof MigrationRecordStore.Commit.Committed committed) {
            return new Signal.Persisted(ticket, committed.stored());
        }
        if (commit instanceof MigrationRecordStore.Commit.Conflict conflict) {
            return new Signal.Seen(ticket, conflict.current());
        }
        if (commit instanceof MigrationRecordStore.Commit.OutcomeUnknown unknown) {
            return new Signal.Failed(ticket, String.valueOf(unknown.cause().getMessage()));
        }
        return declined(ticket, ((MigrationRecordStore.Commit.MapMoved) commit).home());
    }

    private static Answer declined(long ticket, Home home) {
        return new Signal.Declined(ticket, "the map names " + home.partition() + " at epoch " + home.epoch());
    }

    /** Commits while the final copy travels. A target that does not answer cannot stop the commit, and gets the copy again afterwards. */
    private CompletableFuture<Answer> cutOver(Effect.CutOver both, Migration at) {
        CompletableFuture<Answer> prepared = answer(both.prepare(), at)
                .exceptionally(failure -> new Signal.Failed(at.ticket(), String.valueOf(failure.getMessage())));
        return commit(both.commit(), at.ticket())
                .thenCombine(
                        prepared,
                        (committed, target) ->
                                committed instanceof Signal.Persisted persisted ? persisted.with(target) : committed);
    }

    /** Returns how many round trips to other regions an effect takes from the executor's region. */
    static long roundTrips(Effect effect, RunSettings settings) {
        if (effect instanceof Effect.Send send) {
            return distant(send.partition(), settings);
        }
        if (effect instanceof Effect.OnKeys onKeys) {
            return distant(onKeys.partition(), settings);
        }
        if (effect instanceof Effect.Delete deletion) {
            return 2
                    * (roundTrips(deletion.send(), settings)
                            + distant(deletion.home().partition(), settings));
        }
        if (effect instanceof Effect.SendBoth both) {
            return roundTrips(both.first(), settings) + roundTrips(both.second(), settings);
        }
        if (effect instanceof Effect.CutOver both) {
            return roundTrips(both.commit(), settings) + roundTrips(both.prepare(), settings);
        }
        if (effect instanceof Effect.Inspect inspect) {
            return distant(inspect.source(), settings)
                    + inspect.target().map(id -> distant(id, settings)).orElse(0L);
        }
        return settings.controlPlaneDistant() ? 1 : 0;
    }

    private static long distant(PartitionId partition, RunSettings settings) {
        Optional<Region> region = settings.topology().regionOf(partition);
        return region.equals(Optional.of(settings.region())) ? 0 : 1;
    }
}
