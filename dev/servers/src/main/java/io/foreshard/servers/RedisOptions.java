package io.foreshard.servers;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * How a Redis is set up. Immutable.
 *
 * @param port on loopback, or 0 for a free one
 * @param password of the default user, or empty for none; without spaces and quotes
 * @param settings further lines of redis.conf
 * @param environment further variables of its process
 */
public record RedisOptions(int port, String password, Map<String, String> settings, Map<String, String> environment) {

    public RedisOptions {
        settings = Map.copyOf(settings);
        environment = Map.copyOf(environment);
        if (password.chars().anyMatch(c -> c <= ' ' || c == '"' || c == '\'' || c == '\\')) {
            throw new IllegalArgumentException("Redis password: expected no spaces, quotes and backslashes");
        }
    }

    /** A store: every write is on disk (append-only file, fsync always) before it is acknowledged. */
    public static RedisOptions store() {
        return new RedisOptions(
                0,
                "",
                Map.of("appendonly", "yes", "appendfsync", "always", "maxmemory-policy", "noeviction"),
                Map.of());
    }

    /** A store that syncs once a second, for tests of a store alone: a deployment would give it no data. */
    public static RedisOptions relaxedStore() {
        return store().with("appendfsync", "everysec");
    }

    /**
     * A cache: nothing on disk, evicting what was used least.
     *
     * @param maxBytes its memory limit
     */
    public static RedisOptions cache(long maxBytes) {
        return new RedisOptions(
                0,
                "",
                Map.of("appendonly", "no", "maxmemory", Long.toString(maxBytes), "maxmemory-policy", "allkeys-lru"),
                Map.of());
    }

    public RedisOptions withPort(int chosenPort) {
        return new RedisOptions(chosenPort, password, settings, environment);
    }

    public RedisOptions withPassword(String newPassword) {
        return new RedisOptions(port, newPassword, settings, environment);
    }

    public RedisOptions withEnvironment(Map<String, String> variables) {
        return new RedisOptions(port, password, settings, variables);
    }

    /** With one more line of redis.conf, or another value for it. */
    public RedisOptions with(String setting, String value) {
        Map<String, String> changed = new LinkedHashMap<>(settings);
        changed.put(setting, value);
        return new RedisOptions(port, password, changed, environment);
    }
}
