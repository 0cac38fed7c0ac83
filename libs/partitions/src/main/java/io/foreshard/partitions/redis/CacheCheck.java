package io.foreshard.partitions.redis;

import io.foreshard.configuration.CacheConfiguration;
import io.foreshard.configuration.Endpoint;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreException.Code;
import io.foreshard.partitions.PartitionOptions;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/** Asks the Redis that caches for a region whether it can. */
public final class CacheCheck {

    private CacheCheck() {}

    /**
     * What was found, for people.
     *
     * @throws StoreException saying what is wrong
     */
    public static String ask(CacheConfiguration cache, Region from, PartitionOptions.Timeouts timeouts) {
        Endpoint endpoint = cache.endpointFrom(from);
        try (Jedis client = RedisConnections.connect(options(cache, from).withTimeouts(timeouts))) {
            var _ = client.ping();
            if (RedisRequirements.isCluster(RedisRequirements.fields(RedisRequirements.info(client)))) {
                throw new StoreException(
                        Code.BROKEN, "Redis at " + endpoint + " runs in cluster mode; expected a single server", null);
            }
            requirePrimary(client);
            return "Redis at " + endpoint + " answers";
        } catch (JedisException e) {
            throw unusable(cache, from, e);
        }
    }

    /** Only the refusal of a replica counts, since the user of a command may have no right to write. */
    static void requirePrimary(Jedis client) {
        try {
            var _ = client.del(CachedCopies.NEVER);
        } catch (JedisDataException refused) {
            if (RedisFailures.isFromReplica(refused)) {
                throw refused;
            }
        }
    }

    static Jedis connect(CacheConfiguration cache, Region from) {
        return RedisConnections.connect(options(cache, from));
    }

    private static PartitionOptions options(CacheConfiguration cache, Region from) {
        Endpoint endpoint = cache.endpointFrom(from);
        return PartitionOptions.of(
                        new PartitionId(cache.region().name()),
                        PartitionOptions.Kind.REDIS,
                        endpoint.host(),
                        endpoint.port(),
                        Integer.toString(cache.database()))
                .withCredentials(cache.user(), cache.password())
                .withTls(cache.tls());
    }

    static StoreException unusable(CacheConfiguration cache, Region from, JedisException cause) {
        if (RedisFailures.isFromReplica(cause)) {
            return new StoreException(
                    Code.UNREACHABLE, "Redis at " + cache.endpointFrom(from) + " " + RedisFailures.REPLICA, cause);
        }
        return new StoreException(
                Code.UNREACHABLE,
                "Redis at " + cache.endpointFrom(from) + " cannot be used: " + RedisFailures.reason(cause)
                        + "; check that it runs there, its TLS, user and password",
                cause);
    }
}
