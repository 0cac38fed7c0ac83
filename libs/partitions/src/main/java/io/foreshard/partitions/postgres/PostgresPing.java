package io.foreshard.partitions.postgres;

import com.zaxxer.hikari.HikariConfig;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.StorePing;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Pings a PostgreSQL. A standby counts as unreachable, as it does for the pools. */
public final class PostgresPing implements StorePing {

    private static final Logger LOG = LoggerFactory.getLogger(PostgresPing.class);

    private final PartitionOptions options;
    private final ProvenConnections connections;
    private volatile @Nullable Connection connection;
    private volatile boolean closed;

    public PostgresPing(PartitionOptions options) {
        this.options = options;
        HikariConfig configuration = PostgresPool.configuration(options);
        this.connections =
                new ProvenConnections(options, configuration.getJdbcUrl(), configuration.getDataSourceProperties());
    }

    @Override
    public void send() {
        try {
            Statements.run(connected(), PostgresPool.REQUIRE_PRIMARY);
        } catch (SQLException e) {
            disconnect();
            throw PostgresFailures.connecting(options, e);
        }
        if (closed) {
            disconnect();
        }
    }

    private Connection connected() throws SQLException {
        Connection open = connection;
        if (open == null) {
            open = connections.openWithoutProof(Map.of("ApplicationName", "foreshard-ping"));
            connection = open;
            Statements.run(open, PostgresPool.KEEP_ALIVE_SETTINGS);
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
