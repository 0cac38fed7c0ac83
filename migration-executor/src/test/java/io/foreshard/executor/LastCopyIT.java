package io.foreshard.executor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.migrations.CleanUpObstacles;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import redis.clients.jedis.Jedis;

/**
 * No copy is deleted unless its home and the home's standbys have just shown that they hold the move. The tests share their servers, and those that leave a
 * store or etcd damaged come last.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LastCopyIT {

    private static final Duration SOON = Duration.ofSeconds(90);
    private static final Duration SHORT = Duration.ofMillis(300);
    private static final Duration LONG = Duration.ofHours(1);
    private static final PartitionId EU = new PartitionId("eu-1");
    private static final PartitionId US = new PartitionId("us-1");
    private static final PartitionId AP = new PartitionId("ap-1");
    private static final int ORDERS = 1_000;
    private static final String LAST_COPY = "it may be the last one";

    private final List<PostgresServer> replacements = new ArrayList<>();
    private TestServers servers;
    private Path file;
    private TestClient client;
    private RunningExecutor executor;
    private int items;

    @BeforeAll
    void start() throws Exception {
        servers = new TestServers();
        ConfigurationDocument document = document();
        ForeshardConfiguration configuration = document.toConfiguration(Map.of());
        file = servers.folder.resolve("foreshard.yaml");
        document.write(file);
        for (PostgresServer server : List.of(servers.eu, servers.us)) {
            sql(server, "CREATE TABLE orders (customer_id bigint NOT NULL, id int, PRIMARY KEY (customer_id, id))");
        }
        sql(
                servers.eu,
                "INSERT INTO orders SELECT c, n FROM generate_series(1, 3) c, generate_series(1, %d) n"
                        .formatted(ORDERS));
        succeed("init");
        succeed("tables", "install", "shop");
        succeed("adopt", "shop", "--partition", "eu-1");
        client = new TestClient(configuration);
        client.initialize();
        executor = RunningExecutor.start(configuration);
    }

    private ConfigurationDocument document() {
        return servers.document()
                .set("executor.cooldown", SHORT)
                .set("executor.freezeDeadline", Duration.ofSeconds(20))
                .set("partitions.us-1.ignoredSlots", List.of("backup"))
                .set("tables.shop.key", "customer_id")
                .set("tables.shop.tables", List.of("orders"));
    }

    @AfterAll
    void stop() {
        executor.close();
        client.close();
        replacements.forEach(PostgresServer::close);
        servers.close();
    }

    @Test
    @Order(1)
    void a_pause_keeps_an_old_copy_until_it_ends_and_holds_up_no_other_item() {
        ItemId paused = itemIn(EU);
        ItemId other = itemIn(EU);
        restartExecutor(LONG);
        move(paused, US);
        move(other, US);
        succeed("pause", "--item", paused.key());
        restartExecutor(SHORT);

        TestClient.await("the later deletion", SOON, () -> hasEnded(other));
        TestClient.await(
                "the turn of the paused one",
                SOON,
                () -> new MigrationRecordStore(client.etcd()).getActive(paused).isPresent());
        assertTrue(run("explain", paused.key(), "--timeout", "1").out().contains("are paused"));
        assertTrue(hasCopy(EU, paused));
        assertEquals(0, blocked(), "a pause is no fault");

        succeed("resume", "--item", paused.key());
        TestClient.await("the deletion", SOON, () -> hasEnded(paused));
        assertFalse(hasCopy(EU, paused));
    }

    @Test
    @Order(1)
    void a_named_pause_keeps_an_old_copy_although_a_plain_resume_has_run() {
        ItemId item = itemIn(EU);
        restartExecutor(LONG);
        move(item, US);
        succeed("pause", "--name", "incident");
        succeed("pause", "--reason", "backup");
        succeed("resume");
        restartExecutor(SHORT);

        int ageAtStart = pauseAge();
        TestClient.await("the time for several sweeps", SOON, () -> pauseAge() > ageAtStart + 3);
        assertTrue(hasCopy(EU, item));

        succeed("resume", "--name", "incident");
        TestClient.await("the deletion", SOON, () -> hasEnded(item));
        assertFalse(hasCopy(EU, item));
        assertEquals(0, pauseAge());
    }

    @Test
    @Order(2)
    void a_postgres_standby_that_lacks_the_move_keeps_the_old_copy_but_one_that_only_delays_its_replay_does_not() {
        PostgresOptions delayed = PostgresOptions.durable().with("recovery_min_apply_delay", "1h");
        try (PostgresServer standby =
                PostgresServer.startStandby(servers.folder.resolve("delayed"), delayed, servers.us)) {
            TestClient.await("the standby", SOON, () -> run("check").out().contains("has only asynchronous standbys"));
            assertThatHiddenStandbysAreReported();
            ItemId item = itemIn(EU);
            standby.pause();
            try {
                move(item, US);
                awaitBlocked(item, "its home us-1 has standbys that have not received the move: walreceiver");
                assertTrue(hasCopy(EU, item));
            } finally {
                standby.resume();
            }
            TestClient.await("the deletion", SOON, () -> hasEnded(item));
            assertFalse(hasCopy(EU, item));
        }
    }

    private void assertThatHiddenStandbysAreReported() {
        sql(
                servers.us,
                "CREATE ROLE services LOGIN; GRANT USAGE ON SCHEMA foreshard TO services; GRANT SELECT ON ALL TABLES IN SCHEMA foreshard TO services");
        PartitionOptions options = PartitionOptions.of(
                        US, PartitionOptions.Kind.POSTGRES, "127.0.0.1", servers.us.port(), servers.us.database())
                .withCredentials(Optional.of("services"), Optional.empty());
        try (AsyncPartitionStore store = PartitionStores.open(options)) {
            assertTrue(store.warnings().toString().contains("GRANT pg_read_all_stats TO services"));
            sql(servers.us, "REVOKE SELECT ON pg_replication_slots FROM PUBLIC");
            assertTrue(store.warnings().toString().contains("does not let its user read"));
            assertEquals(List.of(), store.standbys().behind(Instant.now()).join());
        }
    }

    @Test
    @Order(3)
    void the_slot_of_a_standby_that_is_disconnected_keeps_the_old_copy() {
        sql(servers.us, "SELECT pg_create_physical_replication_slot('pg_2', true)");
        sql(servers.us, "SELECT pg_create_physical_replication_slot('backup', true)");
        ItemId item = itemIn(EU);
        move(item, US);
        awaitBlocked(item, "have not received the move: slot pg_2");
        assertTrue(hasCopy(EU, item));

        awaitBlocked(item, "add it to partitions.us-1.ignoredSlots");

        sql(servers.us, "SELECT pg_drop_replication_slot('pg_2')");
        TestClient.await("the deletion, which does not wait for the ignored slot", SOON, () -> hasEnded(item));
        sql(servers.us, "SELECT pg_drop_replication_slot('backup')");
    }

    @Test
    @Order(4)
    void a_redis_replica_that_lacks_the_move_keeps_the_old_copy() {
        RedisOptions following = RedisOptions.store().with("replicaof", "127.0.0.1 " + servers.ap.port());
        try (Jedis primary = new Jedis("127.0.0.1", servers.ap.port())) {
            primary.configSet("repl-diskless-sync-delay", "0");
            try (RedisServer replica = RedisServer.start(servers.folder.resolve("replica"), following)) {
                TestClient.await(
                        "the replica", SOON, () -> primary.info("replication").contains("state=online"));
                // The first replica gives the primary a new id, and the audit that follows aborts undecided moves.
                TestClient.await(
                        "the audit",
                        SOON,
                        () -> !client.store(AP).stamps().prove().hasChangedServer());
                // An executor whose last probe fell into the audit would refuse the move.
                restartExecutor(SHORT);
                ItemId item = itemIn(EU);
                replica.pause();
                try {
                    move(item, AP);
                    awaitBlocked(item, "have not received the move: 127.0.0.1:" + replica.port());
                    assertTrue(hasCopy(EU, item));
                } finally {
                    replica.resume();
                }
                TestClient.await("the deletion", SOON, () -> hasEnded(item));
            }
        }
    }

    @Test
    @Order(5)
    void a_redis_that_has_lost_a_move_gets_no_copy_deleted() {
        ItemId item = itemIn(EU);
        restartExecutor(LONG);
        try (Jedis redis = new Jedis("127.0.0.1", servers.ap.port())) {
            Map<String, byte[]> backup = redis.keys("fs:*").stream().collect(Collectors.toMap(key -> key, redis::dump));
            move(item, AP);
            redis.flushAll();
            backup.forEach((key, value) -> redis.restore(key, 0, value));
        }
        restartExecutor(SHORT);

        awaitBlocked(item, LAST_COPY);
        assertTrue(hasCopy(EU, item));
    }

    @Test
    @Order(6)
    void after_a_failover_that_has_lost_moves_neither_the_cooldown_nor_a_move_back_deletes_the_last_copy()
            throws IOException {
        ItemId item = itemIn(EU);
        ItemId rows = new ItemId("1", "shop");
        ItemId returning = new ItemId("2", "shop");
        PostgresOptions options = PostgresOptions.durable();
        Path folder = servers.folder.resolve("standby");
        PostgresServer.startStandby(folder, options, servers.us).close();
        restartExecutor(LONG);
        move(item, US);
        move(rows, US);
        move(returning, US);

        servers.us.close();
        Files.delete(folder.resolve("data/standby.signal"));
        PostgresServer promoted = PostgresServer.start(folder, options.withPort(servers.us.port()));
        replacements.add(promoted);
        assertEquals(0, orders(promoted, 1));
        TestClient.await(
                "the executor's audit, before which commands refuse the store",
                SOON,
                () -> run("tables", "verify", rows.key()).out().contains("eu-1: "));
        Outcome homeless = run("tables", "verify", rows.key());
        assertEquals(1, homeless.code(), homeless.out());
        assertTrue(homeless.out().contains("FAILED  no partition is the customer's home;"), homeless.out());
        assertTrue(homeless.out().contains("eu-1: has an old copy, which may be the last one"), homeless.out());

        client.send(client.request(returning, EU).build());
        awaitBlocked(returning, LAST_COPY);
        assertEquals(Optional.of(MigrationState.ABORTING), state(returning));

        restartExecutor(SHORT);
        awaitBlocked(item, LAST_COPY);
        awaitBlocked(rows, "its home us-1 should own the item at epoch");

        assertTrue(hasCopy(EU, item));
        assertEquals(ORDERS, orders(servers.eu, 1));
        assertEquals(ORDERS, orders(servers.eu, 2));

        sql(promoted, "INSERT INTO foreshard_tables.owner (table_group, customer, role) VALUES ('shop', '3', 'OWNER')");
        Outcome twice = run("tables", "verify", "3:shop");
        assertEquals(1, twice.code(), twice.out());
        assertTrue(twice.out().contains("FAILED  the customer has 2 homes"), twice.out());
    }

    /** A file with another prefix stands for an etcd that has lost everything. */
    @Test
    @Order(7)
    void init_takes_the_rule_from_the_stores_and_replaces_none() throws IOException {
        DefaultRule held = client.map().rule().orElseThrow();

        Outcome restored = Outcome.of(withEmptyEtcd(document(), "lost"), "init");
        assertTrue(restored.out().contains("CHANGED etcd: it had no default rule"), restored.out());
        assertTrue(
                restored.out().contains("etcd: default rule of epoch " + held.epoch() + " over " + held.partitions()),
                restored.out());
        assertEquals(0, restored.code(), restored.out());
        assertEquals(Optional.of(held), client.store(EU).heldRule());

        executor.close();
        assertTrue(client.map()
                .changeRule(new DefaultRule(List.of(AP), held.epoch()))
                .isPresent());
        Outcome foreign = run("init");
        assertTrue(foreign.out().contains("FAILED  partition eu-1: holds the default rule of epoch"), foreign.out());
        assertEquals(Optional.of(held), client.store(EU).heldRule());
        assertEquals(Optional.of(held), client.store(AP).heldRule());

        servers.ap.stop();
        Path blind = withEmptyEtcd(
                document().set("partitions.eu-1.database", "postgres").set("partitions.us-1.database", "postgres"),
                "blind");
        assertTrue(Outcome.of(blind, "init").out().contains("gets no new one while a store may hold the true one"));
        assertTrue(Outcome.of(blind, "check").out().contains("FAILED  etcd: holds no default rule"));
    }

    private Path withEmptyEtcd(ConfigurationDocument document, String name) throws IOException {
        Path other = servers.folder.resolve(name + ".yaml");
        document.set("etcd.prefix", "/" + name).write(other);
        return other;
    }

    /** Writes a new item whose customer lives in this partition by the rule. */
    private ItemId itemIn(PartitionId partition) {
        String prefix = "customer-" + ++items + "-";
        ItemId item = IntStream.range(0, 1_000)
                .mapToObj(number -> new ItemId(prefix + number, "cart"))
                .filter(one -> client.home(one).partition().equals(partition))
                .findFirst()
                .orElseThrow();
        client.put(item, "value");
        return item;
    }

    private void move(ItemId item, PartitionId target) {
        client.send(client.request(item, target).build());
        TestClient.await(
                "the move of " + item,
                SOON,
                () -> client.home(item).partition().equals(target)
                        && state(item).orElse(MigrationState.COOLDOWN) == MigrationState.COOLDOWN);
    }

    /** A test decides by this when a cooldown ends, so that it need not race against it. */
    private void restartExecutor(Duration cooldown) {
        executor.close();
        executor = RunningExecutor.start(
                document().set("executor.cooldown", cooldown).toConfiguration(Map.of()));
    }

    private void awaitBlocked(ItemId item, String reason) {
        TestClient.await(
                "a clean-up of " + item + " that is blocked because " + reason,
                SOON,
                () -> run("migrations", item.key()).out().contains(reason));
    }

    private int pauseAge() {
        try {
            return executor.gauge("pause_age_seconds");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private int blocked() {
        return new CleanUpObstacles(client.etcd()).byMigration().size();
    }

    private Optional<MigrationState> state(ItemId item) {
        return new MigrationRecordStore(client.etcd())
                .get(item)
                .map(stored -> stored.record().state());
    }

    private boolean hasEnded(ItemId item) {
        return state(item).isEmpty();
    }

    private boolean hasCopy(PartitionId partition, ItemId item) {
        return client.store(partition).inspect(item).snapshot().isPresent();
    }

    private Outcome run(String... words) {
        return Outcome.of(file, words);
    }

    private void succeed(String... words) {
        Outcome outcome = run(words);
        assertEquals(0, outcome.code(), outcome.out() + outcome.err());
    }

    private static long orders(PostgresServer server, int customer) {
        try (Connection connection = DriverManager.getConnection(server.jdbcUrl(), server.user(), server.password());
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(
                        "SELECT count(*) FROM (SELECT customer_id FROM orders UNION ALL SELECT customer::bigint FROM foreshard_tables.old_row) r WHERE customer_id = "
                                + customer)) {
            row.next();
            return row.getLong(1);
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    private static void sql(PostgresServer server, String sql) {
        try (Connection connection = DriverManager.getConnection(server.jdbcUrl(), server.user(), server.password());
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }
}
