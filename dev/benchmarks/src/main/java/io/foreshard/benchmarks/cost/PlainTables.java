package io.foreshard.benchmarks.cost;

import io.foreshard.core.Region;
import io.foreshard.runtime.Resources;
import io.foreshard.servers.PostgresServer;
import io.foreshard.stack.LocalStack;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Uses the stack's databases without Foreshard: each has a table of keys and values for the customers of its region. For one thread. */
final class PlainTables implements LiveClients.Target {
    private static final String ON_CONFLICT = " ON CONFLICT (key) DO UPDATE SET value = excluded.value";
    private static final String WRITE = "INSERT INTO plain VALUES (?, ?)" + ON_CONFLICT;
    private static final String WRITE_ALL =
            "INSERT INTO plain SELECT * FROM unnest(?::text[], ?::bytea[])" + ON_CONFLICT;
    private static final String READ = "SELECT value FROM plain WHERE key = ?";

    private final Resources open = new Resources();
    private final List<Connection> databases = new ArrayList<>();
    private final Consumer<CustomerRequest> log;

    /** @param log gets each request that {@link #perform} has answered */
    PlainTables(LocalStack stack, Consumer<CustomerRequest> log) {
        this.log = log;
        try {
            for (Region region : CostPlan.REGIONS) {
                PostgresServer server = serverIn(region, stack);
                databases.add(
                        open.add(DriverManager.getConnection(server.jdbcUrl(), server.user(), server.password())));
            }
        } catch (SQLException e) {
            open.close();
            throw new IllegalStateException("cannot connect to the stack's PostgreSQL: " + e.getMessage(), e);
        }
    }

    static PostgresServer serverIn(Region region, LocalStack stack) {
        return (PostgresServer)
                stack.component("store " + CostStacks.partitionIn(region)).server();
    }

    void create(List<CustomerRequest> writes) throws SQLException {
        for (int region = 0; region < databases.size(); region++) {
            try (Statement statement = databases.get(region).createStatement()) {
                statement.execute("CREATE TABLE plain (key text PRIMARY KEY, value bytea NOT NULL)");
            }
            int home = region;
            writeAll(
                    home,
                    writes.stream().filter(write -> write.region() == home).toList());
        }
    }

    void writeAll(int region, List<CustomerRequest> writes) throws SQLException {
        try (PreparedStatement statement = databases.get(region).prepareStatement(WRITE_ALL)) {
            statement.setObject(1, writes.stream().map(CustomerRequest::key).toArray(String[]::new));
            statement.setObject(2, writes.stream().map(CustomerRequest::value).toArray(byte[][]::new));
            statement.executeUpdate();
        }
    }

    @Override
    public void perform(CustomerRequest request) throws IOException {
        Connection home = databases.get(CustomerRequest.homeOf(request.customer()));
        try (PreparedStatement statement = home.prepareStatement(request.isWrite() ? WRITE : READ)) {
            statement.setString(1, request.key());
            if (request.isWrite()) {
                statement.setBytes(2, request.value());
                statement.executeUpdate();
            } else if (!statement.executeQuery().next()) {
                throw new IllegalStateException("the table has no value for " + request);
            }
        } catch (SQLException e) {
            throw new IOException(e);
        }
        log.accept(request);
    }

    @Override
    public void close() {
        open.close();
    }
}
