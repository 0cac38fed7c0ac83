package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.DeletionGuard;
import io.foreshard.core.migration.DeletionGuard.Evidence;
import io.foreshard.core.migration.Effect;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Signal;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.CommandRules;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.Holding;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.PartitionStore.Held;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.simulation.SmallState.Etcd;
import io.foreshard.simulation.SmallState.Store;
import java.util.List;
import java.util.Optional;

/** What an effect does to a small state, in one atomic step, and what it answers. Stateless. */
record SmallEffects(StoreRules rules) {

    /** What the state is afterwards, and what the migration is answered. */
    record Done(SmallState state, Signal answer) {}

    /** Whether a freeze would have to wait for writes in flight. */
    boolean waits(SmallState state, Effect effect) {
        return effect instanceof Effect.Send send
                && send.command().kind() == StoreCommand.Kind.FREEZE
                && rules.drains()
                && state.store(send.partition()).admitted() != 0;
    }

    /** A compare-and-swap whose compare fails answers as a read of the record does. */
    Done perform(SmallState state, Effect effect, long epoch, long ticket) {
        Etcd etcd = state.etcd();
        long revision = etcd.record().map(StoredRecord::revision).orElse(0L);
        return switch (effect) {
            case Effect.CreateRecord create when revision == 0 -> create(state, create.record(), ticket);
            case Effect.PersistRecord persist
            when persist.revision() == revision -> write(state, etcd.home(), persist.record(), epoch, ticket);
            case Effect.Commit commit
            when commit.revision() == revision -> commit(state, commit.record(), commit.newHome(), ticket);
            case Effect.RemoveRecord remove
            when remove.revision() == revision -> {
                Etcd after = new Etcd(etcd.home(), Optional.empty(), etcd.changes(), etcd.attempts());
                yield new Done(state.with(after), new Signal.Removed(ticket));
            }
            case Effect.Inspect inspect -> inspect(state, inspect, ticket);
            case Effect.Delete deletion -> delete(state, deletion, epoch, ticket);
            case Effect.Send send -> command(state, send.partition(), send.command(), ticket);
            default -> new Done(state, new Signal.Seen(ticket, etcd.record()));
        };
    }

    private static Done create(SmallState state, MigrationRecord record, long ticket) {
        int attempt = state.etcd().attempts() + 1;
        return state.etcd().home().equals(record.sourceHome())
                ? write(state, record.sourceHome(), record, 1L + attempt, ticket)
                : new Done(state, new Signal.Declined(ticket, ""));
    }

    private static Done commit(SmallState state, MigrationRecord record, Home home, long ticket) {
        return state.etcd().home().equals(record.sourceHome())
                ? write(state.with(state.clients().knowing(home.epoch())), home, record, home.epoch(), ticket)
                : new Done(state, new Signal.Declined(ticket, ""));
    }

    private static Done write(SmallState state, Home home, MigrationRecord record, long epoch, long ticket) {
        Etcd etcd = state.etcd();
        StoredRecord stored = new StoredRecord(record, epoch, etcd.changes() + 1);
        int attempts = etcd.attempts() + (etcd.record().isEmpty() ? 1 : 0);
        SmallState after = state.with(new Etcd(home, Optional.of(stored), stored.revision(), attempts));
        boolean aborts = record.state() == MigrationState.ABORTING;
        return new Done(
                aborts ? after.with(after.clients().afterAbort(epoch)) : after, new Signal.Persisted(ticket, stored));
    }

    private Done delete(SmallState state, Effect.Delete deletion, long epoch, long ticket) {
        Home home = deletion.home();
        Holding copy = holding(state, deletion.send().partition());
        Evidence evidence = new Evidence(copy, home, holding(state, home.partition()), List.of());
        Home present = state.etcd().home();
        if (DeletionGuard.lacksHome(deletion, evidence) && present.epoch() > home.epoch()) {
            evidence = new Evidence(copy, present, holding(state, present.partition()), List.of());
        }
        return DeletionGuard.objection(deletion, evidence, false, ticket)
                .map(objection -> new Done(state, objection))
                .orElseGet(() -> perform(state, deletion.send(), epoch, ticket));
    }

    private Holding holding(SmallState state, PartitionId id) {
        return Holding.of(held(state, id));
    }

    private Done inspect(SmallState state, Effect.Inspect inspect, long ticket) {
        Held source = held(state, inspect.source());
        Optional<Held> target = inspect.target().map(id -> held(state, id));
        return new Done(state, new Signal.Read(ticket, source, target, SmallCluster.NOW.toEpochMilli()));
    }

    private Held held(SmallState state, PartitionId id) {
        Store store = state.store(id);
        Optional<ItemSnapshot> copy = store.copy();
        return new Held(store.own(), state.effective(id), copy, 0);
    }

    private Done command(SmallState state, PartitionId id, StoreCommand command, long ticket) {
        Store store = state.store(id);
        CommandRules.Decision decision = rules.decide(store.own(), state.effective(id), store.version(), command);
        Fence before = store.own().fence();
        if (decision.done() && command.fence().compareTo(before) < 0) {
            throw new Violation("a lower pair changes nothing", command + " after " + before);
        }
        Optional<ItemSnapshot> copy = switch (decision.copy()) {
            case KEEP -> store.copy();
            case DELETE -> Optional.empty();
            case TAKE -> command.carried();
        };
        Store after = new Store(decision.record(), copy, store.admitted());
        Optional<ItemSnapshot> finalCopy = decision.done() && command instanceof StoreCommand.Freeze freeze
                ? copy.filter(held -> held.version() != freeze.knownVersion())
                : Optional.empty();
        CommandOutcome outcome = new CommandOutcome(decision.done(), decision.record(), after.version(), finalCopy);
        return new Done(state.withStore(id, after), Signals.ofCommand(ticket, outcome));
    }
}
