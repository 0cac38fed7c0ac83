package io.foreshard.partitions.redis;

import java.util.Arrays;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * The code of an error that Redis or a sidecar has answered. RESP has no field for it, but defines the first word as the code, and Jedis has types for only a
 * few. RedisPartitionStoreIT provokes those of a full server, a missing right and a disabled command.
 */
enum RedisError {
    OOM,
    LOADING,
    BUSY,
    READONLY,
    MISCONF,
    MASTERDOWN,
    NOREPLICAS,
    TRYAGAIN,
    /** Only a sidecar answers this. */
    OVERLOADED,
    NOAUTH,
    WRONGPASS,
    NOPERM,
    /** It has only the general code ERR, so the fixed words after that have to identify it. */
    UNKNOWN_COMMAND("ERR unknown command"),
    /** Nothing may be concluded from it, so it is neither repeated nor tolerated. */
    OTHER("");

    private final String prefix;

    RedisError() {
        this.prefix = name() + " ";
    }

    RedisError(String prefix) {
        this.prefix = prefix;
    }

    static RedisError of(JedisDataException answer) {
        String line = answer.getMessage() + " ";
        return Arrays.stream(values())
                .filter(error -> line.startsWith(error.prefix))
                .findFirst()
                .orElse(OTHER);
    }
}
