package io.foreshard.partitions.postgres;

import com.google.common.base.Throwables;
import com.zaxxer.hikari.HikariConfig;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.runtime.DaemonThreads;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;

/**
 * Connects a ping to the primary among the hosts of an address. The driver would try them in turn, and each silent one would delay the detection of an
 * outage by a timeout, so they are tried together. Thread-safe; blocks.
 */
final class PrimarySearch {
    private final List<ProvenConnections> hosts;
    private final ThreadFactory threads = DaemonThreads.named("ping-login");

    PrimarySearch(PartitionOptions options) {
        this.hosts = options.endpoints().stream()
                .map(host -> connectionsTo(host.toString(), options))
                .toList();
    }

    private static ProvenConnections connectionsTo(String host, PartitionOptions options) {
        HikariConfig alone =
                PostgresSettings.configuration(options.withAddress(host, options.port(), options.database()));
        Properties settings = PostgresSettings.configuration(options).getDataSourceProperties();
        // The server still has to be a primary, and the login gets the time for one host.
        settings.putAll(alone.getDataSourceProperties());
        return new ProvenConnections(options, alone.getJdbcUrl(), settings);
    }

    /**
     * Returns the first connection that is made, which must not touch the store's data.
     *
     * @throws SQLException the failure of the last host, as from the driver, once all have failed
     */
    Connection connect(Map<String, String> overrides) throws SQLException {
        CompletableFuture<Connection> first = new CompletableFuture<>();
        List<CompletableFuture<Void>> logins =
                hosts.stream().map(host -> startLogin(host, overrides, first)).toList();
        var _ = CompletableFuture.allOf(logins.toArray(CompletableFuture<?>[]::new))
                .exceptionally(any -> null)
                .thenCompose(ended -> logins.getLast())
                .handle((nothing, failure) -> failure != null && first.completeExceptionally(failure));
        return await(first);
    }

    private CompletableFuture<Void> startLogin(
            ProvenConnections host, Map<String, String> overrides, CompletableFuture<Connection> first) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        Runnable login = () -> {
            try {
                Connection connection = host.openWithoutProof(overrides);
                if (!first.complete(connection)) {
                    connection.close();
                }
                ended.complete(null);
            } catch (SQLException | RuntimeException e) {
                ended.completeExceptionally(e);
            }
        };
        threads.newThread(login).start();
        return ended;
    }

    private static Connection await(CompletableFuture<Connection> first) throws SQLException {
        try {
            return first.get();
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNull(e.getCause());
            Throwables.throwIfUnchecked(cause);
            throw (SQLException) cause;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            if (!first.cancel(false) && !first.isCompletedExceptionally()) {
                first.join().close();
            }
            throw new SQLException("the login was interrupted", e);
        }
    }
}
