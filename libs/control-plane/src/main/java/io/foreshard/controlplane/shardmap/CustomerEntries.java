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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * What the map holds of one customer. Immutable.
 *
 * @param own the customer's entry
 * @param items the items' entries, by item id
 * @param loadedAt revision at which all of it was read; events up to it are in it
 */
record CustomerEntries(Optional<MapEntry> own, Map<String, MapEntry> items, long loadedAt) {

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
        Map<String, MapEntry> items = new HashMap<>();
        for (KeyValue stored : content.entries()) {
            ShardMapChange.OfItem item = (ShardMapChange.OfItem) codec.change(stored, false);
            item.entry().ifPresent(entry -> items.put(item.item().itemId(), entry));
        }
        return new CustomerEntries(own.map(MapCodec::entry), Map.copyOf(items), content.revision());
    }

    Located locate(ItemId item, DefaultRule rule, long revision) {
        MapEntry entry = items.get(item.itemId());
        if (entry != null) {
            return new Located(entry.home(), Located.Level.ITEM, entry.modRevision(), revision);
        }
        return own.filter(customer -> !rule.isOfTables(item))
                .map(customer -> new Located(customer.home(), Located.Level.CUSTOMER, customer.modRevision(), revision))
                .orElseGet(() -> new Located(rule.homeOf(item), Located.Level.RULE, 0, revision));
    }

    /** The same after a change of this customer, unless the change is in it already. */
    CustomerEntries after(ShardMapChange change) {
        if (change.revision() <= loadedAt) {
            return this;
        }
        if (change instanceof ShardMapChange.OfCustomer customer) {
            return new CustomerEntries(customer.entry(), items, loadedAt);
        }
        if (change instanceof ShardMapChange.OfItem item) {
            Map<String, MapEntry> changed = new HashMap<>(items);
            changed.remove(item.item().itemId());
            item.entry().ifPresent(entry -> changed.put(item.item().itemId(), entry));
            return new CustomerEntries(own, Map.copyOf(changed), loadedAt);
        }
        return this;
    }

    boolean isEmpty() {
        return own.isEmpty() && items.isEmpty();
    }

    int weight() {
        return 1 + items.size();
    }
}
