package io.foreshard.partitions.postgres;

import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.StorePing;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pings a PostgreSQL. It uses the connection of a quiet pool, and has one of its own while the pool is busy or empty, so that it never queues behind requests. A
 * standby counts as unreachable, as it does for the pools.
 */
final class PostgresPing implements StorePing {

    private static final Logger LOG = LoggerFactory.getLogger(PostgresPing.class);

    /** The wait for the pool delays the detection of an outage, so it is shorter than that of other tasks. */
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private static final String PING = "SELECT pg_is_in_recovery(), " + PostgresDurability.WEAKNESS;

    private final PartitionOptions options;
    private final PostgresPool pool;
    private final PrimarySearch primary;
    private volatile @Nullable Connection connection;
    private volatile boolean closed;

    /** Belongs to the thread that sends. */
    private boolean hasFailed;

    PostgresPing(PartitionOptions options, PostgresPool pool) {
        this.pool = pool;
        this.options = options;
        this.primary = new PrimarySearch(options);
    }

    @Override
    public void send() {
        try {
            if (pool.ping(hasFailed ? Duration.ZERO : TIMEOUT, this::ask)) {
                disconnect();
            } else {
                ask(connected());
            }
            hasFailed = false;
        } catch (SQLException e) {
            hasFailed = true;
            disconnect();
            throw PostgresFailures.connecting(options, e);
        }
        if (closed || pool.lacksSlot()) {
            disconnect();
        }
    }

    /** Asks the server whether it is a primary, and whether it is durable. The pool restores its own timeout when it gets the connection back. */
    private boolean ask(Connection open) throws SQLException {
        open.setNetworkTimeout(
                Runnable::run, Math.toIntExact(options.timeouts().socket().toMillis()));
        return Statements.one(open, PING, row -> {
            if (row.getBoolean(1)) {
                throw new SQLException(PostgresSettings.IS_STANDBY, PostgresFailures.CANNOT_CONNECT_NOW);
            }
            PostgresDurability.note(row, options.durability());
            return true;
        });
    }

    /**
     * Returns the ping's own connection, and opens it if necessary. A proxy accepts connections for a lost server too, so each answer of a login gets only
     * as long as the attempt to connect.
     */
    private Connection connected() throws SQLException {
        Connection open = connection;
        if (open == null) {
            String timeout = PostgresSettings.seconds(options.timeouts().connect());
            open = primary.connect(Map.of("ApplicationName", "foreshard-ping", "socketTimeout", timeout));
            connection = open;
            Statements.run(open, PostgresSettings.KEEP_ALIVE_SETTINGS);
        }
        return open;
    }

    private void disconnect() {
        Connection open = connection;
        connection = null;
        try {
            if (open != null) {
                open.abort(Runnable::run);
            }
        } catch (SQLException e) {
            LOG.debug("a connection to partition {} was not closed", options.id(), e);
        }
    }

    @Override
    public void close() {
        closed = true;
        disconnect();
    }
}
