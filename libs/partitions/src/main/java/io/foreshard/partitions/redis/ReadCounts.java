package io.foreshard.partitions.redis;

import io.foreshard.configuration.CacheConfiguration;
import io.foreshard.core.Region;
import io.foreshard.core.store.StoreException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/**
 * How many reads of one kind a region has had in the last hour. Its sidecars count them in the region's Redis, which they reach while
 * they are cut off from etcd and Kafka, and which outlasts their restarts. Immutable.
 */
public record ReadCounts(long lastHour, Instant latest) {

    /** Which reads are counted. */
    public enum Kind {
        /** A copy has answered under {@code staleIfError}. */
        STALE("#stale"),
        /** A home in another region has answered, because no cache was allowed to. */
        DISTANT_STRICT("#strict");

        /** Names a hash with a count for each minute since 1970, and the time of the latest read. */
        private final String key;

        Kind(String name) {
            this.key = CachedCopies.PREFIX + name;
        }
    }

    private static final String LATEST = "latest";
    private static final long MINUTE_MILLIS = 60_000;
    private static final int MINUTES = 60;

    private static final String ADD = """
            if redis.call('HINCRBY', KEYS[1], ARGV[1], ARGV[2]) == tonumber(ARGV[2]) then
              for _, minute in ipairs(redis.call('HKEYS', KEYS[1])) do
                if (tonumber(minute) or math.huge) < ARGV[1] - 60 then redis.call('HDEL', KEYS[1], minute) end
              end
            end
            redis.call('HSET', KEYS[1], 'latest', ARGV[3])
            return redis.call('EXPIRE', KEYS[1], 3600)
            """;

    /** Returns the command that adds reads. */
    public static List<String> adding(Kind kind, long reads, long nowMillis) {
        return List.of(
                "EVAL",
                ADD,
                "1",
                kind.key,
                Long.toString(nowMillis / MINUTE_MILLIS),
                Long.toString(reads),
                Long.toString(nowMillis));
    }

    /**
     * Returns empty if there were none.
     *
     * @throws StoreException if the cache cannot be read
     */
    public static Optional<ReadCounts> read(Kind kind, CacheConfiguration cache, Region from, Instant now) {
        try (Jedis client = CacheCheck.connect(cache, from)) {
            Map<String, String> fields = client.hgetAll(kind.key);
            long firstMinute = now.toEpochMilli() / MINUTE_MILLIS - MINUTES;
            long reads = fields.entrySet().stream()
                    .filter(field -> !field.getKey().equals(LATEST) && Long.parseLong(field.getKey()) >= firstMinute)
                    .mapToLong(field -> Long.parseLong(field.getValue()))
                    .sum();
            return Optional.ofNullable(fields.get(LATEST))
                    .filter(latest -> reads > 0)
                    .map(latest -> new ReadCounts(reads, Instant.ofEpochMilli(Long.parseLong(latest))));
        } catch (JedisException e) {
            throw CacheCheck.unusable(cache, from, e);
        }
    }
}
