package io.foreshard.partitions.redis;

import com.google.common.collect.Iterables;
import io.foreshard.configuration.CacheConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.store.StoreException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.ScanParams;
import redis.clients.jedis.resps.ScanResult;

/** Looks through the Redis that caches for a region. Stateless. */
public final class CachedCopies {

    /** Sidecars put this before an item's key. */
    public static final String PREFIX = "fsc:";

    /** A hash with how far the change logs have been applied to the cache. */
    public static final String PROGRESS = PREFIX + "#progress";

    /** This key never exists. Deleting it changes nothing on a primary, and a replica refuses that. */
    public static final String NEVER = PREFIX + "#never";

    private static final String INFO = PREFIX + "#info";

    /**
     * The keys of the index of standing copies. Three sorted sets hold the distant items by their last use, the region's own items likewise, and the changed
     * items by the time of their next fetch. A hash holds each item's size and number of unread refreshes. No item has such a name, since it lacks a colon.
     */
    public static final List<String> INDEX =
            List.of(PREFIX + "#far", PREFIX + "#near", PREFIX + "#due", INFO, PROGRESS);

    private static final String REMOVE_FROM_INDEX = """
            for _, key in ipairs(ARGV) do
              local info = redis.call('HGET', KEYS[4], key)
              for i = 1, 3 do redis.call('ZREM', KEYS[i], key) end
              if redis.call('HDEL', KEYS[4], key) == 1 then redis.call('HINCRBY', KEYS[4], 'bytes', '-' .. string.match(info, '%d+')) end
            end
            """;

    /** A copy begins with its format and a {@code C}. Other entries mark a fill that is under way, and hold no data. */
    private static final String COPY = "1C";

    private static final int KEYS_PER_PAGE = 1000;

    private CachedCopies() {}

    /**
     * Returns the wanted items of which the cache holds a copy, at most {@code limit}.
     *
     * @throws StoreException if the cache cannot be read
     */
    public static Set<ItemId> find(CacheConfiguration cache, Region from, Predicate<ItemId> wanted, int limit) {
        Set<ItemId> found = new LinkedHashSet<>();
        ScanParams all = new ScanParams().match(PREFIX + "*:*").count(KEYS_PER_PAGE);
        try (Jedis client = CacheCheck.connect(cache, from)) {
            String cursor = ScanParams.SCAN_POINTER_START;
            do {
                ScanResult<String> page = client.scan(cursor, all);
                for (String key : page.getResult()) {
                    int colon = key.indexOf(':', PREFIX.length());
                    String customer = key.substring(PREFIX.length(), colon);
                    String name = key.substring(colon + 1);
                    if (found.size() < limit && ItemId.violation(customer, name).isEmpty()) {
                        ItemId item = new ItemId(customer, name);
                        if (wanted.test(item) && client.getrange(key, 0, 1).equals(COPY)) {
                            found.add(item);
                        }
                    }
                }
                cursor = page.getCursor();
            } while (found.size() < limit && !cursor.equals(ScanParams.SCAN_POINTER_START));
            CacheCheck.requirePrimary(client);
            return found;
        } catch (JedisException e) {
            throw CacheCheck.unusable(cache, from, e);
        }
    }

    /**
     * Deletes all entries of a customer, and returns how many there were. A fill that is under way then misses its token, and stores nothing.
     *
     * @throws StoreException if the cache cannot be used
     */
    public static long erase(CacheConfiguration cache, Region from, String customerId) {
        ScanParams ofCustomer = RedisErasure.matching(PREFIX + RedisErasure.literal(customerId) + ":*");
        try (Jedis client = CacheCheck.connect(cache, from)) {
            removeFromIndex(client, ofCustomer);
            long erased = 0;
            Set<String> keys = RedisErasure.scan(cursor -> client.scan(cursor, ofCustomer));
            for (List<String> page : Iterables.partition(keys, KEYS_PER_PAGE)) {
                erased += client.del(page.toArray(String[]::new));
            }
            CacheCheck.requirePrimary(client);
            return erased;
        } catch (JedisException e) {
            throw CacheCheck.unusable(cache, from, e);
        }
    }

    private static void removeFromIndex(Jedis client, ScanParams items) {
        // A user whose rights suffice only for a cache without an index must still be able to erase.
        if (RedisErasure.scan(cursor -> client.scan(cursor, RedisErasure.matching(INFO)))
                .isEmpty()) {
            return;
        }
        Set<String> names = RedisErasure.scan(cursor -> {
            var page = client.hscan(INFO, cursor, items);
            return new ScanResult<>(
                    page.getCursor(),
                    page.getResult().stream().map(Map.Entry::getKey).toList());
        });
        Iterables.partition(names, KEYS_PER_PAGE).forEach(page -> client.eval(REMOVE_FROM_INDEX, INDEX, page));
    }
}
