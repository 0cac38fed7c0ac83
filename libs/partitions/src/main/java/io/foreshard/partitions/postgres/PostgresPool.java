package io.foreshard.partitions.postgres;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.StoreGate;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.Ticker;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.postgresql.PGConnection;

/** Connections to one PostgreSQL, and one statement on one of them. None is lent while the gate of its options is closed or its partition is down. Thread-safe. */
public final class PostgresPool implements AutoCloseable {

    /**
     * An idle connection is used without asking whether it is alive, which would cost a round trip: a dead one is found
     * when it is used, and the operation is repeated on a new one, here or by the caller of {@link #writeOnce}.
     */
    private static final String ALIVE_BYPASS = "com.zaxxer.hikari.aliveBypassWindowMs";

    private static final Duration ALIVE_BYPASS_WINDOW = Duration.ofMinutes(10);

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
    private final ConnectionTurn turn;
    private final WriteSlots slots;
    private final AtomicInteger users = new AtomicInteger(1);

    public PostgresPool(PartitionOptions options) {
        this(options, PostgresSettings.configuration(options), Ticker.SYSTEM);
    }

    /** Opens the pool of a store. The pools of commands that survey the application's tables leave the choice of plans to the server. */
    static PostgresPool ofStore(PartitionOptions options, Ticker ticker) {
        HikariConfig configuration = PostgresSettings.configuration(options);
        // It comes first, because warming up already makes plans.
        configuration.setConnectionInitSql(PostgresSettings.INDEX_PLANS + "; " + configuration.getConnectionInitSql());
        return new PostgresPool(options, configuration, ticker);
    }

    private PostgresPool(PartitionOptions options, HikariConfig configuration, Ticker ticker) {
        this.options = options;
        this.turn = new ConnectionTurn(ticker);
        this.slots = new WriteSlots(options);

        if (System.getProperty(ALIVE_BYPASS) == null) {
            System.setProperty(ALIVE_BYPASS, Long.toString(ALIVE_BYPASS_WINDOW.toMillis()));
        }

        this.connections =
                new ProvenConnections(options, configuration.getJdbcUrl(), configuration.getDataSourceProperties());
        configuration.setDataSource(connections);
        this.pool = new HikariDataSource(configuration);
        this.evictConnections = pool.getHikariPoolMXBean()::softEvictConnections;
        options.gate().ifPresent(gate -> gate.addPool(evictConnections));
    }

    /** Adds a user, for which the pool may open further connections. The pool ends when each user has closed it. */
    synchronized PostgresPool share(int furtherConnections) {
        users.incrementAndGet();
        pool.setMaximumPoolSize(pool.getMaximumPoolSize() + furtherConnections);
        slots.release(furtherConnections);
        return this;
    }

    /** Reads, on a second connection if the first is dead. */
    public <T> T read(Work<T> work) {
        return run(true, () -> withoutSlot(work), () -> withoutSlot(work));
    }

    /**
     * Runs the work, on a second connection if the first is dead. The first attempt may have been applied, or may arrive later, so the work has to be harmless
     * in both cases. A second round trip then waits for the synchronous standby, since the work may only have found what an earlier attempt has committed.
     */
    public <T> T write(Work<T> work) {
        return writeDirectly(connection -> {
            T result = work.on(connection);
            SynchronousCommits.awaitStandby(connection);
            return result;
        });
    }

    /** As {@link #write} without the second round trip, for work that writes whenever it succeeds, or whose effect a failover may undo. */
    public <T> T writeDirectly(Work<T> work) {
        return run(false, () -> once(work), () -> once(work));
    }

    /** As {@link #writeDirectly}, but at most once, for a caller that repeats it itself and has to know of every unanswered attempt. */
    <T> T writeOnce(Work<T> work) {
        try {
            return once(work);
        } catch (SQLException e) {
            if (needsNewConnection(e)) {
                evictConnections.run();
            }
            throw PostgresFailures.answering(options, false, e);
        }
    }

    /**
     * Takes a connection for writes out of the pool until the result is closed.
     *
     * @throws StoreException if none can be had
     */
    public Reserved reserve() {
        long deadlineNanos = System.nanoTime() + options.timeouts().statement().toNanos();
        requireUp();
        while (!slots.take()) {
            if (!isGrowing() || System.nanoTime() - deadlineNanos >= 0) {
                throw options.overloaded();
            }
        }
        try {
            return lend(() -> slots.release(1));
        } catch (RuntimeException | Error e) {
            slots.release(1);
            throw e;
        }
    }

    private Reserved lend(Runnable afterReturn) {
        if (!keepsOne() || !takeTurn()) {
            return new Reserved(connection(), afterReturn);
        }
        try {
            Connection connection = connection();
            return new Reserved(connection, () -> {
                afterReturn.run();
                endTurn(connection);
            });
        } catch (RuntimeException e) {
            turn.release();
            throw e;
        }
    }

    private boolean keepsOne() {
        return options.idleConnections() == PartitionOptions.IdleConnections.ONE;
    }

    private boolean takeTurn() {
        return CurrentTask.isPresent()
                ? turn.takeForTask(ConnectionTurn.TIMEOUT, this::isIdleOrEmpty)
                : turn.takeForRequest();
    }

    /** A quiet pool shrinks by one connection with each turn, and so never loses its last one. */
    private void endTurn(Connection returned) {
        try {
            if (turn.isQuiet() && pool.getHikariPoolMXBean().getIdleConnections() > 1) {
                pool.evictConnection(returned);
            }
        } finally {
            turn.release();
        }
    }

    /** Returns whether the pool is empty because the server had no free slot. */
    boolean lacksSlot() {
        return connections.wasServerFull() && openConnections() == 0;
    }

