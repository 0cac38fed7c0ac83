package io.foreshard.partitions.postgres;

import com.google.common.util.concurrent.Uninterruptibles;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.PartitionOptions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Semaphore;

/**
 * Keeps writes that wait for a missing standby from stopping reads. Writes may take all connections of a pool but one. A session that waits for the standby
 * outlives its client's timeout, so no further write is sent while such a session is left: they would use up the server's connections. Thread-safe.
 */
final class WriteSlots {

    /** Every role sees the waits of its own sessions. */
    private static final String IS_STALLED = "SELECT EXISTS (SELECT FROM pg_stat_get_activity(NULL)"
            + " WHERE wait_event = 'SyncRep' AND query_start < now() - ? * interval '1 ms')";

    private final PartitionOptions options;
    private final Semaphore free;
    private volatile boolean hasTimedOut;

    WriteSlots(PartitionOptions options) {
        this.options = options;
        this.free = new Semaphore(Math.max(1, options.maximumConnections() - 1), true);
    }

    /** Returns whether the caller has got a slot within the timeout for a connection. */
    boolean take() {
        return Uninterruptibles.tryAcquireUninterruptibly(
                free, options.timeouts().connect());
    }

    /** Returns a slot that was taken, or adds some for a pool that has grown. */
    void release(int slots) {
        free.release(slots);
    }

    /** @throws StoreException OVERLOADED, without sending the write, while earlier ones still wait for the standby */
    <T> T send(Connection connection, PostgresPool.Work<T> write) throws SQLException {
        if (hasTimedOut) {
            if (isStalled(connection)) {
                throw options.failure(
                        StoreException.Code.OVERLOADED, "takes no writes until its synchronous standby answers", null);
            }
            hasTimedOut = false;
        }
        try {
            return write.on(connection);
        } catch (SQLException e) {
            if (PostgresFailures.isSocketTimeout(e)) {
                hasTimedOut = true;
            }
            throw e;
        }
    }

    /** A server that hides its sessions has to remain writable. */
    private boolean isStalled(Connection connection) throws SQLException {
        try {
            long millis = options.timeouts().statement().toMillis();
            return Statements.one(connection, IS_STALLED, row -> row.getBoolean(1), millis);
        } catch (SQLException e) {
            if (!PostgresFailures.NO_PRIVILEGE.equals(e.getSQLState())) {
                throw e;
            }
            return false;
        }
    }
}
