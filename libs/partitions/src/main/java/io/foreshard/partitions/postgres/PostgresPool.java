package io.foreshard.partitions.postgres;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.foreshard.configuration.Endpoint;
import io.foreshard.configuration.TlsConfiguration;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.StoreGate;
import io.foreshard.partitions.tls.TlsSockets;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.postgresql.PGConnection;

/** Connections to one PostgreSQL, and one statement on one of them. None is lent while the gate of its options is closed or its partition is down. Thread-safe. */
public final class PostgresPool implements AutoCloseable {

    /**
     * An idle connection is used without asking whether it is alive, which would cost a round trip: a dead one is found
     * when it is used, and the operation is repeated on a new one.
     */
    private static final String ALIVE_BYPASS = "com.zaxxer.hikari.aliveBypassWindowMs";

    private static final Duration ALIVE_BYPASS_WINDOW = Duration.ofMinutes(10);
    private static final Duration KEEP_ALIVE = Duration.ofMinutes(1);

    /**
     * The server ends a session, and frees its locks, 30 seconds after its client has vanished. These are statements, because poolers refuse unknown start-up
     * parameters.
     */
    static final String KEEP_ALIVE_SETTINGS = "SET tcp_keepalives_idle = 10; SET tcp_keepalives_interval = 5;"
            + " SET tcp_keepalives_count = 4; SET tcp_user_timeout = '30s'";

    /** A standby answers reads from the past, and the old primary may come back as one under the same address. */
    static final String REQUIRE_PRIMARY = "DO $$ BEGIN IF pg_is_in_recovery() THEN RAISE cannot_connect_now"
            + " USING MESSAGE = 'this server is a standby; expected the primary'; END IF; END $$";

    /** A database that is not initialized yet has nothing to warm up, and one that cannot do it is used as it is. */
    private static final String WARM_UP =
            "DO $$ BEGIN PERFORM foreshard.warm_up(); EXCEPTION WHEN OTHERS THEN NULL; END $$";

    /**
     * Statistics may say that a table is empty while it holds a million new rows: the checks of foreign keys would then read all of it for each row. The server
     * ends a transaction that nobody continues, since it holds back vacuum. Pages go to the disk as they are written: in one burst they would hold up the
     * commits of others. A user timeout would also end a COPY whose reader pauses, such as an export into a pipe, so the keep-alives work alone.
     */
    private static final String BULK_SETTINGS =
            "SET statement_timeout = 0; SET tcp_user_timeout = 0; SET lock_timeout = '1s'; SET intervalstyle = 'postgres';"
                    + " SET enable_seqscan = off; SET idle_in_transaction_session_timeout = '2min'; SET backend_flush_after = '256kB';"
                    + " SELECT set_config('transaction_timeout', '0', false) WHERE current_setting('transaction_timeout', true) IS NOT NULL";

    private static final Duration BULK_TIMEOUT = Duration.ofMinutes(30);

    /** While others use the pooler, two connections do not always meet. */
    private static final int SESSION_CHECKS = 5;

    /** Work on a connection. */
    public interface Work<T> {
        T on(Connection connection) throws SQLException;
    }

    private final PartitionOptions options;

    private final ProvenConnections connections;
    private final HikariDataSource pool;
    private final Runnable evictConnections;

    public PostgresPool(PartitionOptions options) {

        this.options = options;

        if (System.getProperty(ALIVE_BYPASS) == null) {
            System.setProperty(ALIVE_BYPASS, Long.toString(ALIVE_BYPASS_WINDOW.toMillis()));
        }
        HikariConfig configuration = configuration(options);
        this.connections =
                new ProvenConnections(options, configuration.getJdbcUrl(), configuration.getDataSourceProperties());
        configuration.setDataSource(connections);
        this.pool = new HikariDataSource(configuration);
        this.evictConnections = pool.getHikariPoolMXBean()::softEvictConnections;
        options.gate().ifPresent(gate -> gate.addPool(evictConnections));
    }

    /** Reads, on a second connection if the first is dead. */
    public <T> T read(Work<T> work) {
        return run(work, true, () -> once(work));
    }

    /** Work that may be repeated without harm, on a second connection if the first is dead. */
    public <T> T write(Work<T> work) {
        return run(work, false, () -> once(work));
    }

    /**
     * Takes a connection out of the pool until the result is closed.
     *
     * @throws StoreException if none can be had
     */
    public Reserved reserve() {
        return new Reserved(connection());
    }

