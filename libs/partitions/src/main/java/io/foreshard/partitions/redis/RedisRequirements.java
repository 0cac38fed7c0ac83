package io.foreshard.partitions.redis;

import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreException.Code;
import io.foreshard.partitions.PartitionOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/** What a Redis must be to hold a partition. Managed ones often forbid CONFIG, so INFO is asked first; either may be missing. */
final class RedisRequirements {

    private static final Logger LOG = LoggerFactory.getLogger(RedisRequirements.class);

    /** Before it, errors of scripts do not show their cause, and a full store looks like a defect. */
    private static final int MIN_MAJOR_VERSION = 7;

    private RedisRequirements() {}

    /**
     * Warnings of a server that is too old, or hides its replicas.
     *
     * @throws StoreException BROKEN if it is a cluster, or evicts keys, which would lose data in good health
     */
    static List<String> check(PartitionOptions options, Jedis client) {
        Map<String, String> settings = fields(info(client));
        if (isCluster(settings)) {
            throw refusal(options, "runs in cluster mode; expected one primary with cluster-enabled no");
        }
        List<String> warnings = new ArrayList<>();
        String version = settings.getOrDefault("redis_version", "");
        if (isOld(version)) {
            warnings.add("runs Redis " + version + "; expected " + MIN_MAJOR_VERSION + ".0 or later");
        }
        if (settings.isEmpty()) {
            warnings.add("does not allow INFO, so old copies are deleted without waiting for its replicas");
        }
        String policy =
                settings.containsKey("maxmemory_policy") ? settings.get("maxmemory_policy") : evictionPolicy(client);
        if (policy.startsWith("allkeys")) {
            throw refusal(
                    options,
                    "has maxmemory-policy " + policy + " and would evict data; set maxmemory-policy noeviction");
        }
        return warnings;
    }

    private static StoreException refusal(PartitionOptions options, String what) {
        return options.failure(Code.BROKEN, what, null);
    }

    static boolean isCluster(Map<String, String> info) {
        return "1".equals(info.get("cluster_enabled"));
    }

    static boolean isOld(String version) {
        int dot = version.indexOf('.');
        return dot > 0 && Integer.parseInt(version.substring(0, dot)) < MIN_MAJOR_VERSION;
    }

    static String info(Jedis client) {
        try {
            return client.info("server") + client.info("memory") + client.info("cluster");
        } catch (JedisDataException notAllowed) {
            LOG.debug("INFO is not allowed", notAllowed);
            return "";
        }
    }

    private static String evictionPolicy(Jedis client) {
        try {
            return client.configGet("maxmemory-policy").getOrDefault("maxmemory-policy", "");
        } catch (JedisDataException notAllowed) {
            LOG.debug("CONFIG is not allowed", notAllowed);
            return "";
        }
    }

    static Map<String, String> fields(String info) {
        Map<String, String> fields = new HashMap<>();
        info.lines()
                .filter(line -> line.indexOf(':') > 0)
                .forEach(line ->
                        fields.put(line.substring(0, line.indexOf(':')), line.substring(line.indexOf(':') + 1)));
        return fields;
    }
}
