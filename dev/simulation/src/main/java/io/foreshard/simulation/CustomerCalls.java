package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.customers.CustomerRecord;
import io.foreshard.core.customers.CustomerStore;
import io.foreshard.core.customers.KeyPage;
import io.foreshard.core.customers.KeyPosition;
import io.foreshard.core.migration.CustomerEffects;
import io.foreshard.core.migration.Effect;
import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Signal;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Holding;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreException.Code;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Performs the effects that only the migration of a customer has. The shipped {@link CustomerEffects} run at the store, and may break off after any swap.
 * Mutable; belongs to one thread.
 */
final class CustomerCalls extends Actor {
    /** Seeds with any other bug migrate no customer, so that its search takes no longer. */
    static final Set<Bug> BUGS = EnumSet.range(Bug.WRITE_DURING_COPY_UNNOTED, Bug.ENTRIES_REMOVED_UNGATHERED);

    private static final long TIMEOUT_MICROS = 300_000;

    private final Attempt attempt;
    private final Migration at;
    private final ItemId all;

    CustomerCalls(Attempt attempt, Migration at) {
        super(attempt.cluster, attempt.node, TIMEOUT_MICROS);
        this.attempt = attempt;
        this.at = at;
        this.all = attempt.item;
    }

    /** Returns empty for an effect that the migration of an item has too. */
    Optional<Network.Call<Signal>> send(Effect effect, Consumer<Signal> then) {
        return Optional.ofNullable(
                        switch (effect) {
                            case Effect.Gather _
                            when world.has(Bug.ENTRIES_REMOVED_UNGATHERED) ->
                                askEtcd(
                                        "nothing",
                                        () -> Signals.ofCommand(
                                                at.ticket(), new CommandOutcome(true, OwnerRecord.NONE, 0)),
                                        then);
                            case Effect.OnKeys onKeys ->
                                atStore(onKeys.partition(), effects -> perform(effects, onKeys), then);
                            case Effect.Send send ->
                                atStore(
                                        send.partition(),
                                        effects -> Signals.ofCommand(
                                                at.ticket(), effects.commands().execute(send.command())),
                                        then);
                            case Effect.AwaitKeys _ -> askEtcd("list the keys' migrations", this::unsettledKeys, then);
                            case Effect.FindEntries find ->
                                askEtcd("list entries", () -> cameBefore(find.home()), then);
                            case Effect.RemoveEntries remove -> askEtcd("remove entries", () -> remove(remove), then);
                            default -> null;
                        })
                .map(Network.Call::acceptLate);
    }

    Holding holding(StoreServer server) {
        return CustomerEffects.on(server.id(), server.store.customers(), new HashMap<>(), at)
                .commands()
                .holding();
    }

    private Signal perform(CustomerEffects effects, Effect.OnKeys effect) {
        if (effect instanceof Effect.WriteKeys) {
            cluster.invariants.cleared(cluster.store(effect.partition()), all.customerId());
        }
        if (effect instanceof Effect.WriteKeys write && world.has(Bug.PAGE_TAKEN_OUT_OF_ORDER)) {
            installAnywhere(cluster.store(write.partition()).store.customers(), write.page());
        }
        Signal answer = effects.perform(effect, nowMillis());
        if (!(answer instanceof Signal.KeysRead(long ticket, KeyPage page, long asOf))
                || !page.to().beginsPass()
                || page.isFinal()) {
            return answer;
        }
        boolean freezes = ((Effect.ReadKeys) effect).freezes();
        if (world.readsAhead && !freezes) {
            var _ = effects.commands().read(at.record().sourceHome(), page.to());
        }
        return freezes && world.has(Bug.PASS_BEFORE_FREEZE_IS_LAST)
                ? new Signal.KeysRead(ticket, new KeyPage(page.from(), KeyPosition.END, page.keys()), asOf)
                : answer;
    }

    private void installAnywhere(CustomerStore target, KeyPage page) {
        CustomerRecord held = target.record(all.customerId());
        if (held.transfer().filter(own -> own.attempt() == at.epoch()).isPresent()) {
            var _ = target.swap(all.customerId(), held, held, new CustomerStore.Work.Install(at.epoch(), page.keys()));
        }
    }

    private Network.Call<Signal> atStore(
            PartitionId partition, Function<CustomerEffects, Signal> step, Consumer<Signal> then) {
        StoreServer server = cluster.store(partition);
        Map<String, CustomerRecord> lastSeen =
                attempt.executor.lastSeen.computeIfAbsent(partition, id -> new HashMap<>());
        Network.Service<Signal> service = answer -> server.forCustomer(
                all,
                at.phase() + " of " + all + " " + at.fence(),
                store -> {
                    try {
                        return step.apply(
                                CustomerEffects.on(partition, new Unreliable(store.customers()), lastSeen, at));
                    } catch (StoreException e) {
                        return new Signal.Failed(at.ticket(), String.valueOf(e.getMessage()));
                    }
                },
                answer);
        return call(server.node, at.phase().toString(), service, then);
    }

    private Signal unsettledKeys() {
        List<ItemId> keys = cluster.itemsOf(all.customerId()).stream()
                .filter(key -> cluster.record(key)
                        .filter(stored -> stored.record().isUnsettled())
                        .isPresent())
                .filter(key -> !world.has(Bug.CUSTOMER_AWAITS_NO_KEY))
                .toList();
        return new Signal.Listed(at.ticket(), keys);
    }

    private Signal cameBefore(Home home) {
        List<ItemId> keys = cluster.itemsOf(all.customerId()).stream()
                .filter(key -> cluster.map
                        .entry(key)
                        .filter(own -> own.partition().equals(home.partition()) && own.epoch() < home.epoch())
                        .isPresent())
                .toList();
        return new Signal.Listed(at.ticket(), keys);
    }

    private Signal remove(Effect.RemoveEntries remove) {
        boolean isDone = cluster.etcd.transact(
                List.of(new ModelEtcd.Compare(EtcdRecords.PREFIX + all.key(), remove.revision())),
                remove.keys().stream()
                        .map(ShardMapView::itemKey)
                        .map(ModelEtcd.Write::delete)
                        .toArray(ModelEtcd.Write[]::new));
        if (isDone) {
            cluster.invariants.gathered(remove.keys(), new Home(at.target(), at.epoch()));
        }
        return isDone ? new Signal.Removed(at.ticket()) : new Signal.Seen(at.ticket(), cluster.record(all));
    }

    @Override
    void onNoAnswer(Node to, String what, Code code) {
        attempt.signal(new Signal.Failed(at.ticket(), to + ": " + code));
    }

    @Override
    Optional<MigrationState> state() {
        return Optional.of(at.state());
    }

    /** Loses the answers of some swaps. */
    private final class Unreliable implements CustomerStore {
        private final CustomerStore store;

        Unreliable(CustomerStore store) {
            this.store = store;
        }

        @Override
        public CustomerRecord record(String customerId) {
            return store.record(customerId);
        }

        @Override
        public Swap swap(String customerId, CustomerRecord seen, CustomerRecord next, Work work) {
            Swap swap = store.swap(customerId, seen, next, work);
            if (dice.chance(world.profile().loss())) {
                throw new StoreException(Code.OUTCOME_UNKNOWN, "the answer to a swap is lost", null);
            }
            return swap;
        }

        @Override
        public Keys read(String customerId, KeyPosition from) {
            return store.read(customerId, from);
        }

        @Override
        public List<ItemId> listKnown(String customerId, Optional<String> afterItemId, int limit) {
            return store.listKnown(customerId, afterItemId, limit);
        }
    }
}
