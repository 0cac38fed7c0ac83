package io.foreshard.partitions.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreCommand.DeleteReleased;
import io.foreshard.core.store.StoreCommand.Freeze;
import io.foreshard.core.store.StoreCommand.Thaw;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.Remnant;
import io.foreshard.partitions.RemnantSearch;
import io.foreshard.partitions.RowErasure;
import io.foreshard.partitions.postgres.Statements;
import io.foreshard.servers.Await;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.Programs;
import io.foreshard.servers.TemporaryFolder;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Databases as a release has left them. The shop was adopted in us-east-1, and customer 42 has moved to eu-west-1, with its old copy still in place or set
 * aside.
 */
class UpgradeIT {

    private static final PartitionId US = new PartitionId("us-east-1");
    private static final PartitionId EU = new PartitionId("eu-west-1");
    private static final TableGroupConfiguration SHOP = new TableGroupConfiguration(
            "shop",
            "customer_id",
            SchemaCase.group("customer_id customers(id) orders order_lines>orders")
                    .tables());
    private static final TableGroupConfiguration SHOP_0_4 = new TableGroupConfiguration(
            "shop",
            "customer_id",
            SchemaCase.group("customer_id customers(id) orders order_lines>orders remarks>order_lines")
                    .tables(),
            List.of("audit_log", "schema_migrations", "settings"),
            List.of("products"));
    private static final TableGroupConfiguration SHOP_0_5 = new TableGroupConfiguration(
            "shop",
            "customer_id",
            SchemaCase.group("customer_id customers(id) orders order_lines>orders remarks>order_lines notes")
                    .tables(),
            List.of("audit_log", "schema_migrations", "settings"),
            List.of("products"));
    private static final ItemId STAYED = new ItemId("41", "shop");
    private static final ItemId MOVED = new ItemId("42", "shop");
    private static final String BRING_BACK = "SELECT foreshard_tables.bring_back('shop', '42')";
    private static final String SET_ASIDE_AGAIN =
            "SELECT foreshard_tables.note_departure('shop', '42'); SELECT foreshard_tables.set_aside('shop', '42', 0)";
    private static final String BATCHES = "SELECT count(*) FROM foreshard_tables.old_batch";
    private static final String IS_PUBLIC =
            "SELECT bool_or(has_table_privilege('public', oid, 'SELECT')) FROM pg_class WHERE relname IN ('old_row', 'old_batch', 'unpacked_row')";
    private static final String ROWS = """
            SELECT concat_ws(' ', c, (SELECT string_agg(o::text || l, ' ' ORDER BY o.id, l.number) FROM orders o JOIN order_lines l ON l.order_id = o.id
                WHERE o.customer_id = c.id)) FROM customers c WHERE id = '%s'""";

    @Test
    void nothingMovesOrIsDeletedUntilTheFenceIsInstalledAgain() throws Exception {
        try (TemporaryFolder folder = TemporaryFolder.create("foreshard-upgrade");
                PostgresServer server = PostgresServer.start(folder.resolve("server"), PostgresOptions.relaxed());
                Released us = new Released(server, US, "0.2");
                Released eu = new Released(server, EU, "0.2")) {
            String rows = us.run(ROWS.formatted(41));
            String oldCopy = us.run(ROWS.formatted(42));
            assertTrue(rows.contains("41") && oldCopy.contains("42"));
            DeleteReleased cleanUp =
                    new DeleteReleased(us.store.inspect(MOVED).own().fence());

            assertRefused(new Move(us.store, eu.store, STAYED).commit());
            StoreException kept = assertThrows(StoreException.class, () -> us.store.execute(MOVED, cleanUp));
            assertRefused(Optional.ofNullable(kept.getMessage()));
            assertEquals(oldCopy, us.run(ROWS.formatted(42)));

            eu.install();
            assertRefused(new Move(us.store, eu.store, STAYED).commit());
            freezeAndThaw(us, new Move(us.store, eu.store, STAYED).fence());

            us.install();
            StoreFixture.done(us.store, MOVED, cleanUp);
            assertEquals("", us.run(ROWS.formatted(42)));
            assertEquals(oldCopy, eu.run(ROWS.formatted(42)));
            Move move = new Move(us.store, eu.store, STAYED);
            assertEquals(Optional.empty(), move.commit().or(move::cleanUp));
            assertEquals(rows, eu.run(ROWS.formatted(41)));
            SQLException refused =
                    assertThrows(SQLException.class, () -> us.run("INSERT INTO customers VALUES ('41')"));
            assertEquals("FS001", refused.getSQLState());

            prepareAsThePreviousExecutor(eu, us, new Fence(move.fence().epoch() + 1, 1));
            assertEquals(rows, us.run(ROWS.formatted(41)));

            for (Released partition : List.of(us, eu)) {
                partition.run(
                        "CREATE SEQUENCE numbers; ALTER TABLE customers ADD number int UNIQUE;"
                                + " ALTER TABLE customers ALTER number SET DEFAULT nextval('numbers'); SELECT nextval('numbers')");
            }
            String why = new Move(eu.store, us.store, MOVED).commit().orElseThrow();
            assertTrue(why.contains("sequence public.numbers gives the same numbers"), why);
        }
    }

