package io.foreshard.jdbc;

import com.zaxxer.hikari.pool.HikariPool;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.postgresql.copy.CopyOperation;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to one partition, borrowed from its pool. Whether a transaction is open is always read from the driver, which knows it from
 * the server. Not thread-safe, except for aborting and releasing.
 */
final class PartitionSession {

    /** How long the server may take to answer a call that does none of the application's work. */
    static final int ANSWER_MILLIS = 3000;

    private static final Logger LOG = LoggerFactory.getLogger(PartitionSession.class);

    private final Location location;
    private final HikariPool pool;
    private final Connection pooled;
    private final boolean isReusable;
    private final Connection driver;
    private final BaseConnection postgres;
    private final Set<Statement> statements = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean released = new AtomicBoolean();
    private @Nullable CopyOperation copy;
    private int statementsWithResults;
    private boolean exposed;

    /** Work on a session. */
    @FunctionalInterface
    interface Work {
        @Nullable
        Object on(PartitionSession session) throws SQLException;
    }

    /** @param isReusable whether the pool may lend the connection again */
    PartitionSession(Location location, HikariPool pool, Connection pooled, boolean isReusable) throws SQLException {
        this.location = location;
        this.pool = pool;
        this.pooled = pooled;
        this.isReusable = isReusable;
        this.driver = pooled.unwrap(Connection.class);
        this.postgres = pooled.unwrap(BaseConnection.class);
    }

    Location location() {
        return location;
    }

    /** The connection for statements. The pool's wrapper would close it, and lose its transaction, when a feature is not supported. */
    Connection driver() throws SQLException {
        checkBorrowed();
        return driver;
    }

    BaseConnection postgres() throws SQLException {
        checkBorrowed();
        return postgres;
    }

    /** Another thread may close the application's connection during a call, and the driver's connection then serves somebody else. */
    private void checkBorrowed() throws SQLException {
        if (released.get()) {
            throw new SQLException("the connection is closed", "08003");
        }
    }

    /** Makes a call of the connection. Settings pass through the pool, which then resets them for the next borrower. */
    @Nullable
    Object call(Call call) throws SQLException {
        if (call.method().getDeclaringClass() != Connection.class) {
            return call.on(postgres());
        }
        return call.on(call.isSetter() ? pooled : driver());
    }

    void setAutoCommit(boolean autoCommit) throws SQLException {
        pooled.setAutoCommit(autoCommit);
    }

    boolean isIdle() {
        return postgres.getTransactionState() == TransactionState.IDLE;
    }

    boolean hasFailedTransaction() {
        return postgres.getTransactionState() == TransactionState.FAILED;
    }

    boolean isBroken() throws SQLException {
        return released.get() || pooled.isClosed() || driver.isClosed();
    }

    /** Ends the open transaction, if there is one. With autocommit it was begun by SQL, and the driver ends it only by SQL. */
    void end(boolean commit) throws SQLException {
        checkBorrowed();
        finish(commit);
    }

    private void finish(boolean commit) throws SQLException {
        if (isIdle()) {
            return;
        }
        if (driver.getAutoCommit()) {
            postgres.execSQLUpdate(commit ? "COMMIT" : "ROLLBACK");
        } else if (commit) {
            driver.commit();
        } else {
            driver.rollback();
        }
    }

    /** Does work during which the connection is given up if the server is silent for this long. A shorter limit stays in force. */
    @Nullable
    Object within(int millis, Work work) throws SQLException {
        int before = driver().getNetworkTimeout();
        if (before != 0 && before <= millis) {
            return work.on(this);
        }
        driver.setNetworkTimeout(Runnable::run, millis);
        try {
            return work.on(this);
        } finally {
            if (!isBroken()) {
                driver.setNetworkTimeout(Runnable::run, before);
            }
        }
    }

    /** The statement is closed when the session is released, at the latest. */
    void add(Statement statement) {
        statements.add(statement);
    }

    void close(Statement statement) throws SQLException {
        statements.remove(statement);
        statement.close();
    }

    /** A statement has been executed here, and the application may read its results until {@link #resultsClosed}. */
    void resultsOpened() {
        statementsWithResults++;
    }

    void resultsClosed() {
        statementsWithResults--;
    }

    /** The application has got an object of the driver, with which it can work here unseen. */
    void expose() {
        exposed = true;
    }

    boolean isExposed() {
        return exposed;
    }

    /** Whether the application holds anything that needs this connection. */
    boolean isNeeded() {
        return exposed || statementsWithResults > 0;
    }

    void copyStarted(CopyOperation operation) {
        copy = operation;
    }

    /** While a COPY is under way, the driver lets every other command wait. */
    boolean isCopying() {
        return copy != null && copy.isActive();
    }

    /** Closes the socket, on which the server rolls back. */
    void abort() {
        if (!released.get()) {
            closeSocket();
        }
    }

    /** As {@link #abort}, and the pool gives up its other connections too, since they presumably lead to the same server. */
    void abortWithPool() {
        abort();
        pool.softEvictConnections();
    }

    private void closeSocket() {
        try {
            postgres.abort(Runnable::run);
        } catch (SQLException e) {
            LOG.debug("a connection to partition {} was not aborted", location.partition(), e);
        }
    }

    /** Rolls back what is open and returns the connection to its pool. If that cannot be done safely, the connection is closed. */
    void release() {
        if (released.getAndSet(true)) {
            return;
        }
        try {
            if (!driver.isClosed() && !isCopying() && (isIdle() || !exposed)) {
                reset();
                if (isReusable) {
                    pooled.close();
                } else {
                    pool.evictConnection(pooled);
                }
                return;
            }
        } catch (SQLException e) {
            LOG.debug("a connection to partition {} was not reset, and is closed", location.partition(), e);
        }
        closeSocket();
        if (!isTakenBack()) {
            pool.evictConnection(pooled);
        }
    }

    private void reset() throws SQLException {
        for (Statement statement : statements) {
            close(statement);
        }
        // This bounds the rollback and the pool's own resets. The pool restores its timeout after them.
        pooled.setNetworkTimeout(Runnable::run, ANSWER_MILLIS);
        finish(false);
    }

    /** The pool takes a connection back by itself when it sees that it is broken. */
    private boolean isTakenBack() {
        try {
            return pooled.isClosed();
        } catch (SQLException e) {
            return false;
        }
    }
}
