package io.foreshard.workflows.homes;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.shardmap.EpochFloor;
import io.foreshard.controlplane.shardmap.MapEntry;
import io.foreshard.controlplane.shardmap.RestoredEntries;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.Held;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.PartitionStore.Listed;
import io.foreshard.core.store.Role;
import io.foreshard.partitions.AsyncPartitionStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/**
 * Brings a map that was restored from a backup up to date: items that have moved since, and customers that were created or have moved, are owned by stores that it does not name. Executors must not run
 * meanwhile. For one thread; blocks.
 */
public final class MapRestoration {

    private static final int PAGE = 500;
    private static final int PROGRESS = 100_000;

    /** Stores have also obeyed attempts that were aborted, or moved a whole customer, after the last move of an item. */
    private static final long LATER_ATTEMPTS = 1_000_000;

    private final EtcdClient client;
    private final ShardMap map;
    private final RestoredEntries entries;
    private long highestEpoch;

    /** What a store and the map know of an item. */
    private record Owned(ItemId item, CompletableFuture<Held> held, CompletableFuture<Optional<MapEntry>> known) {}

    public MapRestoration(EtcdClient client) {
        this.client = client;
        this.map = new ShardMap(client);
        this.entries = new RestoredEntries(client);
    }

    /**
     * Enters what this store owns by a move, and the customers that it is the home of against the rule.
     *
     * @param progress gets the number of items looked at, about every {@value #PROGRESS}
     * @return how many entries were missing or outdated
     */
    public long takeOver(AsyncPartitionStore store, LongConsumer progress) {
        long seen = 0;
        long entered = 0;
        String cursor = ItemPage.START;
        do {
            ItemPage page = store.listAll(cursor, PAGE);
            List<Owned> moved = page.items().stream()
                    .filter(listed -> listed.role() == Role.OWNER)
                    .map(Listed::item)
                    .map(item ->
                            new Owned(item, store.inspectAsync(item, PartitionStore.NO_OPERATIONS), map.entry(item)))
                    .toList();
            for (Owned one : moved) {
                Home home = new Home(
                        store.id(), AsyncPartitionStore.join(one.held()).own().epoch());
                highestEpoch = Math.max(highestEpoch, home.epoch());
                entered += entries.enterItem(one.item(), home, client.await(one.known())) ? 1 : 0;
            }
            entered += enterCustomers(store, page);
            long before = seen;
            seen += page.items().size();
            if (seen / PROGRESS > before / PROGRESS) {
                progress.accept(seen);
            }
            cursor = page.next();
        } while (!cursor.equals(ItemPage.END));
        return entered;
    }

    /** An item without a record of its own shows the home of its customer. */
    private long enterCustomers(AsyncPartitionStore store, ItemPage page) {
        DefaultRule rule = map.rule().orElseThrow(map::noRule);
        Map<String, CompletableFuture<Held>> samples = new HashMap<>();
        page.items().stream()
                .filter(listed -> listed.role() == Role.INHERIT && !rule.isOfTables(listed.item()))
                .forEach(listed -> samples.computeIfAbsent(
                        listed.item().customerId(),
                        customerId -> store.inspectAsync(listed.item(), PartitionStore.NO_OPERATIONS)));
        long entered = 0;
        for (Map.Entry<String, CompletableFuture<Held>> sample : samples.entrySet()) {
            String customerId = sample.getKey();
            Held held = AsyncPartitionStore.join(sample.getValue());
            Home home = new Home(store.id(), held.effective().epoch());
            boolean inherits =
                    held.own().role() == Role.INHERIT && held.effective().role() == Role.OWNER;
            boolean byRule = home.epoch() <= rule.epoch()
                    && rule.homeOf(customerId).partition().equals(store.id());
            if (inherits && !byRule) {
                highestEpoch = Math.max(highestEpoch, home.epoch());
                entered += entries.enterCustomer(customerId, home, map.customer(customerId)) ? 1 : 0;
            }
        }
        return entered;
    }

    /** After all stores: makes epochs to come higher than those that they have obeyed. */
    public long raiseEpochs() {
        EpochFloor floor = new EpochFloor(client);
        return floor.raise(Math.max(highestEpoch, floor.next()) + LATER_ATTEMPTS);
    }
}
