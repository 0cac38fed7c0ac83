package io.foreshard.controlplane.shardmap;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.ControlPlaneException.Code;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.client.PagedRange;
import io.foreshard.controlplane.client.StepRecord;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The shard map as it is now: linearizable reads, and the changes of the default rule. Thread-safe; calls block. */
public final class ShardMap {

    /** etcd takes 128 operations in a transaction by default, and a customer needs three. */
    public static final int MAX_CUSTOMERS = 32;

    /** On their way at the same time. */
    private static final int MAX_WRITES = 200;

    private final EtcdClient client;
    private final EtcdKeys keys;

    public ShardMap(EtcdClient client) {
        this.client = client;
        this.keys = client.keys();
    }

    /** The item's owner now. */
    public Located locate(ItemId item) {
        return seen(client.await(client.readAll("the shard map", lookups(keys, item))))
                .located(item);
    }

    /** The default rule, or empty before {@link #initializeRule}. */
    public Optional<DefaultRule> rule() {
        return client.find(keys.rule()).map(MapCodec::rule);
    }

    /** Creates the default rule of a new deployment, which needs no step of {@code foreshard init}, unless there is a rule. Returns the one in force. */
    public DefaultRule initializeRule(Collection<PartitionId> partitions) {
        return changeRule(0, new DefaultRule(partitions, 1), new StepRecord(client).ofNewDeployment())
                .or(this::rule)
                .orElseThrow(this::noRule);
    }

    /**
     * Gives etcd the rule that the stores hold, if it has none or an earlier one, and makes all epochs to come higher than that rule's. The rule keeps its epoch,
     * unless another process writes to etcd at the same moment, which raises it a little.
     *
     * @return the rule in force
     */
    public DefaultRule restoreRule(DefaultRule held) {
        Optional<KeyValue> present = client.find(keys.rule());
        if (present.isPresent() && MapCodec.rule(present.get()).epoch() >= held.epoch()) {
            return MapCodec.rule(present.get());
        }
        var _ = new EpochFloor(client).raise(held.epoch());
        long base = held.epoch() - (client.revision() + 1);
        client.change(
                "restore the default rule",
                List.of(Ops.unchanged(
                        keys.rule(), present.map(KeyValue::getModRevision).orElse(0L))),
                Ops.put(keys.rule(), MapCodec.encodeRule(held, base)));
        return rule().orElseThrow(this::noRule);
    }

    /**
     * Replaces the default rule if it still has the epoch of this one. Only after entries were written for what would move.
     *
     * @return the new rule, with its epoch; empty if somebody else changed it
     */
    public Optional<DefaultRule> changeRule(DefaultRule next) {
        KeyValue stored = client.find(keys.rule()).orElseThrow(this::noRule);
        return MapCodec.rule(stored).epoch() == next.epoch()
                ? changeRule(stored.getModRevision(), next, List.of())
                : Optional.empty();
    }

    /** The customer's own entry. */
    public Optional<MapEntry> customer(String customerId) {
        return client.find(keys.mapCustomer(customerId)).map(MapCodec::entry);
    }

    /** Returns the item's own entry. */
    public Optional<MapEntry> entryOf(ItemId item) {
        return client.await(entry(item));
    }

    /** Returns the removal of each of these entries that the map does not have, at the present revision. At most 128. */
    public List<ShardMapChange> removalsAmong(List<ShardMapChange> entries) {
        List<Op> reads = entries.stream()
                .map(entry -> Ops.get(
                        entry instanceof ShardMapChange.OfItem one
                                ? keys.mapItem(one.item())
                                : keys.mapCustomer(((ShardMapChange.OfCustomer) entry).customerId())))
                .toList();
        TxnResponse found = client.await(client.readAll("entries of the shard map", reads));
        long revision = found.getHeader().getRevision();
        return IntStream.range(0, entries.size())
                .filter(i -> Ops.found(found, i).isEmpty())
                .mapToObj(entries::get)
                .<ShardMapChange>map(entry -> entry instanceof ShardMapChange.OfItem one
                        ? new ShardMapChange.OfItem(one.item(), Optional.empty(), revision)
                        : new ShardMapChange.OfCustomer(
                                ((ShardMapChange.OfCustomer) entry).customerId(), Optional.empty(), revision))
                .toList();
    }

