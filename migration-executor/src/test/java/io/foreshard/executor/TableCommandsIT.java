package io.foreshard.executor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.homes.FollowedGroups;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.operations.Operations;
import io.foreshard.schemas.PartitionStatus;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** The commands for table groups against real servers, from the first check to the moves of customers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TableCommandsIT {

    private static final Duration SOON = Duration.ofSeconds(30);

    private TestServers servers;
    private ForeshardConfiguration configuration;
    private Path file;

    @BeforeAll
    void start() throws Exception {
        servers = new TestServers();
        ConfigurationDocument document = servers.document()
                .set("tables.shop.key", "customer_id")
                .set("tables.shop.tables", List.of("customers(id)", "orders"));
        configuration = document.toConfiguration(Map.of());
        file = servers.folder.resolve("foreshard.yaml");
        document.write(file);
        Outcome init = run("init");
        assertEquals(0, init.code(), init.out() + init.err());
    }

    @AfterAll
    void stop() {
        servers.close();
    }

    private Outcome run(String... words) {
        return Outcome.of(file, words);
    }

    /** It comes first, so that the other test meets a removed group in the default rule. */
    @Test
    @Order(1)
    void copies_of_a_shared_row_are_named_when_they_differ_and_changed_together() throws Exception {
        Path club = servers.folder.resolve("club.yaml");
        ConfigurationDocument document = servers.document()
                .set("tables.club.key", "team")
                .set("tables.club.tables", List.of("club.members"))
                .set("tables.club.shared", List.of("club.users"))
                .set("tables.club.stay", List.of("public.*", "foreshard.*"));
        document.write(club);
        String tables = "CREATE SCHEMA club; CREATE TABLE club.users (id int PRIMARY KEY, password text);"
                + " CREATE TABLE club.members (team int PRIMARY KEY, person int REFERENCES club.users);";
        sql(servers.eu, tables + "INSERT INTO club.users VALUES (7, 'new')");
        sql(servers.us, tables + "INSERT INTO club.users VALUES (7, 'stolen')");
        try {
            Outcome installed = Outcome.of(club, "tables", "install", "club");
            assertTrue(
                    installed.out().contains("club.users differ between partitions: 1, such as {7}"),
                    installed::toString);
            assertEquals(1, Outcome.of(club, "tables", "check", "club").code());

            Outcome refused = Outcome.of(
                    club, "tables", "change", "club", "--sql", "UPDATE club.users SET password = password || '!'");
            assertTrue(refused.code() == 1 && refused.err().contains("nothing was changed"), refused::toString);
            Outcome changed =
                    Outcome.of(club, "tables", "change", "club", "--sql", "UPDATE club.users SET password = 'new'");
            assertEquals("ok      eu-1: shared rows written: 1\nok      us-1: shared rows written: 1\n", changed.out());
            assertEquals(0, Outcome.of(club, "tables", "check", "club").code());
            assertThatAPolicyKeepsTheUsersOfItsCustomer(club);
            assertThatAnExecutorNoticesWhatPassesTheFence(document.toConfiguration(Map.of()), club);
        } finally {
            assertEquals(0, Outcome.of(club, "tables", "remove", "club").code());
            sql(servers.eu, "DROP SCHEMA club CASCADE");
            sql(servers.us, "DROP SCHEMA club CASCADE");
        }
    }

    private void assertThatAnExecutorNoticesWhatPassesTheFence(ForeshardConfiguration withClub, Path club)
            throws Exception {
        String tokens = "ALTER TABLE club.users ADD token uuid DEFAULT gen_random_uuid()";
        sql(servers.eu, tokens);
        sql(servers.us, tokens);
        BooleanSupplier warns =
                () -> Outcome.of(club, "status", "--timeout", "1").out().contains("copies in club.users differed");
        try (var _ = RunningExecutor.start(withClub)) {
            TestClient.await("the warning", SOON, warns);
        }
        assertEquals(
                0,
                Outcome.of(club, "tables", "change", "club", "--sql", "UPDATE club.users SET token = NULL")
                        .code());
        try (var _ = RunningExecutor.start(withClub)) {
            TestClient.await("its end", SOON, () -> !warns.getAsBoolean());
        }
    }

    /** Customer 42 has 50,000 orders of at least 20 bytes, 43 has one row, and neither has a key. */
    private void assertThatRowsCountForTheSizeOfACustomer() throws IOException {
        JsonNode largest = run("customers", "eu-1", "--json").json().path("largest");
        assertEquals(List.of("42", "43"), largest.findValuesAsText("customer"));
        assertTrue(largest.at("/0/rowBytes").asLong() >= 1_000_000, largest::toString);
        assertTrue(largest.at("/1/rowBytes").asLong() > 0, largest::toString);
        Outcome elsewhere = run("customers", "us-1");
        assertTrue(elsewhere.out().matches("(?s)us-1 has data of 1 customer\\..*\n7 +0 +[1-9].*"), elsewhere::toString);
        Outcome history = run("history", "42");
        assertTrue(history.out().startsWith("Customer 42 has rows of shop ("), history::toString);
    }

    /** The policy forbids nobody at the source, which still has to tell the target who uses a row. */
    private void assertThatAPolicyKeepsTheUsersOfItsCustomer(Path club) throws SQLException {
        sql(servers.eu, "INSERT INTO club.users VALUES (8, 'x'); INSERT INTO club.members VALUES (1, 8), (2, 8)");
        assertEquals(0, Outcome.of(club, "adopt", "club", "--partition", "eu-1").code());
        Outcome set = Outcome.of(club, "policy", "set", "kept", "--customers", "1", "--regions", "eu-west");
        assertEquals(0, set.code(), set::toString);
        Outcome verified = Outcome.of(club, "tables", "verify", "2:club");
        assertEquals(0, Outcome.of(club, "policy", "remove", "kept").code());
        assertTrue(verified.out().contains("a policy keeps customer 1, which uses the same"), verified::toString);
    }

    @Test
    @Order(2)
    void rows_of_a_customer_in_tables_of_ones_own_are_migrated() throws Exception {
        String tables = "CREATE TABLE customers (id bigint PRIMARY KEY, name text);"
                + " CREATE TABLE orders (customer_id bigint NOT NULL REFERENCES customers, amount integer,"
                + " id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY)";
        sql(servers.eu, tables);
        assertTrue(run("tables", "check", "shop").out().contains("BLOCKS  us-1: table \"orders\" does not exist"));
        assertEquals(1, run("tables", "check", "shop").code());
        assertEquals(1, run("tables", "install", "shop").code());
        assertEquals(
                "tables:\n  crm:\n    key: customer_id\n    tables:\n      - customers(id)\n      - orders\n",
                run("tables", "suggest", "crm", "--root", "customers").out());
        sql(servers.us, tables);
        sql(
                servers.eu,
                "INSERT INTO customers VALUES (42, 'Ann'), (43, 'Bo'); INSERT INTO orders SELECT 42, n FROM"
                        + " generate_series(1, 50000) n");
        Outcome tooEarly = run("adopt", "shop", "--partition", "eu-1");
        assertTrue(tooEarly.err().startsWith("shop is not installed in"), tooEarly.err());
        assertEquals(0, run("tables", "check", "shop").code());
        assertTrue(run("tables", "sequences", "shop", "--dry-run").out().contains("orders_id_seq INCREMENT BY 16"));
        Outcome installed = installBeforeTheStepsOfInit();
        assertEquals(0, installed.code(), installed.out() + installed.err());
        assertTrue(installed.out().contains("CREATE INDEX CONCURRENTLY ON orders (customer_id);"), installed.out());
        assertTrue(
                run("tables", "sequences", "shop").out().contains("orders_id_seq counts in steps of 16"),
                "the installation leaves them alone");
        assertTrue(run("tables", "sequences", "shop").out().startsWith("no sequence"));
        assertThatARemovalSaysWhatStays();
        sql(servers.us, "DROP SCHEMA foreshard_tables CASCADE; ALTER SEQUENCE orders_id_seq RESTART");
        assertEquals(1, run("tables", "check", "shop").code(), "one partition has no fence");
        assertEquals(0, run("tables", "install", "shop").code());
        assertTrue(run("tables", "sequences", "shop").out().startsWith("ok      us-1: sequence orders_id_seq"));
        assertThatBlocksGetRanges();
        assertThatAMoveAsksForTheAdoption();
        sql(servers.us, "INSERT INTO customers VALUES (7, 'Cy'), (43, 'Bo')");
        Outcome twice = run("adopt", "shop", "--partition", "eu-1");
        assertTrue(twice.err().contains("with rows in two partitions: 43;"), twice.err());
        sql(servers.us, "DELETE FROM customers WHERE id = 43");
        Outcome adopted;
        try (Operations console =
                Operations.open(configuration, configuration.regions().get(0), Duration.ofSeconds(1))) {
            var _ = console.explain("42", "shop");
            adopted = run("adopt", "shop", "--partition", "eu-1");
            assertEquals(0, adopted.code(), adopted.err());
            assertEquals(true, console.explain("42", "shop").exists(), "a running console learns of the adoption");
        }
        assertTrue(adopted.out().startsWith("customers who stay in us-1: 1"), adopted.out());
        assertThatRowsCountForTheSizeOfACustomer();
        assertTrue(run("map", "get", "7:shop").out().startsWith("7:shop\tus-1"));
        assertTrue(
                run("map", "get", "007:shop").out().startsWith("7:shop\tus-1"),
                "another spelling is the same customer");
        sql(servers.us, "UPDATE customers SET name = 'Di' WHERE id = 7");
        SQLException stays =
                assertThrows(SQLException.class, () -> sql(servers.eu, "INSERT INTO customers VALUES (7, 'Cy')"));
        assertEquals("FS001", stays.getSQLState());
        assertThrows(SQLException.class, () -> sql(servers.us, "INSERT INTO customers VALUES (44, 'Ed')"));
        assertEquals(0, run("adopt", "shop", "--partition", "eu-1").code());
        assertEquals(1, run("tables", "remove", "shop", "--dry-run").code(), "customer 7 is elsewhere");
        assertFalse(isFollowedAfterTheUpgrade(), "an adoption moves nobody");
        TestClient.await(
                "the group's row",
                SOON,
                () -> run("status", "--timeout", "1").out().contains("the planner only advises, until"));
        // 15 bytes per row: the copy takes longer than executor.stepTimeout.
        assertEquals(0, run("limit", "copy-bytes-per-second", "100000").code());
        try (RunningExecutor executor = RunningExecutor.start(configuration)) {
            assertTrue(run("map", "get", "42:shop").out().startsWith("42:shop\teu-1"));
            long start = System.nanoTime();
            Outcome asked = run("migrate", "42:shop", "--to", "us-1");
            assertEquals(0, asked.code(), asked.err());
            assertFalse(asked.err().contains("not adopted"), asked.err());
            TestClient.await(
                    "the move", SOON, () -> run("map", "get", "42:shop").out().startsWith("42:shop\tus-1"));
            assertTrue(System.nanoTime() - start > Duration.ofSeconds(6).toNanos(), "faster than the limit");
            assertEquals(0, run("limit", "copy-bytes-per-second", "--end").code());
            assertEquals(50_000, count(servers.us));
            SQLException elsewhere =
                    assertThrows(SQLException.class, () -> sql(servers.eu, "INSERT INTO orders VALUES (42, 9)"));
            assertEquals("FS001", elsewhere.getSQLState());
            TestClient.await("the clean-up", SOON, () -> count(servers.eu) == 0);
            Outcome verified = run("tables", "verify", "43");
            assertEquals(0, verified.code(), verified::toString);
            assertEquals(1, run("tables", "verify", "nobody").code());
            assertEquals(1, run("tables", "check", "no-such-group").code());
            sql(servers.us, "ALTER TABLE customers ADD CONSTRAINT no_bo CHECK (name <> 'Bo')");
            assertEquals(0, run("migrate", "43:shop", "--to", "us-1").code());
            TestClient.await(
                    "an abort that names the constraint",
                    SOON,
                    () -> run("tail", "migration-events")
                            .out()
                            .lines()
                            .anyMatch(line -> line.matches(".*ABORTED.*STORE_REFUSED.*no_bo.*")));
            sql(servers.us, "ALTER TABLE customers DROP CONSTRAINT no_bo");
            assertEquals(0, run("migrate", "+07:shop", "--to", "eu-1").code());
            TestClient.await(
                    "the move of one who stayed",
                    SOON,
                    () -> run("map", "get", "7:shop").out().startsWith("7:shop\teu-1"));
            assertEquals(0, executor.frozen());
            assertThatUnreadableRowsAreNotTakenForNoData();
            assertThatThePlannerLearnsOfTheUpgrade();
        }
        sql(servers.eu, "CREATE SEQUENCE public.numbers");
        sql(servers.us, "CREATE SEQUENCE public.numbers");
        Outcome setUp = run("tables", "set-up", "shop", "--partition", "eu-1", "--ranges");
        assertEquals(0, setUp.code(), setUp.out() + setUp.err());
        assertTrue(setUp.out().contains("sequence numbers keeps its step of 1"), setUp.out());
        assertFalse(run("tables", "check", "shop").out().contains("CREATE INDEX"));
        assertThatAnInstallationOutlastsATransaction();
        assertThatASilentPartitionIsUnknown();
    }

    private void assertThatThePlannerLearnsOfTheUpgrade() throws Exception {
        var statuses = new TopicLog<>(configuration, Topic.PARTITION_STATUS, PartitionStatus.class);
        try {
            TestClient.await("an unfollowed group", SOON, () -> reports(statuses, List.of("shop")));
            assertFalse(reports(statuses, List.of()), "the operator's commands are no application");
            assertTrue(isFollowedAfterTheUpgrade());
            TestClient.await("a followed group", SOON, () -> reports(statuses, List.of()));
        } finally {
            statuses.close();
        }
    }

    private static boolean reports(TopicLog<PartitionStatus> statuses, List<String> unfollowed) {
        return statuses.records().stream().anyMatch(status -> unfollowed.equals(status.getUnfollowedGroups()));
    }

    private boolean isFollowedAfterTheUpgrade() {
        try (TestClient client = new TestClient(configuration)) {
            EtcdClient etcd = client.etcd();
            var _ = etcd.change(
                    "lose the steps", List.of(), Ops.delete(etcd.keys().initStep()));
            assertEquals(0, run("init").code());
            return new FollowedGroups(etcd).unfollowedAmong(Set.of("shop")).isEmpty();
        }
    }

    /** After a restore, init may need a repair first, and the repair an installation. */
    private Outcome installBeforeTheStepsOfInit() {
        try (TestClient client = new TestClient(configuration)) {
            EtcdClient etcd = client.etcd();
            var _ = etcd.change(
                    "lose the steps", List.of(), Ops.delete(etcd.keys().initStep()));
        }
        Outcome installed = run("tables", "install", "shop");
        assertEquals(0, run("init").code());
        return installed;
    }

    private void assertThatUnreadableRowsAreNotTakenForNoData() throws Exception {
        sql(servers.eu, "ALTER TABLE orders RENAME TO purchases");
        try (TestClient planner = new TestClient(configuration)) {
            ItemId customer = new ItemId("43", ItemId.WHOLE_CUSTOMER);
            String id = planner.send(
                    planner.request(customer, new PartitionId("us-1")).build());
            Supplier<Optional<String>> abort = () -> run("tail", "migration-events")
                    .out()
                    .lines()
                    .filter(line -> line.contains(id + "/ABORTED"))
                    .findFirst();
            TestClient.await("the end of the move", SOON, () -> abort.get().isPresent());

            String event = abort.get().orElseThrow();
            assertTrue(event.matches(".*INCOMPLETE.*43:shop could not be read.*orders.*"), event);
        } finally {
            sql(servers.eu, "ALTER TABLE purchases RENAME TO orders");
        }
    }

    private void assertThatARemovalSaysWhatStays() {
        Outcome removed;
        try (TestClient client = new TestClient(configuration)) {
            FollowedGroups followed = new FollowedGroups(client.etcd());
            followed.mark("shop");
            removed = run("tables", "remove", "shop");
            assertEquals(Set.of("shop"), followed.unfollowedAmong(Set.of("shop")));
        }
        assertEquals(0, removed.code(), removed.err());
        assertTrue(
                removed.out().contains("stays   eu-1: the step of sequence orders_id_seq"),
                removed.out() + removed.err());
        assertFalse(removed.out().contains("DROP SCHEMA foreshard "), "the shop's tables lie in that schema");
        assertEquals(0, run("tables", "install", "shop").code());
    }

    private void assertThatAMoveAsksForTheAdoption() {
        for (String moved : List.of("42:shop", "42")) {
            Outcome early = run("migrate", moved, "--to", "us-1", "--dry-run");
            assertTrue(
                    early.err().contains("shop is not adopted; run foreshard adopt shop --partition"),
                    moved + ": " + early.err());
        }
        assertFalse(run("migrate", "42:cart", "--to", "us-1", "--dry-run").err().contains("not adopted"));
    }

    private void assertThatBlocksGetRanges() throws SQLException {
        sql(servers.eu, "CREATE SEQUENCE public.ids INCREMENT 20; SELECT setval('ids', 1000)");
        sql(servers.us, "CREATE SEQUENCE public.ids INCREMENT 20; SELECT setval('ids', 21)");
        Outcome warned = run("tables", "check", "shop");
        assertEquals(1, warned.code(), warned.out());
        assertTrue(warned.out().contains("with --ranges"), warned.out());
        assertEquals(0, run("tables", "install", "shop").code());
        assertEquals(
                2, run("tables", "sequences", "shop", "--ranges", "--step", "4").code());
        String parted = run("tables", "sequences", "shop", "--ranges").out();
        assertTrue(parted.contains("us-1: sequence ids keeps its step of 20"), parted);
        assertEquals(0, run("tables", "check", "shop").code());
    }

    private void assertThatAnInstallationOutlastsATransaction() throws Exception {
        try (Connection application =
                        DriverManager.getConnection(servers.us.jdbcUrl(), servers.us.user(), servers.us.password());
                Statement statement = application.createStatement()) {
            application.setAutoCommit(false);
            statement.execute("SELECT FROM orders LIMIT 1");
            CompletableFuture<Outcome> installing = CompletableFuture.supplyAsync(
                    () -> run("tables", "install", "shop"), Thread.ofPlatform().daemon()::start);
            // An attempt ends within five seconds of its first wait for the table.
            statement.setQueryTimeout(120);
            statement.execute(
                    "DO $$ BEGIN WHILE NOT EXISTS (SELECT FROM pg_locks WHERE NOT granted AND relation = 'orders'::regclass)"
                            + " LOOP PERFORM pg_sleep(0.05); END LOOP; PERFORM pg_sleep(6); END $$");
            application.commit();
            Outcome installed = installing.get();
            assertEquals(0, installed.code(), installed.out() + installed.err());
        }
    }

    private void assertThatASilentPartitionIsUnknown() {
        servers.us.pause();
        try {
            Outcome verified = run("tables", "verify", "43:shop");
            assertEquals(1, verified.code(), verified.out() + verified.err());
            assertTrue(verified.out().contains("UNKNOWN "), verified.out() + verified.err());
        } finally {
            servers.us.resume();
        }
    }

    private static long count(PostgresServer server) {
        try (Connection connection = DriverManager.getConnection(server.jdbcUrl(), server.user(), server.password());
                ResultSet row = connection.createStatement().executeQuery("SELECT count(*) FROM orders")) {
            row.next();
            return row.getLong(1);
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    private static void sql(PostgresServer server, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(server.jdbcUrl(), server.user(), server.password());
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
