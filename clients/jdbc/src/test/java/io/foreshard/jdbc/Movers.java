package io.foreshard.jdbc;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.GroupedTable;
import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.tables.TableGroupInstallation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** The tables of a shop in two partitions, and what an executor does to migrate customers between them. */
final class Movers implements AutoCloseable {

    private static final TableGroupConfiguration SHOP = new TableGroupConfiguration(
            "shop",
            "customer_id",
            List.of(
                    new GroupedTable("customers", "id", null),
                    new GroupedTable("orders", null, null),
                    new GroupedTable("notes", null, null)),
            List.of("tenancy.secrets"),
            List.of());

    private static final int MAX_ATTEMPTS = 60;

    private final HomeServer map;
    private final Home first;
    private final Map<String, Home> partitions = new TreeMap<>();
    private final Map<String, PartitionStore> stores = new TreeMap<>();

    /** @param homes all customers begin in the first one */
    Movers(HomeServer map, List<Home> homes) throws SQLException, IOException {
        this.map = map;
        this.first = homes.get(0);
        PartitionId start = new PartitionId(first.partition());
        for (Home home : homes) {
            try (Connection connection = connect(home)) {
                createTables(connection);
            }
            PartitionId id = new PartitionId(home.partition());
            PartitionOptions options = PartitionOptions.of(
                            id, PartitionOptions.Kind.POSTGRES, home.host(), home.port(), home.database())
                    .withCredentials(Optional.of("foreshard"), Optional.empty());
            try (TableGroupInstallation installation = new TableGroupInstallation(options, SHOP, "foreshard")) {
                installation.install(Optional.of(start));
            }
            PartitionStore store = PartitionStores.open(options);
            store.initialize(new DefaultRule(List.of(start), 1).withTableGroups(Map.of(SHOP.name(), start)));
            partitions.put(home.partition(), home);
            stores.put(home.partition(), store);
        }
    }

    static Connection connect(Home partition) throws SQLException {
        return DriverManager.getConnection(partition.jdbcUrl(), "foreshard", "");
    }

    static void createTables(Connection connection) throws SQLException, IOException {
        try (InputStream tables = Objects.requireNonNull(Movers.class.getResourceAsStream("shop.sql"))) {
            execute(connection, new String(tables.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            var _ = statement.execute(sql);
        }
    }

    static String text(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(query)) {
            assertTrue(result.next());
            return result.getString(1);
        }
    }

    Home homeOf(String customer) {
        return Objects.requireNonNull(map.homes.get(customer + ":shop"));
    }

    private PartitionStore store(Home home) {
        return Objects.requireNonNull(stores.get(home.partition()));
    }

    void create(String customer) throws SQLException {
        map.homes.put(customer + ":shop", first);
        try (Connection connection = connect(first)) {
            execute(connection, "INSERT INTO customers VALUES (" + customer + ", 0)");
        }
    }

    /** To the other partition. The old rows are deleted at once, so whatever is still done there is lost. */
    void move(String customer) {
        ItemId item = new ItemId(customer, "shop");
        Home from = homeOf(customer);
        Home to = partitions.values().stream()
                .filter(other -> !other.partition().equals(from.partition()))
                .findFirst()
                .orElseThrow();
        PartitionStore source = store(from);
        PartitionStore target = store(to);
        Fence fence = new Fence(from.epoch() + 1, 1);
        done(
                target,
                item,
                new StoreCommand.InstallShadow(
                        fence, source.inspect(item).snapshot().orElseThrow(), 1));
        CommandOutcome frozen = done(source, item, new StoreCommand.Freeze(fence));
        done(target, item, new StoreCommand.Prepare(fence, frozen.finalCopy().orElseThrow()));
        map.homes.put(item.key(), to.withEpoch(fence.epoch()));
        done(target, item, new StoreCommand.Activate(fence));
        done(source, item, new StoreCommand.Release(fence, new PartitionId(to.partition())));
        done(source, item, new StoreCommand.DeleteReleased(fence));
    }

    /** A freeze waits only briefly for open transactions, which a busy machine prolongs. Like an executor, this repeats the command. */
    private static CommandOutcome done(PartitionStore store, ItemId item, StoreCommand command) {
        for (int attempt = 1; ; attempt++) {
            try {
                CommandOutcome outcome = store.execute(item, command);
                assertTrue(outcome.done(), outcome::toString);
                return outcome;
            } catch (StoreException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    void freeze(String customer) {
        Home home = homeOf(customer);
        done(store(home), new ItemId(customer, "shop"), new StoreCommand.Freeze(new Fence(home.epoch() + 1, 1)));
    }

    void thaw(String customer) {
        Home home = homeOf(customer);
        done(store(home), new ItemId(customer, "shop"), new StoreCommand.Thaw(new Fence(home.epoch() + 1, 1)));
    }

    @Override
    public void close() {
        stores.values().forEach(PartitionStore::close);
    }
}
