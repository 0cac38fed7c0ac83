package io.foreshard.jdbc;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.HikariPool;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The connection pools of the partitions, each opened when it is first needed. Thread-safe. */
final class Pools implements AutoCloseable {

    /**
     * A pool waits for all of its timeout even if the server refuses immediately. The caller gets control back after this time, asks
     * whether the customer has another home by now, and returns if not.
     */
    private static final long BORROW_MILLIS = 500;

    private final PoolSettings configuration;
    private final Map<Key, HikariDataSource> pools = new ConcurrentHashMap<>();
    private volatile boolean closed;

    private record Key(String server, boolean reusesSessions) {}

    Pools(PoolSettings configuration) {
        this.configuration = configuration;
    }

    /** Returns a session that may have the state of its last borrower, as one of any pool does. */
    PartitionSession borrow(Location location) throws SQLException {
        return borrow(location, new Key(location.server(), true));
    }

    /**
     * Returns a session that nobody has used, from a second pool that lends each of its sessions once. Resetting a used one would also undo what the driver,
     * the pool and a pooler have set when they connected.
     */
    PartitionSession borrowUnused(Location location) throws SQLException {
        return borrow(location, new Key(location.server(), false));
    }

    private PartitionSession borrow(Location location, Key key) throws SQLException {
        checkOpen();
        HikariDataSource source = pools.get(key);
        if (source == null) {
            HikariConfig config = configuration.of(location);
            if (!key.reusesSessions()) {
                config.setPoolName(config.getPoolName() + "-moved");
                config.setMinimumIdle(0);
            }
            source = pools.computeIfAbsent(key, same -> new HikariDataSource(config));
        }
        checkOpen();
        HikariPool pool = (HikariPool) source.getHikariPoolMXBean();
        Connection connection;
        try {
            connection = pool.getConnection(BORROW_MILLIS);
        } catch (SQLException e) {
            if (isUnusable(pool, e) && pools.remove(key, source)) {
                source.close();
            }
            throw e;
        }
        try {
            return new PartitionSession(location, pool, connection, key.reusesSessions());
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