    /** The item's own entry. Does not block. */
    public CompletableFuture<Optional<MapEntry>> entry(ItemId item) {
        return client.get(keys.mapItem(item), GetOption.DEFAULT)
                .thenApply(answer -> Ops.first(answer).map(MapCodec::entry));
    }

    /** Returns the entry that a migration has written or will write, or else that which its item inherits. Does not block. */
    public CompletableFuture<Optional<MapEntry>> entryFor(MigrationRecord migration) {
        ItemId item = migration.item();
        return client.readAll("the shard map", lookups(keys, item))
                .thenApply(this::seen)
                .thenApply(seen -> seen.item()
                        .filter(own -> !migration.isOfCustomer())
                        .or(() ->
                                seen.customer().filter(inherited -> !seen.rule().isOfTables(item))));
    }

    /** An epoch that is not below any that was given so far, and not above any that is given later. */
    public long currentEpoch() {
        return client.revision() + EpochBase.read(client).value();
    }

    /** Adds entries for those items that have none. */
    public void add(Collection<ItemId> items, Home home) {
        ByteSequence entry = MapCodec.encode(home);
        List<CompletableFuture<TxnResponse>> writes = new ArrayList<>();
        for (ItemId item : items) {
            String key = keys.mapItem(item);
            writes.add(client.transact(
                    "add " + item + " to the shard map",
                    List.of(Ops.unchanged(key, 0)),
                    List.of(Ops.put(key, entry)),
                    List.of()));
            if (writes.size() == MAX_WRITES) {
                writes.forEach(client::await);
                writes.clear();
            }
        }
        writes.forEach(client::await);
    }

    /** All item entries of a customer, ordered by item; read in pages at one revision. */
    public List<ShardMapChange.OfItem> items(String customerId) {
        MapCodec codec = new MapCodec(keys);
        return client.list(keys.itemsOf(customerId)).stream()
                .map(stored -> (ShardMapChange.OfItem) codec.change(stored, false))
                .collect(Collectors.toList());
    }

    /** The homes of the customer's items that have an entry, without the rows of table groups. */
    public Map<ItemId, Home> homesOfValues(String customerId) {
        return customers(List.of(customerId)).get(0).values();
    }

    /**
     * What the map says of a customer.
     *
     * @param home where its new items are created
     * @param values as {@link #homesOfValues} returns them
     * @param isBeingMoved whether the whole customer is being moved
     */
    public record Customer(String id, Home home, Map<ItemId, Home> values, boolean isBeingMoved) {}

    /** Reads up to {@value #MAX_CUSTOMERS} customers in one round trip, unless their items take pages. */
    public List<Customer> customers(List<String> customerIds) {
        List<Op> reads = new ArrayList<>(List.of(Ops.get(keys.rule())));
        for (String id : customerIds) {
            reads.add(Ops.get(keys.mapCustomer(id)));
            reads.add(PagedRange.of(keys.itemsOf(id), 0).firstPage());
            reads.add(Ops.get(keys.customerMove(id)));
        }
        TxnResponse answer = client.await(client.readAll("the shard map of customers", reads));
        DefaultRule rule = Ops.found(answer, 0).map(MapCodec::rule).orElseThrow(this::noRule);
        List<Customer> customers = new ArrayList<>();
        int next = 1;
        for (String id : customerIds) {
            Home home = Ops.found(answer, next++)
                    .map(stored -> MapCodec.entry(stored).home())
                    .orElseGet(() -> rule.homeOf(id));
            PagedRange.Content items = client.await(
                    PagedRange.of(keys.itemsOf(id), answer.getHeader().getRevision())
                            .readOn(client, answer.getGetResponses().get(next++), new ArrayList<>()));
            customers.add(new Customer(
                    id,
                    home,
                    homesOfValues(items, rule),
                    Ops.found(answer, next++).isPresent()));
        }
        return customers;
    }

