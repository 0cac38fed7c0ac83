package io.foreshard.partitions.redis;

import com.google.common.base.Splitter;
import io.foreshard.partitions.Standbys.Progress;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/** Reads what a primary shows of the replicas that are connected to it. */
final class RedisReplicas {

    private static final Logger LOG = LoggerFactory.getLogger(RedisReplicas.class);
    private static final Splitter.MapSplitter ATTRIBUTES =
            Splitter.on(',').withKeyValueSeparator(Splitter.on('=').limit(2));

    private RedisReplicas() {}

    /** A server that forbids {@code INFO} shows no replicas, and {@link RedisRequirements} warns of that. Any other error is thrown, which keeps old copies. */
    static List<Progress> progress(Jedis client) {
        try {
            return parse(client.info("replication"));
        } catch (JedisDataException refused) {
            RedisError error = RedisError.of(refused);
            if (error != RedisError.NOPERM && error != RedisError.UNKNOWN_COMMAND) {
                throw refused;
            }
            LOG.debug("INFO is not allowed", refused);
            return List.of();
        }
    }

    static List<Progress> parse(String info) {
        Map<String, String> fields = RedisRequirements.fields(info);
        long written = Long.parseLong(fields.getOrDefault("master_repl_offset", "0"));
        return fields.entrySet().stream()
                .filter(field -> field.getKey().matches("slave[0-9]+"))
                .map(field -> progress(ATTRIBUTES.split(field.getValue()), written))
                .toList();
    }

    /** A replica that is still loading its first copy has nothing, although the primary's offset may be 0 too. */
    private static Progress progress(Map<String, String> replica, long written) {
        long received =
                "online".equals(replica.get("state")) ? Long.parseLong(replica.getOrDefault("offset", "0")) : -1;
        return new Progress(replica.get("ip") + ":" + replica.get("port"), received, written);
    }
}