    @ParameterizedTest
    @CsvSource({"0.3, false", "0.4, true", "0.5, false", "0.6, false", "0.6, true"})
    void movesAndErasuresWaitForTheInstallationButAFrozenCustomerDoesNot(String release, boolean losesRecord)
            throws Exception {
        try (TemporaryFolder folder = TemporaryFolder.create("foreshard-upgrade");
                PostgresServer server = PostgresServer.start(folder.resolve("server"), PostgresOptions.relaxed());
                Released us = new Released(server, US, release);
                Released eu = new Released(server, EU, release)) {
            if (losesRecord) {
                us.run("COMMENT ON TABLE foreshard_tables.table_group IS NULL");
            }
            String rows = us.run(ROWS.formatted(41));
            assertRefused(Move.refusal(() -> us.erasure().requireErasable(STAYED)));
            assertRefused(Move.refusal(() -> us.remnants().ofCustomer(STAYED)));
            assertRefused(new Move(us.store, eu.store, STAYED).commit());
            freezeAndThaw(us, new Move(us.store, eu.store, STAYED).fence());

            us.install();
            assertRefused(new Move(us.store, eu.store, STAYED).commit());
            assertRefused(asLargeCustomer(new Move(us.store, eu.store, STAYED)));
            assertRefused(new Move(eu.store, us.store, MOVED).commit());

            eu.install();
            us.erasure().requireErasable(STAYED);
            Move move = new Move(us.store, eu.store, STAYED);
            assertEquals(Optional.empty(), move.commit().or(move::cleanUp));
            assertEquals(rows, eu.run(ROWS.formatted(41)));
            assertEquals("", us.run(ROWS.formatted(41)));
            assertEquals("f", us.run("SELECT to_regproc('foreshard_tables.rows_of') IS NOT NULL"));
        }
    }

    @Test
    void aLenientGroupGetsAllChecksAndRelease06CanStillAskWhatItOverlooks() throws Exception {
        try (TemporaryFolder folder = TemporaryFolder.create("foreshard-upgrade");
                PostgresServer server = PostgresServer.start(folder.resolve("server"), PostgresOptions.relaxed());
                Released us = new Released(server, US, "0.6");
                Released eu = new Released(server, EU, "0.6")) {
            for (Released partition : List.of(us, eu)) {
                partition.run("""
                        UPDATE foreshard_tables.group_options
                        SET options = options || '{"is_strict": false, "is_upgraded": true, "predates_meaning": true}';
                        CREATE TABLE public.flags (name text)""");
                partition.run("SELECT foreshard_tables.require_safe('shop', false)");
                partition.install();
            }
            String why = new Move(us.store, eu.store, STAYED).commit().orElseThrow();
            assertTrue(why.contains("flags is in no list"), why);
            why = Move.refusal(() -> us.erasure().requireErasable(STAYED)).orElseThrow();
            assertTrue(why.contains("flags is in no list"), why);

            // Release 0.6 reads these options itself, and calls these functions.
            assertEquals("f", us.run("SELECT foreshard_tables.installed('shop') ?| '{is_upgraded, predates_meaning}'"));
            assertEquals("0", us.run("""
                    SELECT count(*) FROM (SELECT foreshard_tables.uncompared_facts('shop'), foreshard_tables.uncompared_references('shop'),
                        foreshard_tables.tables_naming('shop', '41')) overlooked"""));
        }
    }

