package io.foreshard.jdbc;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.HikariPool;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A connection pool for each partition, opened when it is first needed. Thread-safe. */
final class Pools implements AutoCloseable {

    /**
     * A pool waits for all of its timeout even if the server refuses immediately. The caller gets control back after this time, asks
     * whether the customer has another home by now, and returns if not.
     */
    private static final long BORROW_MILLIS = 500;

    private final PoolSettings configuration;
    private final Map<String, HikariDataSource> pools = new ConcurrentHashMap<>();
    private volatile boolean closed;

    Pools(PoolSettings configuration) {
        this.configuration = configuration;
    }

    PartitionSession borrow(Location location) throws SQLException {
        checkOpen();
        HikariDataSource source = pools.get(location.server());
        if (source == null) {
            HikariConfig config = configuration.of(location);
            source = pools.computeIfAbsent(location.server(), server -> new HikariDataSource(config));
        }
        checkOpen();
        HikariPool pool = (HikariPool) source.getHikariPoolMXBean();
        Connection connection;
        try {
            connection = pool.getConnection(BORROW_MILLIS);
        } catch (SQLException e) {
            if (isUnusable(pool, e) && pools.remove(location.server(), source)) {
                source.close();
            }
            throw e;
        }
        try {
            return new PartitionSession(location, pool, connection);
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    /** A pool whose first connection broke during its setup has learned no isolation level, and fails to set it on every later one. */
    private static boolean isUnusable(HikariPool pool, SQLException timeout) {
        Throwable setup = timeout.getCause();
        return setup != null
                && setup.getCause() instanceof SQLException refused
                && "0A000".equals(refused.getSQLState())
                && pool.getTotalConnections() == 0;
    }

    private void checkOpen() throws SQLException {
        if (closed) {
            close(); // a pool may have been opened meanwhile
            throw new SQLException("the data source is closed", "55000");
        }
    }

    @Override
    public void close() {
        closed = true;
        pools.values().forEach(HikariDataSource::close);
    }
}
