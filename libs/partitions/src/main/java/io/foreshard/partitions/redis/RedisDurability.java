package io.foreshard.partitions.redis;

import io.foreshard.partitions.Durability;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import redis.clients.jedis.BuilderFactory;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisDataException;

/** Finds what makes a Redis lose the writes that it has acknowledged. */
final class RedisDurability {

    /** Redis before 7.0 takes one pattern at a time. */
    private static final List<String> PATTERNS = List.of("*append*", "maxmemory-policy");

    private static final List<Map.Entry<String, String>> REQUIRED = List.of(
            Map.entry("appendonly", "yes"),
            Map.entry("appendfsync", "always"),
            Map.entry("no-appendfsync-on-rewrite", "no"),
            Map.entry("maxmemory-policy", "noeviction"));

    private RedisDurability() {}

    /** Notes what the server shows now, in one round trip. */
    static void examine(Connection connection, Durability durability) {
        if (durability.isRequired()) {
            durability.note(weakness(settings(connection)));
        }
    }

    private static Map<String, String> settings(Connection connection) {
        PATTERNS.forEach(pattern -> connection.sendCommand(Protocol.Command.CONFIG, "GET", pattern));
        Map<String, String> settings = new HashMap<>();
        for (Object answer : connection.getMany(PATTERNS.size())) {
            if (!(answer instanceof JedisDataException refusal)) {
                settings.putAll(BuilderFactory.STRING_MAP.build(answer));
            } else if (!isHidden(refusal)) {
                throw refusal;
            }
        }
        return settings;
    }

    /** Other errors, such as BUSY, say nothing about the settings. */
    private static boolean isHidden(JedisDataException refusal) {
        return EnumSet.of(RedisError.NOPERM, RedisError.UNKNOWN_COMMAND, RedisError.OTHER)
                .contains(RedisError.of(refusal));
    }

    static Optional<String> weakness(Map<String, String> settings) {
        if (!REQUIRED.stream().map(Map.Entry::getKey).allMatch(settings::containsKey)) {
            return Optional.of("it does not show appendonly and appendfsync; allow its user CONFIG GET");
        }
        List<Map.Entry<String, String>> unmet = REQUIRED.stream()
                .filter(required -> !isMet(required, settings.getOrDefault(required.getKey(), "")))
                .toList();
        String found = unmet.stream()
                .map(required -> required.getKey() + " " + settings.get(required.getKey()))
                .collect(Collectors.joining(" and "));
        String remedy = unmet.stream()
                .map(required -> required.getKey() + " " + required.getValue())
                .collect(Collectors.joining(" and "));
        return unmet.isEmpty() ? Optional.empty() : Optional.of("it has " + found + "; set " + remedy);
    }

    /** A volatile policy evicts only keys with a time to live, which no key with data has. */
    private static boolean isMet(Map.Entry<String, String> required, String value) {
        return value.equals(required.getValue()) || value.startsWith("volatile-");
    }
}
