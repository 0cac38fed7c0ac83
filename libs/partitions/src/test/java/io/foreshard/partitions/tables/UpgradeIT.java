package io.foreshard.partitions.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreCommand.DeleteReleased;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.postgres.Statements;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.Programs;
import io.foreshard.servers.TemporaryFolder;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Two databases as the release 0.2 has left them. The shop was adopted in us-east-1, and customer 42 has moved to eu-west-1, with its old copy still
 * in place.
 */
class UpgradeIT {

    private static final PartitionId US = new PartitionId("us-east-1");
    private static final PartitionId EU = new PartitionId("eu-west-1");
    private static final TableGroupConfiguration SHOP = new TableGroupConfiguration(
            "shop",
            "customer_id",
            SchemaCase.group("customer_id customers(id) orders order_lines>orders")
                    .tables());
    private static final String ROWS = """
            SELECT concat_ws(' ', c, (SELECT string_agg(o::text || l, ' ' ORDER BY o.id, l.number) FROM orders o JOIN order_lines l ON l.order_id = o.id
                WHERE o.customer_id = c.id)) FROM customers c WHERE id = '%s'""";

    @Test
    void nothingMovesOrIsDeletedUntilTheFenceIsInstalledAgain() throws Exception {
        try (TemporaryFolder folder = TemporaryFolder.create("foreshard-upgrade");
                PostgresServer server = PostgresServer.start(folder.resolve("server"));
                Released us = new Released(server, US);
                Released eu = new Released(server, EU)) {
            ItemId stayed = new ItemId("41", "shop");
            ItemId moved = new ItemId("42", "shop");
            String rows = us.run(ROWS.formatted(41));
            String oldCopy = us.run(ROWS.formatted(42));
            assertTrue(rows.contains("41") && oldCopy.contains("42"));
            DeleteReleased cleanUp =
                    new DeleteReleased(us.store.inspect(moved).own().fence());

            assertRefused(new Move(us.store, eu.store, stayed).commit());
            StoreException kept = assertThrows(StoreException.class, () -> us.store.execute(moved, cleanUp));
            assertRefused(Optional.ofNullable(kept.getMessage()));
            assertEquals(oldCopy, us.run(ROWS.formatted(42)));

            eu.install();
            assertRefused(new Move(us.store, eu.store, stayed).commit());
            us.run("UPDATE customers SET balance = balance WHERE id = '41'");

            us.install();
            StoreFixture.done(us.store, moved, cleanUp);
            assertEquals("", us.run(ROWS.formatted(42)));
            assertEquals(oldCopy, eu.run(ROWS.formatted(42)));
            // The users of that release may have kept their ids apart in a way that the catalog does not show.
            for (Released partition : List.of(us, eu)) {
                partition.run("CREATE SEQUENCE numbers; ALTER TABLE customers ADD number int UNIQUE;"
                        + " ALTER TABLE customers ALTER number SET DEFAULT nextval('numbers')");
            }
            us.run("SELECT setval('numbers', 500)");
            eu.run("SELECT setval('numbers', 1000000)");
            // That release knew no list of tables.
            for (Released partition : List.of(us, eu)) {
                partition.run("CREATE TABLE public.feature_flags (name text PRIMARY KEY)");
            }
            rows = us.run(ROWS.formatted(41));
            Move move = new Move(us.store, eu.store, stayed);
            assertEquals(Optional.empty(), move.commit().or(move::cleanUp));
            assertEquals(rows, eu.run(ROWS.formatted(41)));
            SQLException refused =
                    assertThrows(SQLException.class, () -> us.run("INSERT INTO customers VALUES ('41')"));
            assertEquals("FS001", refused.getSQLState());

            prepareAsThePreviousExecutor(eu, us, new Fence(move.fence().epoch() + 1, 1));
            assertEquals(rows, us.run(ROWS.formatted(41)));
        }
    }

    /** The freeze and the preparation of a small customer, in the calls of the previous release. */
    private static void prepareAsThePreviousExecutor(Released source, Released target, Fence fence)
            throws SQLException {
        String change =
                "SELECT copied FROM foreshard_tables.change('shop', '41', (SELECT seen FROM foreshard_tables.state('shop', '41', 0)),"
                        + " ?, ?, 9, ?, 1, false, false, NULL, false, ?, ?, ?::json, 4000, 4000000)";
        long epoch = fence.epoch();
        String rows = Statements.text(source.connection, change, "FROZEN", epoch - 1, epoch, true, "KEEP", "null")
                .orElseThrow();
        Statements.call(target.connection, change, "PREPARED", epoch, epoch, false, "TAKE", rows);
    }

    private static void assertRefused(Optional<String> refusal) {
        String why = refusal.orElseThrow();
        assertTrue(why.contains("run foreshard tables install") && !why.contains("held up"), why);
    }

    /** A database that was restored from its dump by an ordinary role. */
    private static final class Released implements AutoCloseable {

        private final PartitionOptions options;
        private final PartitionStore store;
        private final Connection connection;
        private final String name;

        Released(PostgresServer server, PartitionId id) throws SQLException, URISyntaxException {
            name = id.name().replace('-', '_');
            server.execute("CREATE ROLE %1$s LOGIN;\nCREATE DATABASE %1$s OWNER %1$s;".formatted(name));
            Path dump = Path.of(Objects.requireNonNull(UpgradeIT.class.getResource("c5d631fc/" + id + ".dump"))
                    .toURI());
            String address = "postgresql://" + server.endpoint() + "/" + name + "?user=" + name;
            Programs.Result restored = Programs.run(List.of(
                    Programs.requirePostgres("pg_restore").toString(),
                    "--no-owner",
                    "--no-acl",
                    "--exclude-schema=foreshard",
                    "--dbname=" + address,
                    dump.toString()));
            assertEquals(0, restored.exitCode(), restored.output());
            options = PartitionOptions.of(id, PartitionOptions.Kind.POSTGRES, "127.0.0.1", server.port(), name)
                    .withCredentials(Optional.of(name), Optional.empty());
            connection = DriverManager.getConnection("jdbc:" + address);
            store = PartitionStores.open(options);
            store.initialize(new DefaultRule(List.of(US, EU), 1).withTableGroups(Map.of("shop", US)));
        }

        String run(String sql) throws SQLException {
            return TwoRegions.lastValue(connection, sql);
        }

        void install() {
            try (TableGroupInstallation installation = new TableGroupInstallation(options, SHOP, name)) {
                assertTrue(installation.fault().orElseThrow().contains("earlier release"));
                installation.install(Optional.of(US));
                assertEquals(Optional.empty(), installation.fault());
            }
        }

        @Override
        public void close() throws SQLException {
            store.close();
            connection.close();
        }
    }
}
