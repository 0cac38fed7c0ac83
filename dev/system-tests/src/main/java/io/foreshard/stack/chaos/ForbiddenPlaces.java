package io.foreshard.stack.chaos;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.configuration.CacheConfiguration;
import io.foreshard.configuration.Endpoint;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.postgres.Statements;
import io.foreshard.stack.DirectStores;
import io.foreshard.stack.StackException;
import io.foreshard.stack.shop.Shop;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/**
 * The stores and caches where some data must not be. They are asked directly, past maps and sidecars, whether they hold a value: as owner, as
 * shadow, as what a migration left behind or as a cached copy. For one thread.
 */
final class ForbiddenPlaces implements AutoCloseable {

    static final String ANY_CONTENT = "";

    /** In a cache, before an item's name; the second character of a copy is {@code C}. */
    private static final String CACHE_PREFIX = "fsc:";

    private static final String CUSTOMERS_WITH_ROWS =
            "SELECT id FROM public.customers UNION SELECT customer_id FROM public.orders";
    private static final int ANSWER_MILLIS = 10_000;
    private static final int RETRY_MILLIS = 500;

    private final ForeshardConfiguration configuration;
    private final DirectStores stores;
    private final Map<Region, CacheConfiguration> caches = new LinkedHashMap<>();

    /** Asks one server, and adds where it holds which item. */
    private interface Look {
        void addTo(Map<ItemId, String> found) throws SQLException;
    }

    private ForbiddenPlaces(ForeshardConfiguration configuration, Predicate<Region> forbidden) {
        this.configuration = configuration;
        this.stores = DirectStores.open(configuration, forbidden);
        caches.putAll(configuration.caches());
        caches.keySet().removeIf(forbidden.negate());
    }

    static ForbiddenPlaces outside(ForeshardConfiguration configuration, Region allowed) {
        return new ForbiddenPlaces(configuration, region -> !region.equals(allowed));
    }

    static ForbiddenPlaces everywhere(ForeshardConfiguration configuration) {
        return new ForbiddenPlaces(configuration, region -> true);
    }

    /** Returns where a value of each item was found. It leaves out the servers that do not answer, so the caller has to look again. */
    Map<ItemId, String> find(Collection<ItemId> items) {
        Map<ItemId, String> found = new LinkedHashMap<>();
        looksFor(items, ANY_CONTENT).forEach(look -> failureOf(look, found));
        return found;
    }

    /**
     * As {@link #find}, but waits until every server has answered.
     *
     * @param cachedContent what a cached copy must contain to count, since a cache also remembers that an item is absent
     * @throws StackException if a server does not come back
     */
    Map<ItemId, String> findInAll(Collection<ItemId> items, String cachedContent) throws InterruptedException {
        return awaitAll(looksFor(items, cachedContent));
    }

    /** Returns all items and rows of the stores, and waits as {@link #findInAll} does. */
    Map<ItemId, String> listStores() throws InterruptedException {
        List<Look> looks = new ArrayList<>();
        stores.byPartition().forEach((id, store) -> {
            looks.add(found -> list(store, found));
            if (stores.rule().tableGroups().containsKey(Shop.ITEM)) {
                looks.add(found -> findRows(id, item -> true, found));
            }
        });
        return awaitAll(looks);
    }

    private List<Look> looksFor(Collection<ItemId> items, String cachedContent) {
        List<ItemId> keys =
                items.stream().filter(item -> !stores.rule().isOfTables(item)).toList();
        List<Look> looks = new ArrayList<>();
        stores.byPartition().forEach((id, store) -> {
            looks.add(found -> findInStore(store, keys, found));
            if (keys.size() < items.size()) {
                looks.add(found -> findRows(id, items::contains, found));
            }
        });
        caches.forEach((region, cache) -> looks.add(found -> findInCache(region, cache, keys, cachedContent, found)));
        return looks;
    }

    private static Map<ItemId, String> awaitAll(List<Look> looks) throws InterruptedException {
        Map<ItemId, String> found = new LinkedHashMap<>();
        long deadline = System.nanoTime() + Operator.TIMEOUT.toNanos();
        for (Look look : looks) {
            Optional<Exception> failure = failureOf(look, found);
            while (failure.isPresent()) {
                if (System.nanoTime() - deadline > 0) {
                    throw new StackException("a store or a cache cannot be checked: " + failure.get(), failure.get());
                }
                TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
                failure = failureOf(look, found);
            }
        }
        return found;
    }

    private static Optional<Exception> failureOf(Look look, Map<ItemId, String> found) {
        try {
            look.addTo(found);
            return Optional.empty();
        } catch (StoreException | JedisException | SQLException e) {
            return Optional.of(e);
        }
    }

    private static void list(PartitionStore store, Map<ItemId, String> found) {
        String cursor = ItemPage.START;
        do {
            ItemPage page = store.listAll(cursor, PartitionStore.MAX_PAGE);
            page.items().forEach(one -> found.put(one.item(), "store " + store.id() + " holds it as " + one.role()));
            cursor = page.next();
        } while (!cursor.equals(ItemPage.END));
    }

    private static void findInStore(PartitionStore store, Collection<ItemId> items, Map<ItemId, String> found) {
        for (ItemId item : items) {
            PartitionStore.Held held = store.inspect(item);
            // Without content it is no data: so a sidecar announces an item that is to be created elsewhere.
            long bytes = held.snapshot()
                    .flatMap(ItemSnapshot::value)
                    .map(ItemValue::size)
                    .orElse(0L);
            if (bytes > 0) {
                found.put(item, "store " + store.id() + " holds it as " + held.own());
            }
        }
    }

    /** Reads the shop's own tables, which also shows rows that the fence has no record of. */
    private void findRows(PartitionId id, Predicate<ItemId> wanted, Map<ItemId, String> found) throws SQLException {
        try (Connection connection =
                Shop.connect(Objects.requireNonNull(configuration.partitions().get(id)))) {
            connection.setNetworkTimeout(Runnable::run, ANSWER_MILLIS);
            boolean setsAside = Statements.text(connection, "SELECT to_regclass('foreshard_tables.old_row')")
                    .isPresent();
            String query =
                    CUSTOMERS_WITH_ROWS + (setsAside ? " UNION SELECT customer FROM foreshard_tables.old_row" : "");
            Statements.list(connection, query, row -> Shop.item(row.getString(1))).stream()
                    .filter(wanted)
                    .forEach(item -> found.put(item, "partition " + id + " has rows of it"));
        }
    }

    private static void findInCache(
            Region region,
            CacheConfiguration cache,
            Collection<ItemId> items,
            String content,
            Map<ItemId, String> found) {
        Endpoint address = cache.endpointFrom(region);
        try (Jedis jedis = new Jedis(address.host(), address.port())) {
            for (ItemId item : items) {
                String entry =
                        new String(jedis.getrange((CACHE_PREFIX + item.key()).getBytes(UTF_8), 0, -1), ISO_8859_1);
                if (entry.startsWith("C", 1) && entry.contains(content)) {
                    found.put(item, "cache of " + region + " holds a copy");
                }
            }
        }
    }

    @Override
    public void close() {
        stores.close();
    }
}
