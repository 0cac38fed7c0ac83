package io.foreshard.partitions;

import com.google.common.collect.Comparators;
import io.foreshard.configuration.Endpoint;
import io.foreshard.configuration.Secret;
import io.foreshard.configuration.TlsConfiguration;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.StoreException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * How to reach a partition and how long to try. Immutable; the password is never shown.
 *
 * @param database PostgreSQL: its name; Redis: its number
 * @param user empty for the default
 * @param password empty for none
 * @param maximumConnections of this process to the store, at least 1
 * @param timeouts how long to wait for what
 * @param retryWindow how long the receipt of a batch is kept
 * @param gate every store and pool that is opened with these options passes it; if it is empty, nothing verifies the store
 * @param reachability is shared by all options that are derived from these
 * @param durability is shared in the same way
 */
public record PartitionOptions(
        PartitionId id,
        Kind kind,
        String host,
        int port,
        String database,
        Optional<String> user,
        Optional<Secret> password,
        TlsConfiguration tls,
        int maximumConnections,
        Timeouts timeouts,
        Duration retryWindow,
        Optional<StoreGate> gate,
        Reachability reachability,
        Durability durability,
        IdleConnections idleConnections) {

    /** Long enough for a client to give up for good, short enough to keep few operations. */
    public static final Duration DEFAULT_RETRY_WINDOW = Duration.ofMinutes(1);

    public PartitionOptions {
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("partition " + id + ": port " + port + ": expected 1 to 65535");
        }
        if (maximumConnections < 1) {
            throw new IllegalArgumentException(
                    "partition " + id + ": " + maximumConnections + " connections: expected at least 1");
        }
        if (retryWindow.isNegative() || retryWindow.isZero()) {
            throw new IllegalArgumentException(
                    "partition " + id + ": retry window " + retryWindow + ": expected more than nothing");
        }
        if (kind == Kind.REDIS && !database.matches("[0-9]{1,5}")) {
            throw new IllegalArgumentException(
                    "partition " + id + ": Redis database '" + database + "': expected its number, usually 0");
        }
    }

    /** What keeps the data. */
    public enum Kind {
        POSTGRES,
        REDIS
    }

    /** What a pool for PostgreSQL keeps while it has nothing to do. */
    public enum IdleConnections {
        /** For the few processes that move items: a new connection takes several round trips, and a frozen item would wait for it. */
        SEVERAL,
        /** For processes of which there may be so many that they would fill the server. */
        ONE
    }

    /** Plain text, user and password of the server's default, 8 connections. Neither the store's identity nor its durability is verified. */
    public static PartitionOptions of(PartitionId id, Kind kind, String host, int port, String database) {
        return new PartitionOptions(
                id,
                kind,
                host,
                port,
                database,
                Optional.empty(),
                Optional.empty(),
                TlsConfiguration.NONE,
                8,
                Timeouts.DEFAULT,
                DEFAULT_RETRY_WINDOW,
                Optional.empty(),
                new Reachability(id),
                new Durability(false),
                IdleConnections.SEVERAL);
    }

    public PartitionOptions withCredentials(Optional<String> newUser, Optional<Secret> newPassword) {
        return with(draft -> {
            draft.user = newUser;
            draft.password = newPassword;
        });
    }

    public PartitionOptions withAddress(String newHost, int newPort, String newDatabase) {
        return with(draft -> {
            draft.host = newHost;
            draft.port = newPort;
            draft.database = newDatabase;
        });
    }

    public PartitionOptions withTls(TlsConfiguration newTls) {
        return with(draft -> draft.tls = newTls);
    }

    public PartitionOptions withMaximumConnections(int connections) {
        return with(draft -> draft.maximumConnections = connections);
    }

    public PartitionOptions withTimeouts(Timeouts newTimeouts) {
        return with(draft -> draft.timeouts = newTimeouts);
    }

    public PartitionOptions withRetryWindow(Duration window) {
        return with(draft -> draft.retryWindow = window);
    }

    public PartitionOptions withGate(StoreGate newGate) {
        return with(draft -> draft.gate = Optional.of(newGate));
    }

    public PartitionOptions withDurability(boolean isRequired) {
        return with(draft -> draft.durability = new Durability(isRequired));
    }

    public PartitionOptions withIdleConnections(IdleConnections kept) {
        return with(draft -> draft.idleConnections = kept);
    }

    private PartitionOptions with(Consumer<OptionsDraft> change) {
        OptionsDraft draft = new OptionsDraft();
        change.accept(draft);
        return new PartitionOptions(
                id,
                kind,
                draft.host,
                draft.port,
                draft.database,
                draft.user,
                draft.password,
                draft.tls,
                draft.maximumConnections,
                draft.timeouts,
                draft.retryWindow,
                draft.gate,
                reachability,
                draft.durability,
                draft.idleConnections);
    }

    /** The components that a copy may change. */
    private final class OptionsDraft {
        String host = host();
        int port = port();
        String database = database();
        Optional<String> user = user();
        Optional<Secret> password = password();
        TlsConfiguration tls = tls();
        int maximumConnections = maximumConnections();
        Timeouts timeouts = timeouts();
        Duration retryWindow = retryWindow();
        Optional<StoreGate> gate = gate();
        Durability durability = durability();
        IdleConnections idleConnections = idleConnections();
    }

    /** Returns the servers that {@code host} names: one, or a primary and its standbys. */
    public List<Endpoint> endpoints() {
        return Arrays.stream(host.split(","))
                .map(String::strip)
                .map(this::endpoint)
                .toList();
    }

    /** One of several hosts may have a port of its own; an IPv6 address has more colons than one. */
    private Endpoint endpoint(String one) {
        boolean hasPort = one.startsWith("[") ? one.contains("]:") : one.matches("[^:]+:[0-9]+");
        return hasPort ? Endpoint.parse(one) : new Endpoint(one, port);
    }

    /** What messages call it: kind, host, port and database. */
    public String address() {
        return (kind == Kind.POSTGRES ? "postgresql://" : "redis://") + host + ":" + port + "/" + database;
    }

    /** What a call fails with that got no connection, since others took all of them for too long. */
    public StoreException overloaded() {
        return failure(StoreException.Code.OVERLOADED, "is busy with other calls", null);
    }

    /** A failure whose message names the partition and its address. */
    public StoreException failure(StoreException.Code code, String what, @Nullable Throwable cause) {
        return new StoreException(code, "partition " + id + " (" + address() + ") " + what, cause);
    }

    @Override
    public String toString() {
        return "PartitionOptions[" + id + " at " + address() + "]";
    }

    /**
     * How long to wait.
     *
     * @param connect for a server to accept a connection, and for a connection from the pool
     * @param statement for the server to finish one operation; it gives up then, and nothing has happened
     * @param socket for an answer; more than {@code statement}, so that the server gives up first
     */
    public record Timeouts(Duration connect, Duration statement, Duration socket) {
        public static final Timeouts DEFAULT =
                new Timeouts(Duration.ofSeconds(3), Duration.ofSeconds(5), Duration.ofSeconds(8));

        private static final int LOGIN_FACTOR = 5;
        private static final Duration LONG_LOGIN = Duration.ofSeconds(15);

        /** Returns how long a login at one host may take. With TLS and SCRAM, it needs up to eight round trips, and the first one of a JVM takes seconds more. */
        public Duration login() {
            return Comparators.max(connect, Comparators.min(connect.multipliedBy(LOGIN_FACTOR), LONG_LOGIN));
        }

        public Timeouts {
            if (connect.toMillis() < 1 || statement.toMillis() < 1 || socket.compareTo(statement) <= 0) {
                throw new IllegalArgumentException("timeouts connect " + connect + ", statement " + statement
                        + ", socket " + socket + ": expected positive ones and socket above statement");
            }
        }
    }
}
