package io.foreshard.partitions.postgres;

import com.google.common.util.concurrent.Uninterruptibles;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.StoreGate;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.postgresql.PGProperty;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.util.PSQLState;

/** Opens the connections of a pool, and shows the proof of each to the gate before anybody can use it. The password is read anew each time. Thread-safe. */
@SuppressWarnings("serial") // a pool never serializes its source
final class ProvenConnections extends PGSimpleDataSource {

    private static final Duration RETRY_PAUSE = Duration.ofMillis(250);
    private static final String TOO_MANY_CONNECTIONS = "53300";

    private final PartitionOptions options;
    private final String url;
    private final Properties settings;
    private volatile String reportedFailure = "";
    private volatile boolean retrying = true;
    private volatile boolean wasServerFull;

    ProvenConnections(PartitionOptions options, String url, Properties settings) {
        this.options = options;
        this.url = url;
        this.settings = settings;
    }

    /**
     * The pool calls this in the background. Its pauses after failures grow to five seconds, for which a server that is back would stay unused. So the pool
     * learns each new reason for an outage, which it passes on to its callers, and the attempts in between are repeated here.
     */
    @Override
    public Connection getConnection() throws SQLException {
        if (wasServerFull) {
            // The server starts a process for each login that it refuses. Callers share the open connections meanwhile.
            Uninterruptibles.sleepUninterruptibly(RETRY_PAUSE);
        }
        while (true) {
            try {
                Connection connection = open(Map.of());
                reportedFailure = "";
                wasServerFull = false;
                return connection;
            } catch (SQLException e) {
                wasServerFull = TOO_MANY_CONNECTIONS.equals(e.getSQLState());
                String failure = e.getClass().getName() + " " + e.getSQLState();
                if (!retrying || !PostgresFailures.isServerAway(e) || !failure.equals(reportedFailure)) {
                    reportedFailure = failure;
                    throw e;
                }
                Uninterruptibles.sleepUninterruptibly(RETRY_PAUSE);
            }
        }
    }

    boolean wasServerFull() {
        return wasServerFull;
    }

    void stopRetrying() {
        retrying = false;
    }

    /** Opens a connection that must not touch the store's data. */
    Connection openWithoutProof(Map<String, String> overrides) throws SQLException {
        Properties properties = new Properties();
        properties.putAll(settings);
        properties.putAll(overrides);
        options.user().ifPresent(user -> properties.setProperty("user", user));
        options.password().ifPresent(password -> properties.setProperty("password", password.value()));
        return logIn(properties);
    }

    /** @param overrides replace settings of the driver */
    Connection open(Map<String, String> overrides) throws SQLException {
        Connection connection = SynchronousCommits.checked(openWithoutProof(overrides));
        try {
            Optional<StoreGate> gate = options.gate().filter(StoreGate::observesConnections);
            if (gate.isPresent()) {
                gate.get().observe(PostgresStamps.proofOf(connection, options.durability()));
            }
            return connection;
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    /** The driver gives its login timeout no type, cause or SQLSTATE of its own, so only the time that has passed separates it from other failures. */
    private Connection logIn(Properties properties) throws SQLException {
        long timeoutNanos = TimeUnit.SECONDS.toNanos(PGProperty.LOGIN_TIMEOUT.getInt(properties));
        long beganNanos = System.nanoTime();
        try {
            return DriverManager.getConnection(url, properties);
        } catch (SQLException e) {
            boolean isUnexplained = e.getCause() == null
                    && PSQLState.CONNECTION_UNABLE_TO_CONNECT.getState().equals(e.getSQLState());
            throw isUnexplained && System.nanoTime() - beganNanos >= timeoutNanos
                    ? new SQLTimeoutException(e.getMessage(), e.getSQLState(), e)
                    : e;
        }
    }
}
