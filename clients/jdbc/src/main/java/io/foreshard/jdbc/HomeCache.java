package io.foreshard.jdbc;

import java.io.IOException;
import java.net.URI;
import java.sql.SQLException;
import java.sql.SQLInvalidAuthorizationSpecException;
import java.sql.SQLNonTransientException;
import java.sql.SQLTransientConnectionException;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The customers' homes as the sidecar knows them. A home is kept until its partition refuses the customer or does not answer: an old one costs a refused
 * transaction and is never wrong. Thread-safe.
 */
final class HomeCache implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(HomeCache.class);
    private static final int MAX_CUSTOMERS = 100_000;
    private static final int MAX_IDLE_CONNECTIONS = 8;

    private final URI sidecar;
    private final String group;
    private final Map<String, Location> known = Collections.synchronizedMap(new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Location> eldest) {
            return size() > MAX_CUSTOMERS;
        }
    });
    private final Map<String, Location> partitions = new ConcurrentHashMap<>();
    private final ServerVerdicts verdicts = new ServerVerdicts(this::askAboutServer);
    private final RecurringWarning unanswered = new RecurringWarning(LOG);
    private final Deque<SidecarConnection> idle = new ConcurrentLinkedDeque<>();
    private volatile boolean closed;

    HomeCache(URI sidecar, String group) {
        this.sidecar = sidecar;
        this.group = group;
    }

    /** The tables that move together. */
    String group() {
        return group;
    }

    /** The name of all rows of a customer. */
    String itemOf(String customer) {
        return customer + ":" + group;
    }

    Location of(String customer) throws SQLException {
        Location home = known.get(customer);
        return home != null ? home : keep(customer, ask(customer, 0));
    }

    /**
     * The home after this one has refused the customer or does not answer; the same one if there is no other yet.
     *
     * @param successor the partition that the refusal names, or empty; it is believed while the sidecar does not answer
     */
    Location after(Location refused, String customer, String successor) {
        Location home = known.get(customer);
        if (home != null && home.epoch() > refused.epoch()) {
            return home;
        }
        try {
            return keep(customer, ask(customer, refused.epoch() + 1));
        } catch (SQLException e) {
            unanswered.warn("a customer cannot be followed to its next home: {}", e.getMessage());
            Location named = partitions.get(successor);
            return named == null ? refused : keep(customer, named.withEpoch(refused.epoch() + 1));
        }
    }

    ServerVerdicts verdicts() {
        return verdicts;
    }

    private void askAboutServer(String partition, String incarnation) throws IOException {
        var _ = call(new String[] {"FORESHARD.SERVER", partition, incarnation});
    }

    /** Returns the certificates of the partition's private authority in PEM. There are none if it has none. */
    List<String> authoritiesOf(Location location) throws SQLException {
        try {
            return call(new String[] {"FORESHARD.AUTHORITY", location.partition()});
        } catch (IOException e) {
            throw new SQLTransientConnectionException(
                    "the sidecar does not say who signs the certificate of " + location.partition() + ": "
                            + e.getMessage(),
                    "08001",
                    e);
        }
    }

    private Location keep(String customer, Location home) {
        known.put(customer, home);
        partitions.put(home.partition(), home);
        return home;
    }

    private Location ask(String customer, long minEpoch) throws SQLException {
        return ask(customer, "FORESHARD.HOME", itemOf(customer), Long.toString(minEpoch));
    }

    /** Asks once; a transient error means that it is worth asking again. */
    Location signUp(String customer) throws SQLException {
        try {
            return keep(customer, ask(customer, "FORESHARD.SIGNUP", itemOf(customer)));
        } catch (SQLTransientConnectionException e) {
            if (e.getCause() instanceof SidecarConnection.ErrorReply reply
                    && reply.code().equals("ERR")) {
                throw new SQLNonTransientException(
                        "customer '" + customer + "' cannot sign up: " + reply.getMessage(), "55000", e);
            }
            throw e;
        }
    }

    private Location ask(String customer, String... command) throws SQLException {
        try {
            return location(call(command));
        } catch (IOException | IllegalArgumentException e) {
            throw failure("where customer '" + customer + "' is: " + e.getMessage(), e);
        }
    }

    /** Asks once. The value may be a secret, so no message quotes it. */
    Optional<String> find(String column, String value, String... options) throws SQLException {
        String[] command = Stream.concat(Stream.of("FORESHARD.FIND", column + ":" + group, value), Stream.of(options))
                .toArray(String[]::new);
        try {
            return call(command).stream().findFirst();
        } catch (IOException e) {
            if (e instanceof SidecarConnection.ErrorReply reply && reply.code().equals("ERR")) {
                throw new SQLNonTransientException(column + " cannot be looked up: " + e.getMessage(), "55000", e);
            }
            throw failure("which customer has a value of " + column + ": " + e.getMessage(), e);
        }
    }

    private SQLException failure(String question, Exception cause) {
        String message = "the sidecar at " + sidecar.getHost() + ":" + sidecar.getPort() + " does not say " + question;
        return switch (cause instanceof SidecarConnection.ErrorReply reply ? reply.code() : "") {
            case "NOAUTH", "WRONGPASS", "NOPERM" -> new SQLInvalidAuthorizationSpecException(message, "28000", cause);
            default -> new SQLTransientConnectionException(message, "08001", cause);
        };
    }

    /** If an idle connection fails, the sidecar may have been restarted. The other idle ones are no better then, so a new one is tried. */
    private List<String> call(String[] command) throws IOException {
        SidecarConnection used = idle.poll();
        if (used != null) {
            try {
                return call(used, command);
            } catch (SidecarConnection.ErrorReply e) {
                used.close();
                throw e;
            } catch (IOException e) {
                used.close();
                closeIdle();
            }
        }
        SidecarConnection created = new SidecarConnection(sidecar);
        try {
            return call(created, command);
        } catch (IOException e) {
            created.close();
            throw e;
        }
    }

    private List<String> call(SidecarConnection connection, String[] command) throws IOException {
        List<String> reply = connection.call(command);
        if (idle.size() < MAX_IDLE_CONNECTIONS) {
            idle.push(connection);
        } else {
            connection.close();
        }
        if (closed) {
            closeIdle(); // a question about a server can outlast the data source
        }
        return reply;
    }

    /** @param reply names and values in turn */
    private static Location location(List<String> reply) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (int i = 0; i + 1 < reply.size(); i += 2) {
            fields.put(reply.get(i), reply.get(i + 1));
        }
        Home home = new Home(
                text(fields.get("partition")),
                text(fields.get("region")),
                text(fields.get("host")),
                Integer.parseInt(text(fields.get("port"))),
                text(fields.get("database")),
                Long.parseLong(text(fields.get("epoch"))));
        return new Location(home, "verify-full".equals(text(fields.get("sslmode"))));
    }

    private static String text(@Nullable String value) {
        if (value == null) {
            throw new IllegalArgumentException("the reply is incomplete; update the sidecar");
        }
        return value;
    }

    @Override
    public void close() {
        closed = true;
        closeIdle();
    }

    private void closeIdle() {
        for (SidecarConnection connection = idle.poll(); connection != null; connection = idle.poll()) {
            try {
                connection.close();
            } catch (IOException e) {
                LOG.debug("a connection to the sidecar was not closed", e);
            }
        }
    }
}
