package io.foreshard.servers;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * How a Kafka broker is set up. Immutable.
 *
 * @param port on loopback, or 0 for a free one
 * @param heap the JVM's largest heap, e.g. {@code 256m}
 * @param optimized whether the JVM's optimizing compiler runs, which pays under load that lasts for minutes; without it the broker is ready sooner
 * @param login whether clients need TLS, a user and a password (SCRAM-SHA-512) at the views and with {@link KafkaServer#loginProperties}
 * @param views further listeners by name: clients that enter there are sent to the given port of loopback for all that
 *     follows, so that a proxy in front of the listener stays between them and the broker
 * @param settings further lines of server.properties
 */
public record KafkaOptions(
        int port,
        String heap,
        boolean optimized,
        boolean login,
        Map<String, View> views,
        Map<String, String> settings) {

    /**
     * One further listener, both on loopback.
     *
     * @param listenPort the broker listens here
     * @param advertisedPort what the broker announces to its clients
     */
    public record View(int listenPort, int advertisedPort) {}

    public KafkaOptions {
        views = Map.copyOf(views);
        settings = Map.copyOf(settings);
    }

    /** One broker that is its own controller; topics are only made on demand by an admin client. */
    public static KafkaOptions single() {
        return new KafkaOptions(0, "320m", false, false, Map.of(), Map.of());
    }

    public KafkaOptions withPort(int chosenPort) {
        return new KafkaOptions(chosenPort, heap, optimized, login, views, settings);
    }

    public KafkaOptions withHeap(String newHeap) {
        return new KafkaOptions(port, newHeap, optimized, login, views, settings);
    }

    /** For load that lasts. */
    public KafkaOptions withOptimization() {
        return new KafkaOptions(port, heap, true, login, views, settings);
    }

    /** Clients log in as users that {@link KafkaServer#putUser} adds. */
    public KafkaOptions withLogin() {
        return new KafkaOptions(port, heap, optimized, true, views, settings);
    }

    /**
     * Makes every connection log in again after three seconds, so that a removed user is shut out soon. Only a test of that should ask for it, because the
     * hashes of these logins take more CPU time than all other work of an idle service.
     */
    public KafkaOptions withReauthentication() {
        return with("connections.max.reauth.ms", "3000");
    }

    public KafkaOptions withView(String name, View view) {
        Map<String, View> changed = new LinkedHashMap<>(views);
        changed.put(name, view);
        return new KafkaOptions(port, heap, optimized, login, changed, settings);
    }

    /** With one more line of server.properties, or another value for it. */
    public KafkaOptions with(String setting, String value) {
        Map<String, String> changed = new LinkedHashMap<>(settings);
        changed.put(setting, value);
        return new KafkaOptions(port, heap, optimized, login, views, changed);
    }
}