    /** A connection that one thread keeps for several statements. */
    public final class Reserved implements AutoCloseable {

        private final Connection connection;

        private Reserved(Connection connection) {
            this.connection = connection;
        }

        /** As {@link PostgresPool#write}: if this connection is dead, the work is repeated on another one. */
        public <T> T write(Work<T> work) {
            return run(work, false, () -> work.on(connection));
        }

        @Override
        public void close() throws SQLException {
            connection.close();
        }
    }

    private interface Attempt<T> {
        T run() throws SQLException;
    }

    /** Several statements that take effect together or not at all. */
    public static <T> T transaction(Connection connection, Work<T> work) throws SQLException {
        connection.setAutoCommit(false);
        try {
            T result = work.on(connection);
            connection.commit();
            return result;
        } catch (SQLException | RuntimeException e) {
            connection.rollback();
            throw e;
        } finally {
            connection.setAutoCommit(true);
        }
    }

    /**
     * A pooler in transaction mode, such as PgBouncer's, gives every transaction another session: settings, prepared statements and the look for the
     * primary would be those of somebody else. Two connections that share a session show it.
     *
     * @throws StoreException BROKEN if there is one
     */
    void requireSessions() {
        if (options.maximumConnections() == 1 || read(PostgresPool::isDirect)) {
            return;
        }
        for (int i = 0; i < SESSION_CHECKS; i++) {
            try (Connection one = connection();
                    Connection other = connection()) {
                if (session(one) == session(other)) {
                    throw options.failure(
                            StoreException.Code.BROKEN,
                            "is behind a connection pooler in"
                                    + " transaction mode, which loses settings and prepared statements; connect to"
                                    + " PostgreSQL itself, or set pool_mode=session for this database",
                            null);
                }
            } catch (SQLException e) {
                throw PostgresFailures.answering(options, true, e);
            }
        }
    }

    private static boolean isDirect(Connection connection) throws SQLException {
        return session(connection) == connection.unwrap(PGConnection.class).getBackendPID();
    }

