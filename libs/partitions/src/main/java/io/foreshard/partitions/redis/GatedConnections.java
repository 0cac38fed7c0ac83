package io.foreshard.partitions.redis;

import com.google.common.collect.MapMaker;
import io.foreshard.partitions.Durability;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.StoreGate;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.commons.pool2.impl.GenericObjectPoolConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.ConnectionPool;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.providers.ConnectionProvider;

/**
 * A pool that can give up all its connections, also those that are lent. If it has a gate, it shows the proof of each connection there before its first use,
 * and lends none while the gate is closed. Thread-safe.
 */
final class GatedConnections implements ConnectionProvider {

    private static final Logger LOG = LoggerFactory.getLogger(GatedConnections.class);

    private final ConnectionPool pool;
    private final Optional<StoreGate> gate;
    private final Durability durability;
    private final AtomicLong generation = new AtomicLong();
    private final Map<Connection, Long> generationAtFirstUse =
            new MapMaker().weakKeys().makeMap();

    GatedConnections(
            HostAndPort address,
            JedisClientConfig client,
            GenericObjectPoolConfig<Connection> limits,
            PartitionOptions options) {
        this.pool = new ConnectionPool(address, client, limits) {
            // The pool opens a replacement at once. If that fails, its error would hide what has become of the call.
            @Override
            public void returnBrokenResource(Connection broken) {
                try {
                    super.returnBrokenResource(broken);
                } catch (JedisException e) {
                    LOG.debug("a broken connection was not replaced", e);
                }
            }
        };
        this.gate = options.gate();
        this.durability = options.durability();
    }

    /** Makes every later call use a new connection, which goes to where the address leads then. */
    void evictAll() {
        generation.incrementAndGet();
        pool.clear();
    }

    @Override
    public Connection getConnection(CommandArguments command) {
        return getConnection();
    }

    @Override
    public Connection getConnection() {
        long current = generation.get();
        Connection connection = pool.getResource();
        while (generationAtFirstUse.getOrDefault(connection, current) < current) {
            connection.setBroken();
            connection.close();
            connection = pool.getResource();
        }
        return admitted(connection, current);
    }

    @Override
    public void close() {
        pool.close();
    }

    private Connection admitted(Connection connection, long current) {
        try {
            if (!generationAtFirstUse.containsKey(connection)) {
                gate.filter(StoreGate::observesConnections).ifPresent(observer -> prove(connection, observer));
                generationAtFirstUse.put(connection, current);
            }
            gate.ifPresent(StoreGate::requireOpen);
            return connection;
        } catch (RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    private void prove(Connection connection, StoreGate observer) {
        RedisDurability.examine(connection, durability);
        Object answer = connection.executeCommand(new CommandArguments(Protocol.Command.EVAL)
                .add(RedisScripts.STAMP.source())
                .add(0));
        if (observer.observe(RedisStamps.proof(RedisRows.of(answer)))) {
            pool.clear();
        }
    }
}