    private boolean hasIdleConnection() {
        return pool.getHikariPoolMXBean().getIdleConnections() > 0;
    }

    private boolean isIdleOrEmpty() {
        return hasIdleConnection() || openConnections() == 0;
    }

    private int openConnections() {
        return pool.getHikariPoolMXBean().getTotalConnections();
    }

    /**
     * Runs a ping on the connection that a quiet pool keeps, even if the gate is closed or the partition is down.
     *
     * @return false if nothing was sent, because the pool is busy or had no connection free in time
     */
    boolean ping(Duration timeout, Work<?> ping) throws SQLException {
        if (!keepsOne() || !turn.takeForTask(timeout, this::isIdleOrEmpty)) {
            return false;
        }
        Connection connection = null;
        try (Connection idle = hasIdleConnection() ? pool.getConnection() : null) {
            connection = idle;
            if (idle != null) {
                ping.on(idle);
            }
            return idle != null;
        } catch (SQLException e) {
            evictConnections.run();
            throw e;
        } finally {
            Optional.ofNullable(connection).ifPresentOrElse(this::endTurn, turn::release);
        }
    }

    /** A connection that one thread keeps for several statements. */
    public final class Reserved implements AutoCloseable {

        private final Connection connection;
        private final Runnable afterReturn;

        private Reserved(Connection connection, Runnable afterReturn) {
            this.afterReturn = afterReturn;
            this.connection = connection;
        }

        /** As {@link PostgresPool#writeDirectly}: if this connection is dead, the work is repeated on another one, under the same slot. */
        public <T> T write(Work<T> work) {
            return run(false, () -> slots.send(connection, work), () -> withoutSlot(other -> slots.send(other, work)));
        }

        @Override
        public void close() throws SQLException {
            try {
                connection.close();
            } finally {
                afterReturn.run();
            }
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
        if (users.decrementAndGet() > 0) {
            return;
        }
        options.gate().ifPresent(gate -> gate.removePool(evictConnections));
        connections.stopRetrying();
        pool.close();
    }

    private <T> T run(boolean reads, Attempt<T> firstAttempt, Attempt<T> secondAttempt) {
        boolean unanswered;
        try {
            return firstAttempt.run();
        } catch (SQLException first) {
            if (!needsNewConnection(first)) {
                throw PostgresFailures.answering(options, reads, first);
            }
            unanswered = !reads && !PostgresFailures.isReadOnly(first);
        }
        evictConnections.run();
        try {
            return secondAttempt.run();
        } catch (SQLException second) {
            StoreException failure = PostgresFailures.answering(options, reads, second);
            throw unanswered ? outcomeOfFirstUnknown(failure) : failure;
        } catch (StoreException unreachable) {
            throw unanswered ? outcomeOfFirstUnknown(unreachable) : unreachable;
        }
    }

    /** Returns whether the server has gone away or is a standby, in which case the idle connections are no better than the one that has failed. */
    private static boolean needsNewConnection(SQLException failure) {
        return (PostgresFailures.isReadOnly(failure) || PostgresFailures.isConnectionFailure(failure))
                && !PostgresFailures.isSocketTimeout(failure);
    }

    private <T> T once(Work<T> work) throws SQLException {
        try (Reserved reserved = reserve()) {
            return slots.send(reserved.connection, work);
        }
    }

    private <T> T withoutSlot(Work<T> work) throws SQLException {
        requireUp();
        try (Reserved reserved = lend(() -> {})) {
            return work.on(reserved.connection);
        }
    }

    /**
     * A new connection outside the pool, for statements about all rows of a large customer; the caller's to close. It may be busy for minutes, and be left in the
     * middle of a COPY.
     */
    public Connection bulkConnection() {
        try {
            Connection connection = passed(
                    connections.open(Map.of("socketTimeout", PostgresSettings.seconds(PostgresSettings.BULK_TIMEOUT))));
            try (Statement statement = connection.createStatement()) {
                statement.execute(pool.getConnectionInitSql() + "; " + PostgresSettings.BULK_SETTINGS);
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

    private void requireUp() {
        // The audit must not wait for the probe, whose check through this pool waits for the audit.
        if (options.gate().filter(StoreGate::isExaminingThread).isEmpty()) {
            options.reachability().requireUp();
        }
    }

    /**
     * The first burst after a quiet time queues for one connection, while each further login takes many round trips. On a long link, that outlasts the usual
     * wait although nothing is overloaded.
     */
    private Connection borrow() throws SQLException {
        long deadlineNanos = System.nanoTime() + options.timeouts().statement().toNanos();
        while (true) {
            try {
                return pool.getConnection();
            } catch (SQLException e) {
                if (!PostgresFailures.isPoolFull(e) || !isGrowing() || System.nanoTime() - deadlineNanos >= 0) {
                    throw e;
                }
                requireUp();
            }
        }
    }

    private boolean isGrowing() {
        int open = openConnections();
        return keepsOne() && 0 < open && open < options.maximumConnections();
    }

    /** Takes a connection out of turn. */
    Connection connection() {
        requireUp();
        try {
            return passed(borrow());
        } catch (SQLException e) {
            // A pool without connections is not busy: its first login is still waiting for the server.
            if (PostgresFailures.isTimeout(e) && openConnections() == 0) {
                throw options.failure(
                        StoreException.Code.UNREACHABLE, "cannot be reached; no login has completed yet", e);
            }
            throw PostgresFailures.connecting(options, e);
        }
    }

    /** The server may still be working on the first attempt, or have committed it, whatever became of the second. */
    private static StoreException outcomeOfFirstUnknown(StoreException second) {
        return new StoreException(StoreException.Code.OUTCOME_UNKNOWN, String.valueOf(second.getMessage()), second);
    }
}
