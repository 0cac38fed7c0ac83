package io.foreshard.benchmarks.tables;

import io.foreshard.configuration.GroupedTable;
import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.tables.TableGroupInstallation;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The tables of a shop in one PostgreSQL that writes to disk before it answers; not thread-safe. */
final class Shop implements AutoCloseable {

    static final String GROUP = "shop";
    static final int PURCHASE_ROWS = 4;
    static final PostgresOptions SERVER =
            PostgresOptions.durable().with("shared_buffers", "256MB").with("max_wal_size", "4GB");

    private static final int COUNT_TIMEOUT_SECONDS = 600;

    private static final TableGroupConfiguration TABLES = new TableGroupConfiguration(
            GROUP,
            "customer_id",
            List.of(
                    new GroupedTable("customers", "id", null),
                    new GroupedTable("orders", null, null),
                    new GroupedTable("order_lines", null, "orders")),
            List.of("plain.customers", "plain.orders", "plain.order_lines"),
            List.of());

    private static final String SCHEMA = """
            CREATE TABLE customers (id bigint PRIMARY KEY, name text NOT NULL, balance bigint NOT NULL DEFAULT 0);
            CREATE TABLE orders (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), customer_id bigint NOT NULL REFERENCES customers, amount integer NOT NULL);
            CREATE INDEX ON orders (customer_id);
            CREATE UNIQUE INDEX ON orders (id, customer_id);
            CREATE TABLE order_lines (order_id uuid NOT NULL REFERENCES orders, number integer NOT NULL, article text NOT NULL, PRIMARY KEY (order_id, number))""";

    /** An order of three lines, and what the customer owes. */
    private static final List<String> PURCHASE = List.of(
            "WITH o AS (INSERT INTO orders (customer_id, amount) VALUES (%1$s, 7) RETURNING id)"
                    + " INSERT INTO order_lines SELECT id, n, 'pen' FROM o, generate_series(1, 3) n",
            "UPDATE customers SET balance = balance + 7 WHERE id = %1$s");

    private final PartitionId id;
    private final PostgresServer server;
    private final PartitionStore store;

    /** @param home where all customers are */
    Shop(PartitionId id, Path folder, List<PartitionId> partitions, PartitionId home) throws SQLException {
        this(id, PostgresServer.start(folder.resolve(id.name()), SERVER), SCHEMA, partitions, home);
    }

    /** Closing the shop stops the server. The schema creates the three tables, with any further columns. */
    Shop(PartitionId id, PostgresServer server, String schema, List<PartitionId> partitions, PartitionId home)
            throws SQLException {
        this.id = id;
        this.server = server;
        PartitionOptions options = PartitionOptions.of(
                        id, PartitionOptions.Kind.POSTGRES, "127.0.0.1", server.port(), server.database())
                .withCredentials(Optional.of(server.user()), Optional.empty());
        execute(schema);
        try (TableGroupInstallation installation = new TableGroupInstallation(options, TABLES, server.user())) {
            installation.install(Optional.of(home));
        }
        execute("CREATE SCHEMA plain; SET search_path = plain; " + schema);
        this.store = PartitionStores.open(options);
        store.initialize(new DefaultRule(partitions, 1).withTableGroups(Map.of(GROUP, home)));
    }

    PartitionId id() {
        return id;
    }

    PartitionStore store() {
        return store;
    }

    CommandOutcome obey(ItemId item, StoreCommand command) {
        CommandOutcome outcome = store.execute(item, command);
        if (!outcome.done()) {
            throw new IllegalStateException(id + " refuses " + command + " of " + item + ": " + outcome.why());
        }
        return outcome;
    }

    Connection connect() throws SQLException {
        return DriverManager.getConnection(server.jdbcUrl(), server.user(), "");
    }

    void execute(String sql) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** A customer with about this many rows in all tables, which are on the disk before anything is measured. */
    void addCustomer(long customer, long rows) throws SQLException {
        execute("INSERT INTO customers (id, name) VALUES (" + customer + ", 'Ann');"
                + " INSERT INTO orders (customer_id, amount) SELECT " + customer + ", 7 FROM generate_series(1, "
                + rows / PURCHASE_ROWS
                + "); INSERT INTO order_lines SELECT id, n, 'pen' FROM orders, generate_series(1, 3) n WHERE customer_id = "
                + customer);
        execute("VACUUM ANALYZE");
        execute("CHECKPOINT");
    }

    long ordersAndLines(long customer) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(COUNT_TIMEOUT_SECONDS);
            ResultSet row = statement.executeQuery("SELECT count(DISTINCT orders.id) + count(order_id) FROM orders"
                    + " LEFT JOIN order_lines ON order_id = orders.id WHERE customer_id = " + customer);
            row.next();
            return row.getLong(1);
        }
    }

    static void purchase(Connection connection, long customer) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : PURCHASE) {
                statement.execute(sql.formatted(customer));
            }
        }
        connection.commit();
    }

    @Override
    public void close() {
        store.close();
        server.close();
    }
}
