package io.foreshard.simulation;

import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue.StringValue;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.Refusal;
import io.foreshard.simulation.SmallCluster.Next;
import io.foreshard.simulation.SmallState.Clients;
import io.foreshard.simulation.SmallState.Store;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * The clients of the smallest cluster, which may carry any epoch that was ever committed, and what they must be able to rely on.
 * Stateless.
 */
record SmallClients(StoreRules rules) {

    private static final int EPOCHS = 62;

    void act(SmallState state, List<Next> all) {
        for (PartitionId store : SmallState.PARTITIONS) {
            Store at = state.store(store);
            for (int operation = 1; operation <= (state.clients().wanted() | at.admitted()); operation <<= 1) {
                if ((state.clients().wanted() & operation) != 0 && mayWrite(state, store)) {
                    all.add(new Next(operation + " is admitted at " + store, admitted(state, store, operation)));
                }
                if ((at.admitted() & operation) != 0) {
                    land(state, store, operation, all);
                }
            }
            learn(state, store, all);
            restart(state, store, all);
        }
    }

    private boolean mayWrite(SmallState state, PartitionId store) {
        OwnerRecord effective = state.effective(store);
        return known(state)
                .anyMatch(epoch -> rules.refusalOfWrite(store, effective, epoch).isEmpty());
    }

    private boolean mayRead(SmallState state, PartitionId store) {
        OwnerRecord effective = state.effective(store);
        return known(state)
                .anyMatch(epoch -> rules.refusalOfRead(store, effective, epoch).isEmpty());
    }

    private static LongStream known(SmallState state) {
        return LongStream.range(1, EPOCHS).filter(state.clients()::knows);
    }

    private SmallState admitted(SmallState state, PartitionId store, int operation) {
        Store at = state.store(store);
        Store after = new Store(OwnerRules.afterWrite(at.own()), at.copy(), at.admitted() | operation);
        Clients old = state.clients();
        return state.withStore(store, after).with(old.asking(old.wanted() & ~operation));
    }

    /** It is applied, or lost before that. A lost answer changes nothing here, since no write is sent again that was applied. */
    private void land(SmallState state, PartitionId store, int operation, List<Next> all) {
        Store at = state.store(store);
        SmallState landed = state.withStore(store, new Store(at.own(), at.copy(), at.admitted() & ~operation));
        all.add(new Next(operation + " is lost at " + store, landed));
        all.add(new Next(operation + " is applied at " + store, applied(landed, store)));
    }

    SmallState applied(SmallState state, PartitionId store) {
        Store at = state.store(store);
        Clients old = state.clients();
        long version = at.version() + 1;
        if (version != old.version() + 1) {
            throw new Violation("every write follows the one before", "version " + version + " after " + old.version());
        }
        StringValue value = new StringValue(Bytes.utf8(Long.toString(version)));
        ItemSnapshot copy = new ItemSnapshot(Optional.of(value), version, OptionalLong.empty());
        return state.withStore(store, new Store(at.own(), Optional.of(copy), at.admitted()))
                .with(old.afterWrite(version));
    }

    /** A store that answers with an epoch teaches it. */
    private void learn(SmallState state, PartitionId store, List<Next> all) {
        known(state).forEach(epoch -> {
            if (rules.refusalOfWrite(store, state.effective(store), epoch).orElse(null) instanceof Refusal.Stale stale
                    && !state.clients().knows(stale.home().epoch())) {
                Clients taught = state.clients().knowing(stale.home().epoch());
                all.add(new Next(store + " names " + stale.home(), state.with(taught)));
            }
        });
    }

    /** Everything durable is kept; only where something is not is a restart worth a step of its own. */
    private void restart(SmallState state, PartitionId store, List<Next> all) {
        Store at = state.store(store);
        OwnerRecord after = rules.afterRestart(at.own());
        if (!after.equals(at.own())) {
            all.add(new Next(store + " starts again", state.withStore(store, new Store(after, at.copy(), 0))));
        }
    }

    void check(SmallState state) {
        Clients clients = state.clients();
        int writable = 0;
        boolean kept = false;
        for (PartitionId store : SmallState.PARTITIONS) {
            boolean complete = state.store(store).version() == clients.version();
            if (mayWrite(state, store)) {
                writable++;
            }
            if (mayRead(state, store) && !complete) {
                throw new Violation("a store that may answer strict reads holds every write", store + " in " + state);
            }
            kept |= complete && Invariants.mustKeep(state.etcd().home(), store, state.effective(store));
        }
        if (!kept) {
            throw new Violation(
                    "no write is lost: the map's home holds the latest version, or the store that is frozen for it",
                    state.toString());
        }
        if (writable > 1) {
            throw new Violation("at most one store can accept a write", state.toString());
        }
        if ((clients.known() & clients.decidedAgainst()) != 0) {
            throw new Violation("commit and abort exclude each other", state.toString());
        }
    }
}
