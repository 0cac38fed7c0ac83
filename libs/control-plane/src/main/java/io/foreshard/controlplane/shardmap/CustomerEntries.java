package io.foreshard.controlplane.shardmap;

import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.op.Op;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.client.PagedRange;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** What the map holds of one customer. It changes in place, because a customer's move brings one change for each of its keys. Thread-safe. */
final class CustomerEntries {

    private final long loadedAt;
    private Optional<MapEntry> own = Optional.empty();

    private long usedAtNanos = System.nanoTime();

    /** By item id. */
    private final Map<String, MapEntry> items = new HashMap<>(0);

    /** @param loadedAt the revision at which everything is read that {@link #put} will bring */
    CustomerEntries(long loadedAt) {
        this.loadedAt = loadedAt;
    }

    /** Reads them at one revision: in one round trip, unless the items take pages. */
    static CompletableFuture<CustomerEntries> read(EtcdClient client, MapCodec codec, String customerId) {
        String items = client.keys().itemsOf(customerId);
        Op own = Ops.get(client.keys().mapCustomer(customerId));
        return client.readAll(
                        "the shard map of a customer",
                        List.of(PagedRange.of(items, 0).firstPage(), own))
                .thenCompose(answer -> PagedRange.of(items, answer.getHeader().getRevision())
                        .readOn(client, answer.getGetResponses().get(0), new ArrayList<>())
                        .thenApply(all -> entries(codec, all, Ops.found(answer, 1))));
    }

    private static CustomerEntries entries(MapCodec codec, PagedRange.Content content, Optional<KeyValue> own) {
        CustomerEntries entries = new CustomerEntries(content.revision());
        own.ifPresent(stored -> entries.put(codec.change(stored, false)));
        content.entries().forEach(stored -> entries.put(codec.change(stored, false)));
        return entries;
    }

    long loadedAt() {
        return loadedAt;
    }

    synchronized Located locate(ItemId item, DefaultRule rule, long revision) {
        MapEntry entry = items.get(item.itemId());
        if (entry != null) {
            return new Located(entry.home(), Located.Level.ITEM, entry.modRevision(), revision);
        }
        return own.filter(customer -> !rule.isOfTables(item))
                .map(customer -> new Located(customer.home(), Located.Level.CUSTOMER, customer.modRevision(), revision))
                .orElseGet(() -> new Located(rule.homeOf(item), Located.Level.RULE, 0, revision));
    }

    /** Takes in a change of this customer, unless it was read already, and returns this. */
    CustomerEntries apply(ShardMapChange change) {
        if (change.revision() > loadedAt) {
            put(change);
        }
        return this;
    }

    synchronized void put(ShardMapChange change) {
        if (change instanceof ShardMapChange.OfCustomer customer) {
            own = customer.entry();
        } else if (change instanceof ShardMapChange.OfItem item) {
            items.compute(item.item().itemId(), (id, before) -> item.entry().orElse(null));
        }
    }

    /** Returns the changes that lead to the later entries, which no other thread may know yet. */
    synchronized List<ShardMapChange> changesTo(CustomerEntries later, String customerId) {
        List<ShardMapChange> found = new ArrayList<>();
        if (!own.equals(later.own)) {
            found.add(new ShardMapChange.OfCustomer(customerId, later.own, later.loadedAt));
        }
        Set<String> ids = new HashSet<>(items.keySet());
        ids.addAll(later.items.keySet());
        for (String id : ids) {
            MapEntry entry = later.items.get(id);
            if (!Objects.equals(items.get(id), entry)) {
                found.add(new ShardMapChange.OfItem(
                        new ItemId(customerId, id), Optional.ofNullable(entry), later.loadedAt));
            }
        }
        return found;
    }

    /** Returns true at most once in this time. */
    synchronized boolean isUseNew(long nowNanos, long sameUseNanos) {
        boolean isNew = nowNanos - usedAtNanos >= sameUseNanos;
        usedAtNanos = isNew ? nowNanos : usedAtNanos;
        return isNew;
    }

    synchronized boolean isEmpty() {
        return own.isEmpty() && items.isEmpty();
    }

    synchronized int weight() {
        return 1 + items.size();
    }
}
