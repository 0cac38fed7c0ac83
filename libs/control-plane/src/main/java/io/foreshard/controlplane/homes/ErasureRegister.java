package io.foreshard.controlplane.homes;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.Op;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.migrations.ParkedRecords;
import io.foreshard.controlplane.shardmap.EpochBase;
import io.foreshard.controlplane.shardmap.MapCodec;
import io.foreshard.controlplane.shardmap.MapEntry;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.controlplane.shardmap.ShardMapChange;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.store.OwnerRules;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the erasure of a customer does in etcd. While it runs, the map names a partition that does not exist. No migration and no handover of the customer can
 * then begin or commit, because the executors and sidecars of all releases compare the map when they do that.
 *
 * <p>Every change compares the erasure's key, which a later erasure of the same customer replaces, so a process that is late changes nothing. Thread-safe; calls
 * block.
 */
public final class ErasureRegister {

    /** The home of a customer who is being erased, in the map and in the stores. */
    public static final PartitionId CLOSED = OwnerRules.CLOSED;

    /** By default etcd takes 128 operations in a transaction. */
    private static final int KEYS_PER_TRANSACTION = 100;

    private static final int MIGRATIONS_PER_TRANSACTION = 20;

    private final EtcdClient client;
    private final EtcdKeys keys;
    private final ShardMap map;

    /**
     * What an erasure closes, and where each part is at home afterwards. Immutable.
     *
     * @param items the home of the customer's items; empty if the customer has never had any
     * @param groups the home in each table group that knows the customer
     */
    public record Scope(String customerId, Optional<PartitionId> items, Map<String, PartitionId> groups) {

        public Scope {
            groups = Map.copyOf(groups);
        }
    }

    /**
     * An erasure that has closed the map. Immutable.
     *
     * @param epoch above the epochs of all earlier homes and migrations of the customer
     * @param revision at which the erasure's key and its entries in the map were written
     * @param removedEntries the number of item entries that it has taken out of the map
     */
    public record Closure(Scope scope, long epoch, long revision, int removedEntries) {

        public Home closed() {
            return new Home(CLOSED, epoch);
        }

        /** No migration can have this epoch: the next one begins after the erasure's last change of etcd. */
        public Home reopened(PartitionId partition) {
            return new Home(partition, epoch + 1);
        }
    }

    public ErasureRegister(EtcdClient client) {
        this.client = client;
        this.keys = client.keys();
        this.map = new ShardMap(client);
    }

    /** The customers whose erasure has begun and not ended, each with the clock time at which its latest run began. */
    public Map<String, Instant> unfinished() {
        Map<String, Instant> since = new TreeMap<>();
        for (KeyValue stored : client.list(keys.erasures())) {
            since.put(
                    EtcdKeys.text(stored.getKey()).substring(keys.erasures().length()),
                    Json.read(stored, node -> Json.instant(node, "since")));
        }
        return since;
    }

    /** The customers whose items an erasure has closed. A handover that was reserved for one of them has reached no store, and the erasure removes it. */
    public Set<String> closedCustomers() {
        return unfinished().keySet().stream()
                .filter(customerId -> map.homeOfCustomer(customerId).partition().equals(CLOSED))
                .collect(Collectors.toSet());
    }

    /**
     * Returns the epoch of the customer's latest complete erasure, or 0.
     *
     * @param group is empty for the customer's keys
     */
    public long erasedAt(String customerId, Optional<String> group) {
        return client.find(keys.erased(customerId, group))
                .map(mark -> Json.number(mark, "epoch"))
                .orElse(0L);
    }

    /** Whether a process is changing the home of the customer's future items. */
    public boolean isBeingAssigned(String customerId) {
        return client.find(keys.assignment(customerId)).isPresent();
    }

    /**
     * Closes the map for the customer, and takes the entries of its items out. An item with an entry can still begin to move until that is gone, so the
     * erasure gets its epoch from a second transaction.
     *
     * @param isValue whether an item is not the rows of a table group
     */
    public Closure close(Scope scope, Predicate<ItemId> isValue, Instant now) {
        String customerId = scope.customerId();
        Op intent = Ops.put(keys.erasure(customerId), Json.of("since", now.toEpochMilli()));
        List<Op> first = closedEntries(scope);
        first.addAll(List.of(intent, Ops.delete(keys.customerMove(customerId))));
        scope.items().ifPresent(home -> first.add(Ops.delete(keys.assignment(customerId))));
        long begun = change(customerId, List.of(Ops.unchanged(keys.retirementMark(customerId), 0)), first);

        List<String> entries = scope.items().isEmpty()
                ? List.of()
                : map.items(customerId).stream()
                        .map(ShardMapChange.OfItem::item)
                        .filter(isValue)
                        .map(keys::mapItem)
                        .toList();
        delete(scope, begun, entries);

        // The entries are written again, now at an epoch that no store is beyond: a sidecar that finds a store ahead of
        // the map would restore the entry.
        EpochBase base = EpochBase.read(client);
        List<Cmp> compares = unchanged(scope, begun);
        compares.add(base.unchanged());
        List<Op> second = closedEntries(scope);
        second.add(intent);
        long revision = change(customerId, compares, second);
        return new Closure(scope, revision + base.value(), revision, entries.size());
    }

