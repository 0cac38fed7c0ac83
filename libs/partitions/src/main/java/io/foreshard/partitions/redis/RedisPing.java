package io.foreshard.partitions.redis;

import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.StorePing;
import redis.clients.jedis.Connection;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.exceptions.JedisException;

/** Pings a Redis, and notes whether it is durable. */
public final class RedisPing implements StorePing {

    private final PartitionOptions options;
    private final RedisClient client;

    public RedisPing(PartitionOptions options) {
        this.options = options;
        this.client = RedisConnections.client(options);
    }

    @Override
    public void send() {
        try {
            client.eval(RedisScripts.PING.source());
            try (Connection connection = client.getPool().getResource()) {
                RedisDurability.examine(connection, options.durability());
            }
        } catch (JedisException e) {
            if (RedisFailures.isFromReplica(e)) {
                // That is an answer, so requests go on and learn the cause. The next ping follows the address.
                client.getPool().clear();
                return;
            }
            throw RedisFailures.of(options, true, e);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
