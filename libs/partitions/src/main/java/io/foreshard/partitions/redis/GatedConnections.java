package io.foreshard.partitions.redis;

import com.google.common.collect.MapMaker;
import io.foreshard.partitions.StoreGate;
import java.util.Collections;
import java.util.Set;
import org.apache.commons.pool2.impl.GenericObjectPoolConfig;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.providers.PooledConnectionProvider;

/** A pool that shows the proof of each connection to the gate before its first use, and lends none while the gate is closed. Thread-safe. */
final class GatedConnections extends PooledConnectionProvider {

    private final StoreGate gate;
    private final Set<Connection> proven =
            Collections.newSetFromMap(new MapMaker().weakKeys().makeMap());

    GatedConnections(
            HostAndPort address, JedisClientConfig client, GenericObjectPoolConfig<Connection> pool, StoreGate gate) {
        super(address, client, pool);
        this.gate = gate;
    }

    @Override
    public Connection getConnection(CommandArguments command) {
        return getConnection();
    }

    @Override
    public Connection getConnection() {
        Connection connection = super.getConnection();
        try {
            if (gate.observesConnections() && !proven.contains(connection)) {
                prove(connection);
            }
            gate.requireOpen();
            return connection;
        } catch (RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    private void prove(Connection connection) {
        Object answer = connection.executeCommand(new CommandArguments(Protocol.Command.EVAL)
                .add(RedisScripts.STAMP.source())
                .add(0));
        if (gate.observe(RedisStamps.proof(RedisRows.of(answer)))) {
            getPool().clear();
        }
        proven.add(connection);
    }
}