    @Test
    void aGroupIsRemovedWithoutBeingInstalledAgain() throws Exception {
        try (TemporaryFolder folder = TemporaryFolder.create("foreshard-upgrade");
                PostgresServer server = PostgresServer.start(folder.resolve("server"), PostgresOptions.relaxed());
                Released us = new Released(server, US, "0.4");
                var installation = new TableGroupInstallation(us.options, us.group, us.name)) {
            us.run("CREATE VIEW departed AS SELECT customer FROM foreshard_tables.old_row");
            us.run(installation.removalScript());
            assertEquals("0", us.run("SELECT count(*) FROM departed"));
            assertFalse(installation.isInstalled());
        }
    }

    private static void freezeAndThaw(Released home, Fence fence) throws SQLException {
        String write = "UPDATE customers SET balance = balance WHERE id = '41'";
        StoreFixture.done(home.store, STAYED, new Freeze(fence));
        assertEquals(
                "FS002", assertThrows(SQLException.class, () -> home.run(write)).getSQLState());
        StoreFixture.done(home.store, STAYED, new Thaw(fence));
        home.run(write);
    }

    private static Optional<String> asLargeCustomer(Move move) {
        int fewRows = TableGroupStore.fewRows;
        TableGroupStore.fewRows = 0;
        try {
            return move.commit();
        } finally {
            TableGroupStore.fewRows = fewRows;
        }
    }

    @Test
    void rowsThatRelease04HasSetAsideAreExportedBroughtBackAndErased() throws Exception {
        try (TemporaryFolder folder = TemporaryFolder.create("foreshard-upgrade");
                PostgresServer server = PostgresServer.start(folder.resolve("server"), PostgresOptions.relaxed());
                Released us = new Released(server, US, "0.4")) {
            List<String> exported = us.export();
            assertTrue(exported.toString().contains("gift for 42"), exported::toString);
            RowErasure erasure = us.erasure();
            Remnant log = new Remnant(Remnant.Kind.ROWS, "public.audit_log");

            us.run("CREATE VIEW departed WITH (security_barrier) AS SELECT customer FROM foreshard_tables.old_row");
            us.run("CREATE VIEW needs_a_table AS SELECT ctid AS place FROM foreshard_tables.old_row");
            us.run("COMMENT ON TABLE products IS 'no personal data'");
            us.install();
            assertEquals(List.of(log), us.remnants().ofCustomer(MOVED));
            // Release 0.6 erases with these two.
            assertEquals(
                    "1",
                    us.run("SELECT count(*) FROM (SELECT * FROM foreshard_tables.remnant_tables('shop', '42')"
                            + " UNION ALL SELECT * FROM foreshard_tables.remnant_objects('shop', '42')) r"));
            assertEquals(exported, us.export());
            assertEquals("2", us.run(BRING_BACK + "; SELECT count(*) FROM orders WHERE customer_id = '42'"));
            // This compares the rows with the checksums that release 0.4 has recorded at their move.
            assertEquals("4", us.run(SET_ASIDE_AGAIN + "; " + BATCHES));
            assertEquals(exported, us.export());
            assertEquals("9", us.run("SELECT count(*) FROM departed WHERE customer = '42'"));
            assertEquals(
                    "{security_barrier=true}", us.run("SELECT reloptions FROM pg_class WHERE relname = 'departed'"));
            us.run("UPDATE foreshard_tables.old_row SET number = 100 WHERE number = 1");
            assertEquals(exported, us.export(), "a correction may leave no row with the first number");

            for (ItemId item : List.of(MOVED, new ItemId("anna", "shop"))) {
                assertTrue(erasure.close(item, 1000));
                assertEquals(9, erasure.eraseRows(item, 1000).rows());
            }
            assertEquals("0", us.run("SELECT count(*) FROM foreshard_tables.old_row WHERE customer IN ('42', 'anna')"));
        }
    }

