package io.foreshard.partitions.tables;

import com.google.common.collect.ImmutableMap;
import io.foreshard.configuration.GroupedTable;
import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.TemporaryFolder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;

/** Two PostgreSQL servers with the tables of a shop, owned by a role of their own; all customers begin in the first one. */
public final class TwoShops implements AutoCloseable {

    public static final PartitionId EU = new PartitionId("eu");
    public static final PartitionId US = new PartitionId("us");

    static final TableGroupConfiguration SHOP = new TableGroupConfiguration(
            "shop",
            "customer_id",
            List.of(
                    new GroupedTable("order_lines", null, "orders"),
                    new GroupedTable("customers", "id", null),
                    new GroupedTable("orders", null, null),
                    new GroupedTable("visits", null, null)),
            List.of("marks"),
            List.of());

    private final TableGroupConfiguration group;
    private final TemporaryFolder folder = TemporaryFolder.create("foreshard-tables");
    private final Map<PartitionId, PostgresServer> servers = Map.of(
            EU, PostgresServer.start(folder.resolve("eu")),
            US, PostgresServer.start(folder.resolve("us")));
    private final Map<PartitionId, PartitionStore> stores;

    public TwoShops() throws SQLException, IOException {
        this("shop.sql", SHOP);
    }

    TwoShops(String schema, TableGroupConfiguration group) throws SQLException, IOException {
        this.group = group;
        for (PartitionId id : List.of(EU, US)) {
            PostgresServer server = server(id);
            try (Connection superuser = connect(id, server.user());
                    Statement statement = superuser.createStatement()) {
                statement.execute("CREATE ROLE app LOGIN; CREATE ROLE mover LOGIN; GRANT ALL ON SCHEMA public TO app;"
                        + " GRANT CREATE ON DATABASE foreshard TO app, mover");
            }
            execute(id, script(schema));
            try (TableGroupInstallation installation = installation(id)) {
                installation.install(Optional.of(EU));
            }
        }
        separateSequences(); // else both servers would give the lines of one order the same numbers
        stores = Map.of(EU, open(EU), US, open(US));
    }

    Map<Finding, List<PartitionId>> findings() {
        try (TableGroupInstallation eu = installation(EU);
                TableGroupInstallation us = installation(US)) {
            return new TableGroupCheck(ImmutableMap.of(EU, eu, US, us)).findings();
        }
    }

    void separateSequences() {
        try (TableGroupInstallation eu = installation(EU);
                TableGroupInstallation us = installation(US)) {
            Map<PartitionId, TableGroupInstallation> both = new LinkedHashMap<>();
            both.put(EU, eu);
            both.put(US, us);
            SequenceSeparation.plan(both, OptionalInt.empty()).forEach(separation -> separation.apply(both));
        }
    }

    private static String script(String name) throws IOException {
        try (InputStream script = Objects.requireNonNull(TwoShops.class.getResourceAsStream(name))) {
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private PartitionStore open(PartitionId id) {
        PartitionStore opened = PartitionStores.open(options(id, "mover"));
        opened.initialize(new DefaultRule(List.of(EU, US), 1).withTableGroups(Map.of(group.name(), EU)));
        return opened;
    }

    public PartitionStore store(PartitionId id) {
        return Objects.requireNonNull(stores.get(id));
    }

    PostgresServer server(PartitionId id) {
        return Objects.requireNonNull(servers.get(id));
    }

    TableGroupInstallation installation(PartitionId id) {
        return new TableGroupInstallation(options(id, "app"), group, "mover");
    }

    PartitionOptions options(PartitionId id, String user) {
        PostgresServer server = server(id);
        return PartitionOptions.of(id, PartitionOptions.Kind.POSTGRES, "127.0.0.1", server.port(), server.database())
                .withCredentials(Optional.of(user), Optional.empty());
    }

    /** As the application. */
    public Connection connect(PartitionId id) throws SQLException {
        return connect(id, "app");
    }

    private Connection connect(PartitionId id, String user) throws SQLException {
        return DriverManager.getConnection(server(id).jdbcUrl(), user, "");
    }

    public void execute(PartitionId id, String sql) throws SQLException {
        try (Connection connection = connect(id);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    void executeAsSuperuser(PartitionId id, String sql) throws SQLException {
        try (Connection connection = connect(id, server(id).user());
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    List<String> rowsAsSuperuser(PartitionId id, String sql) throws SQLException {
        return rows(id, server(id).user(), sql);
    }

    /** The rows of a query, each as the text of a record. */
    List<String> rows(PartitionId id, String sql) throws SQLException {
        return rows(id, "app", sql);
    }

    private List<String> rows(PartitionId id, String user, String sql) throws SQLException {
        try (Connection connection = connect(id, user);
                ResultSet row =
                        connection.createStatement().executeQuery("SELECT r::text FROM (" + sql + ") r ORDER BY 1")) {
            List<String> rows = new ArrayList<>();
            while (row.next()) {
                rows.add(row.getString(1));
            }
            return rows;
        }
    }

    @Override
    public void close() {
        stores.values().forEach(PartitionStore::close);
        servers.values().forEach(PostgresServer::close);
        folder.close();
    }
}