    private Map<ItemId, Home> homesOfValues(PagedRange.Content items, DefaultRule rule) {
        MapCodec codec = new MapCodec(keys);
        Map<ItemId, Home> homes = new HashMap<>();
        items.entries().stream()
                .map(stored -> (ShardMapChange.OfItem) codec.change(stored, false))
                .filter(one -> !rule.isOfTables(one.item()))
                .forEach(one -> one.entry().ifPresent(entry -> homes.put(one.item(), entry.home())));
        return homes;
    }

    /** Where the customer's new items are created. */
    public Home homeOfCustomer(String customerId) {
        return customer(customerId)
                .map(MapEntry::home)
                .orElseGet(() -> rule().orElseThrow(this::noRule).homeOf(customerId));
    }

    private Optional<DefaultRule> changeRule(long expectedRevision, DefaultRule next, List<Op> further) {
        EpochBase base = EpochBase.read(client);
        List<Op> writes = new ArrayList<>(further);
        writes.add(Ops.put(keys.rule(), MapCodec.encodeRule(next, base.value())));
        TxnResponse answer = client.change(
                "change the default rule",
                List.of(Ops.unchanged(keys.rule(), expectedRevision), base.unchanged()),
                writes.toArray(Op[]::new));
        return answer.isSucceeded()
                ? Optional.of(new DefaultRule(
                        next.partitions(), answer.getHeader().getRevision() + base.value(), next.tableGroups()))
                : Optional.empty();
    }

    public ControlPlaneException noRule() {
        return new ControlPlaneException(
                Code.BROKEN, "etcd holds no default rule at " + keys.rule() + "; run foreshard init");
    }

    /** The three entries that decide about an item, from an answer that begins with its {@link #lookups}. */
    public Seen seen(TxnResponse answer) {
        KeyValue rule = Ops.found(answer, 2).orElseThrow(this::noRule);
        return new Seen(
                Ops.found(answer, 0).map(MapCodec::entry),
                Ops.found(answer, 1).map(MapCodec::entry),
                MapCodec.rule(rule),
                rule.getModRevision(),
                answer.getHeader().getRevision());
    }

    public static List<Op> lookups(EtcdKeys keys, ItemId item) {
        return List.of(Ops.get(keys.mapItem(item)), Ops.get(keys.mapCustomer(item.customerId())), Ops.get(keys.rule()));
    }

    /** What was seen of an item's three steps, and the compares that hold a transaction to it. */
    public record Seen(
            Optional<MapEntry> item, Optional<MapEntry> customer, DefaultRule rule, long ruleRevision, long revision) {

        public Located located(ItemId id) {
            if (item.isPresent()) {
                return new Located(
                        item.get().home(), Located.Level.ITEM, item.get().modRevision(), revision);
            }
            if (customer.isPresent() && !rule.isOfTables(id)) {
                return new Located(
                        customer.get().home(),
                        Located.Level.CUSTOMER,
                        customer.get().modRevision(),
                        revision);
            }
            Home byRule = rule.homeOf(id);
            return new Located(byRule, Located.Level.RULE, ruleRevision, revision);
        }

        public List<Cmp> unchanged(EtcdKeys keys, ItemId id) {
            List<Cmp> compares = item.isEmpty() ? inheritanceUnchanged(keys, id) : new ArrayList<>();
            compares.add(Ops.unchanged(
                    keys.mapItem(id), item.map(MapEntry::modRevision).orElse(0L)));
            return compares;
        }

        /** Returns the compares for the home that the item has unless it has an entry. */
        public List<Cmp> inheritanceUnchanged(EtcdKeys keys, ItemId id) {
            List<Cmp> compares = new ArrayList<>();
            compares.add(Ops.unchanged(
                    keys.mapCustomer(id.customerId()),
                    customer.map(MapEntry::modRevision).orElse(0L)));
            if (customer.isEmpty() || rule.isOfTables(id)) {
                compares.add(Ops.unchanged(keys.rule(), ruleRevision));
            }
            return compares;
        }
    }
}
