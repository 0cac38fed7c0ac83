package io.foreshard.partitions.redis;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.core.PartitionId;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.TemporaryFolder;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Connection;
import redis.clients.jedis.ConnectionPoolConfig;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.exceptions.JedisConnectionException;

class GatedConnectionsIT {

    @Test
    void aReplacementThatCannotConnectDoesNotHideWhyAConnectionBroke() {
        try (TemporaryFolder folder = TemporaryFolder.create("gated-connections");
                RedisServer server = RedisServer.start(folder.resolve("store"), RedisOptions.relaxedStore());
                GatedConnections pool = poolAt(server.port())) {
            Connection lent = pool.getConnection();
            server.kill();

            assertThrows(JedisConnectionException.class, lent::ping);
            assertDoesNotThrow(lent::close);
            assertThrows(JedisConnectionException.class, pool::getConnection);
        }
    }

    private static GatedConnections poolAt(int port) {
        return new GatedConnections(
                new HostAndPort("127.0.0.1", port),
                DefaultJedisClientConfig.builder().resp2().build(),
                new ConnectionPoolConfig(),
                PartitionOptions.of(new PartitionId("eu-1"), PartitionOptions.Kind.REDIS, "127.0.0.1", port, "0"));
    }
}