    private static int session(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT pg_backend_pid()")) {
            row.next();
            return row.getInt(1);
        }
    }

    @Override
    public void close() {
        options.gate().ifPresent(gate -> gate.removePool(evictConnections));
        connections.stopRetrying();
        pool.close();
    }

    private <T> T run(Work<T> work, boolean reads, Attempt<T> firstAttempt) {
        boolean unanswered;
        try {
            return firstAttempt.run();
        } catch (SQLException first) {
            boolean standby = PostgresFailures.isReadOnly(first);
            if (!(standby || PostgresFailures.isConnectionFailure(first)) || isTimeout(first)) {
                throw PostgresFailures.answering(options, reads, first);
            }
            unanswered = !reads && !standby;
        }
        // The server went away meanwhile: what idles in the pool is as dead as this one was.
        pool.getHikariPoolMXBean().softEvictConnections();
        try {
            return once(work);
        } catch (SQLException second) {
            StoreException failure = PostgresFailures.answering(options, reads, second);
            throw unanswered ? outcomeOfFirstUnknown(failure) : failure;
        } catch (StoreException unreachable) {
            throw unanswered ? outcomeOfFirstUnknown(unreachable) : unreachable;
        }
    }

    private <T> T once(Work<T> work) throws SQLException {
        try (Connection connection = connection()) {
            return work.on(connection);
        }
    }

    /**
     * A new connection outside the pool, for statements about all rows of a large customer; the caller's to close. It may be busy for minutes, and be left in the
     * middle of a COPY.
     */
    public Connection bulkConnection() {
        try {
            Connection connection = passed(connections.open(Map.of("socketTimeout", seconds(BULK_TIMEOUT))));
            try (Statement statement = connection.createStatement()) {
                statement.execute(pool.getConnectionInitSql() + "; " + BULK_SETTINGS);
                return connection;
            } catch (SQLException e) {
                connection.close();
                throw e;
            }
        } catch (SQLException e) {
            throw PostgresFailures.connecting(options, e);
        }
    }

    /** Runs a transaction about all rows of a customer, which may take minutes. */
    public <T> T inLongTransaction(Work<T> work) {
        try (Connection connection = bulkConnection()) {
            return transaction(connection, work);
        } catch (SQLException e) {
            throw PostgresFailures.answering(options, false, e);
        }
    }

    /** Opening this very connection may have closed the gate. */
    private Connection passed(Connection connection) throws SQLException {
        try {
            options.gate().ifPresent(StoreGate::requireOpen);
            return connection;
        } catch (StoreException e) {
            connection.close();
            throw e;
        }
    }

    Connection connection() {
        // The audit must not wait for the probe, whose check through this pool waits for the audit.
        if (options.gate().filter(StoreGate::isExaminingThread).isEmpty()) {
            options.reachability().requireUp();
        }
        try {
            return passed(pool.getConnection());
        } catch (SQLException e) {
            // A pool without connections is not busy: its first login is still waiting for the server.
            if (PostgresFailures.isTimeout(e) && pool.getHikariPoolMXBean().getTotalConnections() == 0) {
                throw options.failure(
                        StoreException.Code.UNREACHABLE, "cannot be reached; no login has completed yet", e);
            }
            throw PostgresFailures.connecting(options, e);
        }
    }

    private static boolean isTimeout(SQLException failure) {
        return failure.getCause() instanceof java.net.SocketTimeoutException;
    }

    /** The server may still be working on the first attempt, or have committed it, whatever became of the second. */
    private static StoreException outcomeOfFirstUnknown(StoreException second) {
        return new StoreException(StoreException.Code.OUTCOME_UNKNOWN, String.valueOf(second.getMessage()), second);
    }

    static HikariConfig configuration(PartitionOptions options) {
        HikariConfig config = new HikariConfig();
        config.setPoolName("partition-" + options.id());
        List<String> hosts =
                options.endpoints().stream().map(Endpoint::toString).toList();
        config.setJdbcUrl("jdbc:postgresql://" + String.join(",", hosts) + "/"
                + URLEncoder.encode(options.database(), StandardCharsets.UTF_8));
        config.setMaximumPoolSize(options.maximumConnections());
        // A new one takes several round trips, and a frozen item may wait for it.
        config.setMinimumIdle(Math.min(4, options.maximumConnections()));
        config.setKeepaliveTime(KEEP_ALIVE.toMillis());
        config.setConnectionTimeout(Math.max(250, options.timeouts().connect().toMillis()));
        // A store that is down at start is reported by the first operation, and used once it is back.
        config.setInitializationFailTimeout(-1);
        // Without it the pool asks its first connection: if that one breaks meanwhile, it refuses all later ones.
        config.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
        config.setConnectionInitSql(sessionSetup(options.timeouts()));
        config.addDataSourceProperty("ApplicationName", "foreshard");
        config.addDataSourceProperty("tcpKeepAlive", "true");
        config.addDataSourceProperty(
                "connectTimeout", seconds(options.timeouts().connect()));
        config.addDataSourceProperty(
                "loginTimeout", seconds(options.timeouts().login().multipliedBy(hosts.size())));
        if (hosts.size() > 1) {
            config.addDataSourceProperty("targetServerType", "primary");
            config.addDataSourceProperty("hostRecheckSeconds", "1"); // how long a standby is taken for one
        }
        config.addDataSourceProperty("socketTimeout", seconds(options.timeouts().socket()));
        addTls(config, options.tls());
        return config;
    }

    private static String sessionSetup(PartitionOptions.Timeouts timeouts) {
        return String.join(
                "; ",
                // The final copy of a freeze is read by a statement after the drain: it needs a snapshot of its own.
                "SET default_transaction_isolation = 'read committed'",
                "SET synchronous_commit = on; SET jit = off; SET plan_cache_mode = force_generic_plan",
                "SET statement_timeout = " + timeouts.statement().toMillis(),
                // A proxy or a pooler answers keep-alives for a client that has vanished.
                "SET idle_in_transaction_session_timeout = "
                        + timeouts.socket().multipliedBy(2).toMillis(),
                KEEP_ALIVE_SETTINGS,
                REQUIRE_PRIMARY,
                WARM_UP);
    }

    private static void addTls(HikariConfig config, TlsConfiguration tls) {
        config.addDataSourceProperty("sslmode", tls.enabled() ? "verify-full" : "disable");
        if (tls.enabled()) {
            config.addDataSourceProperty("sslfactory", TlsSockets.class.getName());
            tls.caFile().ifPresent(file -> config.addDataSourceProperty("sslrootcert", file));
            tls.certificateFile().ifPresent(file -> config.addDataSourceProperty("sslcert", file));
            tls.keyFile().ifPresent(file -> config.addDataSourceProperty("sslkey", file));
        }
    }

    /** The driver counts in whole seconds, and 0 would mean no limit. */
    private static String seconds(Duration duration) {
        return Long.toString(Math.max(1, (duration.toMillis() + 999) / 1000));
    }
}