    @Test
    void aSubscriberOfAllTablesFollowsItsPublisherFromRowsToBatches() throws Exception {
        try (TemporaryFolder folder = TemporaryFolder.create("foreshard-upgrade");
                PostgresServer server = PostgresServer.start(
                        folder.resolve("server"), PostgresOptions.relaxed().with("wal_level", "logical"));
                Released publisher = new Released(server, US, "0.4");
                Released subscriber = new Released(server, EU, US, "0.4")) {
            subscribe(server, publisher, subscriber);
            subscriber.run("ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO PUBLIC");
            try (var installation = new TableGroupInstallation(subscriber.options, SHOP_0_4, subscriber.name)) {
                installation.install(Optional.of(US));
            }
            assertEquals("f", subscriber.run(IS_PUBLIC));
            publisher.run(BRING_BACK);
            publisher.install();
            publisher.run(SET_ASIDE_AGAIN);
            subscriber.run("DELETE FROM foreshard_tables.policy_rule");
            subscriber.run("ALTER SUBSCRIPTION follower REFRESH PUBLICATION");
            publisher.run("INSERT INTO public.settings VALUES ('last', 'change')");
            String hasFollowed =
                    "SELECT bool_and(srsubstate IN ('s', 'r')) AND EXISTS (TABLE public.settings) FROM pg_subscription_rel";
            Await.atMost(Duration.ofMinutes(2))
                    .everyMillis(100)
                    .until(
                            "the subscriber follows",
                            () -> subscriber.run(hasFollowed).equals("t"));

            subscriber.run("DROP SUBSCRIPTION follower");
            subscriber.install();
            String rows = "SELECT array_agg(r ORDER BY r) FROM foreshard_tables.old_row r";
            assertEquals(publisher.run(rows), subscriber.run(rows));
            assertEquals("4", subscriber.run(BATCHES));
            assertEquals("f", subscriber.run(IS_PUBLIC));
        }
    }

    private static void subscribe(PostgresServer server, Released publisher, Released subscriber) throws SQLException {
        server.execute("ALTER ROLE %s SUPERUSER;\nALTER ROLE %s SUPERUSER;".formatted(publisher.name, subscriber.name));
        publisher.run("CREATE PUBLICATION everything FOR ALL TABLES");
        publisher.run("SELECT pg_create_logical_replication_slot('follower', 'pgoutput')");
        subscriber.run(
                "CREATE SUBSCRIPTION follower CONNECTION 'postgresql://%1$s/%2$s?user=%2$s' PUBLICATION everything WITH (create_slot = false, copy_data = false)"
                        .formatted(server.endpoint(), publisher.name));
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
        private final TableGroupConfiguration group;

        Released(PostgresServer server, PartitionId id, String release) throws SQLException {
            this(server, id, id, release);
        }

        Released(PostgresServer server, PartitionId id, PartitionId dumped, String release) throws SQLException {
            group = switch (release) {
                case "0.2" -> SHOP;
                case "0.3", "0.4" -> SHOP_0_4;
                default -> SHOP_0_5;
            };
            name = id.name().replace('-', '_');
            server.execute("CREATE ROLE %1$s LOGIN;\nCREATE DATABASE %1$s OWNER %1$s;".formatted(name));
            String address = "postgresql://" + server.endpoint() + "/" + name + "?user=" + name;
            Programs.Result restored = Programs.run(List.of(
                    Programs.requirePostgres("pg_restore").toString(),
                    "--no-owner",
                    "--no-acl",
                    "--exclude-schema=foreshard",
                    "--dbname=" + address,
                    "../../dev/system-tests/src/test/resources/released/" + release + "/postgres/" + dumped + ".dump"));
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

        RemnantSearch remnants() {
            return ((AsyncPartitionStore) store).tables().orElseThrow().remnants();
        }

        RowErasure erasure() {
            return ((AsyncPartitionStore) store).rowErasure().orElseThrow();
        }

        /** Returns the sorted lines of the moved customer's export. */
        List<String> export() throws SQLException {
            try (RowSession session = new RowSession(options)) {
                ByteArrayOutputStream out = new ByteArrayOutputStream();
                assertTrue(session.export(MOVED, owner -> true, out).isPresent());
                return out.toString(StandardCharsets.UTF_8).lines().sorted().toList();
            }
        }

        void install() {
            try (TableGroupInstallation installation = new TableGroupInstallation(options, group, name)) {
                assertTrue(installation.fault().orElseThrow().contains("out of date"));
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
