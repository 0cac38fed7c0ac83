package io.foreshard.executor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.MoveOutcome;
import io.foreshard.schemas.PartitionStatus;
import io.foreshard.schemas.Verdict;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.PostgresServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import redis.clients.jedis.Jedis;

/** What an operator learns about moves that are refused, aborted or cannot clean up. Triggers in the real stores cause the failures. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MoveOutcomeIT {

    /** Longer than the longest pause between two tries of a refused deletion. */
    private static final Duration SOON = Duration.ofSeconds(90);

    private static final String ONE_BLOCKED = "foreshard_executor_blocked_cleanups 1.0";
    private static final String NONE_BLOCKED = "foreshard_executor_blocked_cleanups 0.0";
    private static final String DELETION = "OLD.value IS NOT NULL AND NEW.value IS NULL";

    private TestServers servers;
    private Path file;
    private TestClient client;
    private ExecutorProcess executor;

    @BeforeAll
    void start() throws Exception {
        servers = new TestServers();
        ConfigurationDocument document = servers.document()
                .set("executor.concurrency", 1)
                .set("executor.freezeDeadline", "30s")
                .set("tables.shop.key", "customer_id")
                .set("tables.shop.tables", List.of("orders"));
        ForeshardConfiguration configuration = document.toConfiguration(Map.of());
        file = servers.folder.resolve("foreshard.yaml");
        document.write(file);
        succeed("init");
        for (PostgresServer server : List.of(servers.eu, servers.us)) {
            sql(server, "CREATE TABLE orders (customer_id text, id integer, PRIMARY KEY (customer_id, id))");
            sql(
                    server,
                    "CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE '%', TG_ARGV[0]; END $$");
        }
        sql(servers.eu, "INSERT INTO orders VALUES ('only-rows', 1), ('only-rows', 2)");
        succeed("tables", "install", "shop");
        succeed("adopt", "shop", "--partition", "eu-1");
        client = new TestClient(configuration);
        client.initialize();
        executor = ExecutorProcess.start(configuration, "executor-1", new Region("eu-west"));
        TestClient.await("the executor", SOON, executor::isReady);
        // Until the executor has joined its consumer group, requests get no answer.
        succeed("migrate", itemInEurope("first").key(), "--to", "us-1", "--wait");
    }

    @AfterAll
    void stop() {
        executor.close();
        client.close();
        servers.close();
    }

    @Test
    void waitEndsWhenTheNewHomeServesTheItem() {
        ItemId item = itemInEurope("moved");
        String out = succeed("migrate", item.key(), "--to", "us-1", "--wait");
        assertTrue(out.matches("(?s)requested operator-[^;]+; .*"), out);
        assertTrue(out.contains(item.key() + ": FROZEN\n"), out);
        assertTrue(out.contains(item.key() + ": moved from eu-1 to us-1; writes waited for "), out);
        assertEquals("us-1", client.home(item).partition().name());
    }

    @Test
    void aRefusalEndsTheCommandThatCausedIt() {
        ItemId item = itemInEurope("refused");
        succeed("drain", "ap-1");
        try {
            TestClient.await("the drain", SOON, () -> metrics().contains("controls{kind=\"drain\"} 1.0"));
            Outcome refused = run("migrate", item.key(), "--to", "ap-1");
            assertEquals(
                    item.key() + " stays in eu-1: the move to ap-1 was refused, TARGET_DRAINING"
                            + " (an operator lets nothing move into ap-1)\n",
                    refused.err());
            assertEquals(1, refused.code());
            assertEquals(1, run("retry", item.key(), "--wait").code());
        } finally {
            succeed("drain", "ap-1", "--end");
        }
    }

    @Test
    void aStoreThatStopsSyncingFailsTheChecksAndGetsNoMoveUnlessItIsDeclared() throws Exception {
        ItemId item = itemInEurope("unsynced");
        try (Jedis admin = new Jedis("127.0.0.1", servers.ap.port())) {
            admin.configSet("appendfsync", "everysec");
            try {
                for (String command : List.of("init", "check")) {
                    Outcome failed = run(command);
                    assertEquals(1, failed.code(), failed.out());
                    assertTrue(failed.out().contains("set appendfsync always, or declare"), failed.out());
                }
                awaitStatus("ap-1", true);
                Outcome refused = run("migrate", item.key(), "--to", "ap-1", "--wait");
                assertTrue(refused.err().contains("TARGET_NOT_DURABLE"), refused.err());

                ConfigurationDocument.read(file)
                        .set("partitions.ap-1.durable", false)
                        .write(file);
                assertTrue(succeed("check").contains("it is declared as not durable"));
            } finally {
                admin.configSet("appendfsync", "always");
                ConfigurationDocument.read(file)
                        .set("partitions.ap-1.durable", true)
                        .write(file);
            }
            awaitStatus("ap-1", false);
        }
    }

    private void awaitStatus(String partition, boolean takesNothing) throws InterruptedException {
        ForeshardConfiguration configuration = servers.document().toConfiguration(Map.of());
        var log = new TopicLog<>(configuration, Topic.PARTITION_STATUS, PartitionStatus.class);
        try {
            long since = System.currentTimeMillis();
            TestClient.await(
                    "the status of " + partition,
                    SOON,
                    () -> log.records().stream()
                            .anyMatch(status -> status.getPartition().equals(partition)
                                    && status.getTimestamp() > since
                                    && status.getDraining() == takesNothing));
        } finally {
            log.close();
        }
    }

    @Test
    void anAbortThatHasEndedIsRetriedBeforeItsLastEventArrives() {
        ItemId item = itemInEurope("cancelled");
        long now = System.currentTimeMillis();
        client.publish(MigrationEvent.newBuilder()
                .setId("cancelled/ABORTING")
                .setMigrationId("cancelled")
                .setCustomerId(item.customerId())
                .setItemId(item.itemId())
                .setSourcePartition("eu-1")
                .setTargetPartition("us-1")
                .setFromState("READY")
                .setState(MigrationState.ABORTING)
                .setOutcome(MoveOutcome.ABORTED)
                .setCause("CANCELLED")
                .setEpoch(1)
                .setClaim(1)
                .setExecutor("executor-1")
                .setTimestamp(now)
                .setEventTime(now)
                .build());

        succeed("retry", item.key(), "--wait");

        assertEquals("us-1", client.home(item).partition().name());
    }

    @Test
    void aTimeoutHasItsOwnExitCodeAndASecondCommandFollowsTheSameMove() {
        ItemId item = itemInEurope("held");
        succeed("hold", item.key());
        TestClient.await("the hold", SOON, () -> metrics().contains("controls{kind=\"hold\"} 1.0"));
        Outcome late = run("migrate", item.key(), "--to", "us-1", "--wait", "--timeout", "1");
        assertEquals(3, late.code(), late.toString());
        assertTrue(late.err().contains(" after 1 s"), late.err());
        succeed("hold", item.key(), "--end");
        TestClient.await(
                "the move", SOON, () -> client.home(item).partition().name().equals("us-1"));

        ItemId onProbation = itemInEurope("probation");
        client.send(client.request(onProbation, new PartitionId("us-1"))
                .setVerdict(Verdict.PROBATION)
                .build());
        TestClient.await(
                "the shadow",
                SOON,
                () -> succeed("migrations", onProbation.key()).contains("SHADOWING"));
        Outcome leaving = run("migrate", onProbation.key(), "--to", "eu-1");
        assertEquals(1, leaving.code());
        assertTrue(leaving.err().contains("but a move to us-1 is under way"), leaving.err());
        String out = succeed("migrate", onProbation.key(), "--to", "us-1", "--wait");
        assertTrue(out.contains("moved from eu-1 to us-1"), out);
    }

    @Test
    void anOldCopyThatCannotBeDeletedStaysAndEverythingSaysWhy() throws SQLException, IOException {
        ItemId item = itemInEurope("kept");
        refuse(servers.eu, "keep", item, DELETION, "the auditors need this value");
        succeed("migrate", item.key(), "--to", "us-1", "--wait");

        TestClient.await(
                "the obstacle",
                SOON,
                () -> succeed("migrations", item.key(), "--why").contains("blocked: "));
        String reason = "(?s).*the old copy in eu-1 cannot be deleted: .*the auditors need this value.*";
        assertMatches(reason, succeed("migrations", item.key(), "--why"));
        String withoutLogin = page("/migrations");
        assertTrue(withoutLogin.contains("\"blocked\":true"), withoutLogin);
        assertFalse(withoutLogin.contains(item.customerId()) || withoutLogin.contains("auditors"), withoutLogin);
        assertMatches(
                reason,
                run("migrations", item.key(), "--json").json().at("/0/obstacle").asText());
        assertTrue(metrics().contains(ONE_BLOCKED));
        TestClient.await("the event", SOON, () -> !blockedEvents(item).isEmpty());
        assertMatches(reason, blockedEvents(item).get(0));

        Outcome back = run("reverse", item.key(), "--wait");
        assertEquals(1, back.code(), back.toString());
        assertTrue(back.err().contains("refused, MIGRATION_IN_PROGRESS"), back.err());
        assertMatches(reason, back.err());
        assertMatches(
                reason, run("migrate", item.key(), "--to", "eu-1", "--dry-run").out());
        assertTrue(
                client.store(new PartitionId("eu-1")).inspect(item).snapshot().isPresent());
        assertEquals(1, blockedEvents(item).size(), "further tries are not reported");

        sql(servers.eu, "DROP TRIGGER keep ON foreshard.item");
        TestClient.await(
                "the end", SOON, () -> succeed("migrations", item.key()).isEmpty());
        assertFalse(
                client.store(new PartitionId("eu-1")).inspect(item).snapshot().isPresent());
        TestClient.await("the metric", SOON, () -> metrics().contains(NONE_BLOCKED));
        succeed("reverse", item.key(), "--wait");
        assertEquals("one", client.get(item).orElseThrow());
    }

    @Test
    void anAbortThatCannotCleanUpKeepsItsReasonAndDoesNotHoldUpOtherMoves() throws SQLException {
        ItemId item = itemInEurope("aborted");
        refuse(servers.eu, "no_freeze", item, "NEW.role = 'FROZEN'", "this item must not be frozen");
        refuse(servers.us, "keep", item, DELETION, "the copy is under a legal hold");
        Outcome aborted = run("migrate", item.key(), "--to", "us-1", "--wait");
        assertEquals(1, aborted.code(), aborted.toString());
        String abort = "(?s).*the move to us-1 was aborted, STORE_FAILED .*this item must not be frozen.*";
        String obstacle = "(?s).*the copy in us-1 cannot be deleted: .*the copy is under a legal hold.*";
        assertMatches(abort, aborted.err());
        assertMatches(obstacle, aborted.err());
        TestClient.await(
                "the obstacle", SOON, () -> succeed("migrations", item.key()).contains("blocked: "));
        assertMatches(abort, succeed("migrations", item.key(), "--why"));
        assertMatches(
                obstacle, run("migrate", item.key(), "--to", "ap-1", "--wait").err());
        client.put(item, "two");
        succeed("migrate", itemInEurope("other").key(), "--to", "us-1", "--wait", "--timeout", "60");

        sql(servers.eu, "DROP TRIGGER no_freeze ON foreshard.item");
        sql(servers.us, "DROP TRIGGER keep ON foreshard.item");
        TestClient.await(
                "the end", SOON, () -> succeed("migrations", item.key()).isEmpty());
        assertMatches(abort, run("migrations", item.key(), "--why").err());
        assertTrue(events(item).stream().anyMatch(event -> event.matches(".*\"ABORTED\".*must not be frozen.*")));
        TestClient.await("the metric", SOON, () -> metrics().contains(NONE_BLOCKED));
    }

    @Test
    void aCustomerWhoHasOnlyRowsIsMovedByName() {
        String dry = succeed("migrate", "only-rows", "--to", "us-1", "--dry-run");
        assertTrue(dry.startsWith("only-rows: 1 separate item would move to us-1\nonly-rows:shop: from eu-1"), dry);
        assertTrue(dry.contains("NOT CHECKED  a dry run copies and compares no rows"), dry);
        Outcome toRedis = run("migrate", "only-rows", "--to", "ap-1", "--dry-run");
        assertTrue(toRedis.out().contains("BLOCKED  ap-1 is no PostgreSQL partition"), toRedis.toString());
        String out = succeed("migrate", "only-rows", "--to", "us-1", "--wait");
        assertTrue(out.contains("only-rows:shop: moved from eu-1 to us-1"), out);
        assertTrue(run("migrate", "nobody", "--to", "us-1").err().contains("no items and no rows"));
    }

    @Test
    void optionsThatContradictEachOtherAreWrongUse() {
        assertEquals(2, run("migrate", "a:b", "--to", "us-1", "--timeout", "5").code());
        assertEquals(
                2,
                run("migrate", "a:b", "--to", "us-1", "--wait", "--timeout", "0")
                        .code());
        assertEquals(
                2, run("migrate", "a:b", "--to", "us-1", "--wait", "--dry-run").code());
    }

    /** Writes an item whose home is eu-1. */
    private ItemId itemInEurope(String name) {
        ItemId item = IntStream.range(0, 100)
                .mapToObj(number -> new ItemId(name + "-" + number, "cart"))
                .filter(candidate -> client.home(candidate).partition().name().equals("eu-1"))
                .findFirst()
                .orElseThrow();
        client.put(item, "one");
        return item;
    }

    private static void refuse(PostgresServer server, String trigger, ItemId item, String condition, String message)
            throws SQLException {
        sql(
                server,
                "CREATE TRIGGER " + trigger + " BEFORE UPDATE ON foreshard.item FOR EACH ROW WHEN (OLD.customer = '"
                        + item.customerId() + "' AND " + condition + ") EXECUTE FUNCTION refuse('" + message + "')");
    }

    private static void sql(PostgresServer server, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(server.jdbcUrl(), server.user(), server.password());
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private List<String> events(ItemId item) {
        return succeed("tail", "migration-events")
                .lines()
                .filter(line -> line.contains("\"" + item.customerId() + "\""))
                .toList();
    }

    private List<String> blockedEvents(ItemId item) {
        return events(item).stream()
                .filter(event -> event.contains("CLEANUP_BLOCKED"))
                .toList();
    }

    private String metrics() {
        return page("/metrics");
    }

    private String page(String path) {
        try (InputStream page =
                URI.create("http://127.0.0.1:" + executor.port() + path).toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void assertMatches(String pattern, String text) {
        assertTrue(text.matches(pattern), text);
    }

    private String succeed(String... words) {
        Outcome outcome = run(words);
        assertEquals(0, outcome.code(), outcome.toString());
        return outcome.out();
    }

    private Outcome run(String... words) {
        return Outcome.of(file, words);
    }
}