    /** Removes the records of these migrations. The stores must have been fenced against them. */
    public void removeMigrations(Closure closure, Collection<MigrationRecord> migrations) {
        // An executor may park or resume a record meanwhile, so both of its places are cleared in one transaction.
        for (List<MigrationRecord> page : Iterables.partition(migrations, MIGRATIONS_PER_TRANSACTION)) {
            List<Op> changes = new ArrayList<>(List.of(ParkedRecords.noteChange(keys)));
            for (MigrationRecord record : page) {
                ItemId item = record.item();
                Stream.of(
                                keys.record(item),
                                keys.lock(item),
                                keys.obstacle(item),
                                keys.parkedRecord(item),
                                keys.oldCopy(record))
                        .forEach(key -> changes.add(Ops.delete(key)));
            }
            var _ = change(closure.scope().customerId(), unchanged(closure.scope(), closure.revision()), changes);
        }
    }

    /** Removes the pauses, holds and cancellations of the customer's items, and returns how many there were. */
    public int removeControls(Closure closure) {
        List<String> all = new ControlKeys(client).keysOf(closure.scope().customerId());
        delete(closure.scope(), closure.revision(), all);
        return all.size();
    }

    /** Enters the new homes in the map, and ends the erasure. It fails if one of them is being evacuated, which may have been found empty already. */
    public void finish(Closure closure) {
        Scope scope = closure.scope();
        List<Cmp> compares = unchanged(scope, closure.revision());
        List<Op> changes = new ArrayList<>(List.of(Ops.delete(keys.erasure(scope.customerId()))));
        entries(scope).forEach((key, home) -> {
            compares.add(Ops.unchanged(keys.evacuate(home), 0));
            changes.add(Ops.put(key, MapCodec.encode(closure.reopened(home))));
        });
        ByteSequence mark = Json.of("epoch", closure.epoch());
        scope.items().ifPresent(home -> changes.add(Ops.put(keys.erased(scope.customerId(), Optional.empty()), mark)));
        scope.groups()
                .keySet()
                .forEach(group -> changes.add(Ops.put(keys.erased(scope.customerId(), Optional.of(group)), mark)));
        // A handover that was reserved meanwhile starts from the closed home, and has reached no store.
        scope.items().ifPresent(home -> changes.add(Ops.delete(keys.assignment(scope.customerId()))));
        var _ = change(scope.customerId(), compares, changes);
    }

    /** The keys of the map that the erasure writes, with their homes afterwards. */
    private Map<String, PartitionId> entries(Scope scope) {
        Map<String, PartitionId> homes = new TreeMap<>();
        scope.items().ifPresent(home -> homes.put(keys.mapCustomer(scope.customerId()), home));
        scope.groups().forEach((group, home) -> homes.put(keys.mapItem(new ItemId(scope.customerId(), group)), home));
        return homes;
    }

    /** Each entry keeps the home as its previous one, where a run after a crash finds it. */
    private List<Op> closedEntries(Scope scope) {
        Home closed = new Home(CLOSED, map.currentEpoch());
        List<Op> changes = new ArrayList<>();
        entries(scope).forEach((key, home) -> {
            ByteSequence entry = MapCodec.encode(new MapEntry(closed, Optional.of(home), Optional.empty(), 0));
            changes.add(Ops.put(key, entry));
        });
        return changes;
    }

    private List<Cmp> unchanged(Scope scope, long revision) {
        List<Cmp> compares = new ArrayList<>(List.of(Ops.unchanged(keys.erasure(scope.customerId()), revision)));
        entries(scope).keySet().forEach(key -> compares.add(Ops.unchanged(key, revision)));
        return compares;
    }

    private void delete(Scope scope, long revision, List<String> all) {
        for (List<String> page : Lists.partition(all, KEYS_PER_TRANSACTION)) {
            long _ = change(
                    scope.customerId(),
                    unchanged(scope, revision),
                    page.stream().map(Ops::delete).toList());
        }
    }

    /** Returns the revision of the change. */
    private long change(String customerId, List<Cmp> compares, List<Op> changes) {
        TxnResponse answer = client.change("erase customer " + customerId, compares, changes.toArray(Op[]::new));
        if (!answer.isSucceeded()) {
            throw new ControlPlaneException(
                    ControlPlaneException.Code.OVERLOADED,
                    "another erasure of this customer, a retirement of its ended keys, or an evacuation of its home has begun meanwhile");
        }
        return answer.getHeader().getRevision();
    }
}
