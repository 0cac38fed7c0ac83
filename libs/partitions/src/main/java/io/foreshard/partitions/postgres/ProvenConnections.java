package io.foreshard.partitions.postgres;

import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.StoreGate;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.postgresql.ds.PGSimpleDataSource;

/** Opens the connections of a pool, and shows the proof of each to the gate before anybody can use it. The password is read anew each time. Thread-safe. */
@SuppressWarnings("serial") // a pool never serializes its source
final class ProvenConnections extends PGSimpleDataSource {

    private final PartitionOptions options;
    private final String url;
    private final Properties settings;

    ProvenConnections(PartitionOptions options, String url, Properties settings) {
        this.options = options;
        this.url = url;
        this.settings = settings;
    }

    @Override
    public Connection getConnection() throws SQLException {
        return open(Map.of());
    }

    /** @param overrides replace settings of the driver */
    Connection open(Map<String, String> overrides) throws SQLException {
        Properties properties = new Properties();
        properties.putAll(settings);
        properties.putAll(overrides);
        options.user().ifPresent(user -> properties.setProperty("user", user));
        options.password().ifPresent(password -> properties.setProperty("password", password.value()));
        Connection connection = DriverManager.getConnection(url, properties);
        try {
            Optional<StoreGate> gate = options.gate().filter(StoreGate::observesConnections);
            if (gate.isPresent()) {
                gate.get().observe(PostgresStamps.proofOf(connection));
            }
            return connection;
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }
}
