package io.foreshard.executor;

import static io.foreshard.executor.Outcome.assertFields;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.foreshard.cli.Foreshard;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.Secret;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.schemas.Verdict;
import io.foreshard.schemas.codec.Topic;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import picocli.CommandLine;

/** The commands against real servers, in the order in which a new user meets them. Those for table groups are in {@link TableCommandsIT}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ForeshardCommandIT {

    private static final Duration SOON = Duration.ofSeconds(30);
    private static final ItemId ITEM = new ItemId("alice", "profile");

    private TestServers servers;
    private ForeshardConfiguration configuration;
    private Path file;

    @BeforeAll
    void start() throws Exception {
        servers = new TestServers();
        ConfigurationDocument document = servers.document()
                .set("caches.eu-west.host", "127.0.0.1")
                .set("caches.eu-west.port", servers.ap.port())
                .set("caches.eu-west.password", new Secret(servers.ap.password()));
        configuration = document.toConfiguration(Map.of());
        file = servers.folder.resolve("foreshard.yaml");
        document.write(file);
    }

    @AfterAll
    void stop() {
        servers.close();
    }

    private Outcome run(String... words) {
        return Outcome.of(file, words);
    }

    @Test
    @Order(1)
    void check_finds_what_is_missing_and_init_creates_it() {
        Outcome before = run("check");
        assertEquals(1, before.code());
        assertTrue(
                before.out().contains("FAILED  kafka: topics [" + servers.topicPrefix + "access-anomalies"),
                before.out());
        assertTrue(before.out().contains("FAILED  etcd: holds no default rule; run foreshard init"), before.out());

        Outcome init = run("init");
        assertEquals(0, init.code(), init.out() + init.err());
        List<String> lines = init.out().lines().toList();
        assertEquals(6, lines.size(), init.out());
        assertTrue(lines.stream().allMatch(line -> line.startsWith("ok      ")), init.out());
        assertTrue(
                init.out()
                        .contains(Topic.values().length + " topics, created [" + servers.topicPrefix
                                + "access-anomalies"),
                init.out());
        assertTrue(init.out().contains("cache of eu-west: Redis at 127.0.0.1"), init.out());

        assertEquals(0, run("init").code());
        Outcome after = run("check");
        assertEquals(0, after.code(), after.out());
        assertFalse(after.out().contains("created"), after.out());
    }

    @Test
    @Order(2)
    void a_topic_that_loses_its_contents_is_found_by_check_and_repaired_by_init() throws Exception {
        ConfigResource policies =
                new ConfigResource(ConfigResource.Type.TOPIC, servers.topicPrefix + "placement-policies");
        AlterConfigOp delete = new AlterConfigOp(new ConfigEntry("cleanup.policy", "delete"), AlterConfigOp.OpType.SET);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers.kafka.bootstrapServers()))) {
            admin.incrementalAlterConfigs(Map.of(policies, List.of(delete)))
                    .all()
                    .get();
            Outcome found = run("check");
            assertEquals(1, found.code(), found.out());
            assertTrue(
                    found.out()
                            .contains("FAILED  kafka: topic " + servers.topicPrefix
                                    + "placement-policies has cleanup.policy=delete and loses its"
                                    + " contents by time: run foreshard init"),
                    found.out());
            Outcome repaired = run("init");
            assertEquals(0, repaired.code(), repaired.out());
            assertTrue(
                    repaired.out().contains("CHANGED kafka: topic " + servers.topicPrefix + "placement-policies"),
                    repaired.out());
            Map<ConfigResource, Config> now =
                    admin.describeConfigs(List.of(policies)).all().get();
            assertTrue(now.toString().contains("name=cleanup.policy, value=compact"), now.toString());
            var map = new ConfigResource(ConfigResource.Type.TOPIC, servers.topicPrefix + "shard-map");
            String ofMap = admin.describeConfigs(List.of(map)).all().get().toString();
            assertTrue(ofMap.contains("name=max.compaction.lag.ms, value=604800000"), ofMap);
            assertEquals(0, run("check").code());
        }
    }

    @Test
    @Order(2)
    void reload_publishes_the_configured_values_and_withdraws_them() {
        Outcome sent = run("reload");
        assertEquals(0, sent.code(), sent.err());
        assertTrue(
                sent.out().contains("The options of the planner could not be compared. It did not answer within 3 s"),
                sent.out());
        String held = run("tail", "analyzer-parameters").out();
        assertTrue(held.contains("\"readWeight\": 1.0") && held.contains("\"ended\": false"), held);
        assertEquals(0, run("reload", "--end").code());
        assertTrue(run("tail", "analyzer-parameters").out().contains("\"ended\": true"));
    }

    @Test
    @Order(2)
    void an_item_is_migrated_and_is_reported_everywhere() throws Exception {
        try (TestClient client = new TestClient(configuration);
                RunningExecutor executor = RunningExecutor.start(configuration)) {
            client.initialize();
            client.put(ITEM, "one");
            Home home = client.home(ITEM);
            String target = client.otherThan(home.partition()).name();
            assertTrue(run("map", "get", "alice:profile").out().contains("\tby RULE"));
            Watching watching = new Watching();
            watching.awaitLine("watching " + servers.topicPrefix + "migration-events");

            assertEquals(0, run("drain", target).code());
            assertEquals(
                    0,
                    run("pause", "--item", "alice:profile", "--reason", "a test")
                            .code());
            assertEquals(0, run("drain", target, "--end").code());
            Outcome asked = run("migrate", "alice:profile", "--to", target);
            assertEquals(0, asked.code(), asked.err());
            assertTrue(asked.out().startsWith("requested operator-"), asked.out());
            Thread.sleep(1000);
            assertEquals(home, client.home(ITEM), "paused");
            assertEquals(0, run("resume", "--item", "alice:profile").code());
            TestClient.await(
                    "the move", SOON, () -> client.home(ITEM).partition().name().equals(target));
            watching.awaitLine("FROZEN -> COMMITTED");
            watching.awaitLine("CLEANING -> DONE");
            watching.stop();

            assertTrue(run("map", "get", "alice:profile").out().contains("\tby ITEM"));
            Outcome list = run("map", "list", "alice");
            assertTrue(list.out().startsWith("alice:profile\t" + target + "\tepoch "), list.out());
            String others = "alice:*\t" + home.partition() + "\tepoch " + home.epoch() + "\tby RULE";
            assertTrue(list.out().contains(others), list.out());
            JsonNode entry = run("map", "get", "alice:profile", "--json").json();
            assertFields("item partition epoch by migration", entry);
            assertEquals(target, entry.path("partition").asText());
            assertEquals(entry, run("map", "list", "alice", "--json").json().get(0));
            assertEquals(
                    0, run("migrate", "alice:profile", "--to", target, "--wait").code(), "it is there already");
            assertEquals(
                    1, run("migrate", "nobody:cart", "--to", target, "--wait").code(), "there is no such item");
            String byRule =
                    client.home(new ItemId("nobody", "cart")).partition().name();
            assertEquals(1, run("migrate", "nobody:cart", "--to", byRule).code(), "nor is it in its default home");
            assertEquals(0, executor.frozen());
        }
    }

    @Test
    @Order(3)
    void migrations_lists_what_is_under_way() throws Exception {
        try (TestClient client = new TestClient(configuration);
                RunningExecutor executor = RunningExecutor.start(configuration)) {
            client.initialize();
            ItemId item = new ItemId("bob", "cart");
            client.put(item, "one");
            String id = client.send(
                    client.request(item, client.otherThan(client.home(item).partition()))
                            .setVerdict(Verdict.PROBATION)
                            .setReason("24 accesses are expected")
                            .build());
            TestClient.await("a listed shadow", SOON, () -> {
                String out = run("migrations").out();
                return out.contains(id) && out.contains("SHADOWING") && out.contains("claim 1");
            });
            JsonNode listed = run("migrations", "bob", "--json").json().path(0);
            assertFields("item source target state since epoch claim executor obstacle reason", listed);
            assertEquals(id, listed.path("migration").asText());
            assertTrue(run("migrations", "bob", "--why").out().endsWith(", 24 accesses are expected\n"));
            assertFalse(run("migrations", "bob", "--state", "cooldown").out().contains(id));
            assertEquals(0, executor.frozen());
        }
    }

    @Test
    @Order(3)
    void all_items_of_a_customer_move_as_one_group() throws Exception {
        try (TestClient client = new TestClient(configuration);
                RunningExecutor executor = RunningExecutor.start(configuration)) {
            client.initialize();
            List<ItemId> items = List.of(new ItemId("dave", "cart"), new ItemId("dave", "profile"));
            assertEquals(1, run("migrate", "dave", "--to", "ap-1").code(), "no items yet");
            items.forEach(item -> client.put(item, "one"));
            PartitionId target = client.otherThan(client.home(items.get(0)).partition());
            Outcome dry = run("migrate", "dave", "--to", target.name(), "--dry-run");
            assertEquals(0, dry.code(), dry.out() + dry.err());
            Outcome asked = run("migrate", "dave", "--to", target.name());
            assertTrue(asked.out().startsWith("requested the move of 2 keys ("), asked.out() + asked.err());
            for (ItemId item : items) {
                TestClient.await(
                        "the move", SOON, () -> client.home(item).partition().equals(target));
            }
            assertEquals(
                    2,
                    run("tail", "migration-events", "--limit", "2")
                            .out()
                            .lines()
                            .count());
            assertEquals(
                    "", run("tail", "migration-events", "--since", "2100-01-01").out());
            String group = asked.out().replaceAll("(?s).* group (\\S+);.*", "$1");
            TestClient.await(
                    "events with the group",
                    SOON,
                    () -> run("tail", "migration-events").out().contains(group));
            assertEquals(0, executor.frozen());
        }
    }

    @Test
    @Order(3)
    void what_is_held_waits_until_it_is_released_or_cancelled_and_a_move_is_reversed() throws Exception {
        try (TestClient client = new TestClient(configuration);
                RunningExecutor executor = RunningExecutor.start(configuration)) {
            client.initialize();
            ItemId item = new ItemId("carol", "cart");
            client.put(item, "one");
            Home home = client.home(item);
            String target = client.otherThan(home.partition()).name();
            assertEquals(1, run("cancel", "carol:cart").code(), "nothing to cancel");
            assertEquals(1, run("reverse", "carol:cart").code(), "nothing to reverse");

            assertEquals(0, run("hold", "carol:cart", "--reason", "a test").code());
            Outcome dry = run("migrate", "carol:cart", "--to", target, "--dry-run");
            assertEquals(1, dry.code(), dry.out() + dry.err());
            assertTrue(dry.out().contains("copy: version 1, 3 bytes"), dry.out());
            assertTrue(dry.out().contains("BLOCKED  it is held by an operator"), dry.out());
            assertEquals(1, dry.out().split("BLOCKED", -1).length - 1, dry.out());
            Watching watching = new Watching();
            watching.awaitLine("watching " + servers.topicPrefix + "migration-events");
            assertEquals(0, run("migrate", "carol:cart", "--to", target).code());
            watching.awaitLine("COPYING -> READY");
            Thread.sleep(1000);
            assertEquals(home, client.home(item), "held");
            assertEquals("hold\tcarol:cart\ta test\n", run("limit").out());

            Outcome cancelled = run("cancel", "carol:cart");
            assertEquals(0, cancelled.code(), cancelled.err());
            assertTrue(cancelled.out().endsWith("of carol:cart is aborted\n"), cancelled.out());
            assertEquals(home, client.home(item));
            assertEquals("one", client.get(item).orElseThrow());

            Outcome again = run("retry", "carol:cart");
            assertEquals(0, again.code(), again.err());
            assertTrue(again.out().contains(" to " + target + ", since operator-"), again.out());
            TestClient.await(
                    "another migration", SOON, () -> run("migrations").out().contains("carol:cart"));
            assertEquals(0, run("hold", "carol:cart", "--end").code());
            TestClient.await(
                    "the move", SOON, () -> client.home(item).partition().name().equals(target));
            Outcome late = run("cancel", "carol:cart");
            assertEquals(1, late.code());

            assertEquals(0, run("retry", "carol:cart").code(), "it has arrived");
            assertEquals(0, run("reverse", "carol:cart").code());
            TestClient.await(
                    "the way back", SOON, () -> client.home(item).partition().equals(home.partition()));
            assertEquals("one", client.get(item).orElseThrow());
            JsonNode history = run("history", "--customer", "carol", "--json").json();
            assertEquals(Set.of("ABORTED", "MOVED"), Set.copyOf(history.findValuesAsText("outcome")));
            assertTrue(history.findValuesAsText("trigger").contains("OPERATOR"), history::toString);
            watching.stop();
            assertEquals(0, executor.frozen());
        }
    }

    @Test
    @Order(3)
    void limits_are_set_shown_and_removed() {
        assertEquals("", run("limit").out());
        assertEquals(0, run("limit", "max-frozen", "3").code());
        assertEquals("limit\tmax-frozen\t3\n", run("limit").out());
        assertEquals(0, run("limit", "max-frozen", "--end").code());
        assertEquals("", run("limit").out());
        assertEquals(2, run("limit", "max-speed", "3").code());
        assertEquals(2, run("limit", "max-frozen").code());
    }

    @Test
    @Order(4)
    void epochs_to_come_are_raised_above_those_that_stores_may_have_obeyed() {
        assertTrue(run("epochs").out().startsWith("the lowest epoch to come is "));
        Outcome raised = run("epochs", "--raise-above", "5000000");
        assertEquals(0, raised.code());
        assertTrue(Long.parseLong(raised.out().strip().replaceAll(".* ", "")) > 5_000_000, raised.out());
        assertEquals(2, run("epochs", "--raise-above", "-3").code());
    }

    @Test
    @Order(4)
    void the_ledger_has_the_fields_that_the_manual_names() throws IOException {
        JsonNode ledger = run("ledger", "--json").json();
        assertFields("treated control imposed advisedMoves advisedSavingMillis", ledger);
        assertFields("moves savingMillis", ledger.path("assumedAdvice"));
        assertFields("moves savingMillis", ledger.path("uncheckedAdvice"));
        assertFields("moves", run("ledger", "--advice", "--json").json());
    }

    @Test
    @Order(4)
    void tail_prints_a_topic_as_json() {
        Outcome events = run("tail", "migration-events");
        assertEquals(0, events.code(), events.err());
        assertTrue(events.out().contains("\"state\": \"COMMITTED\""), events.out());
        assertEquals(0, run("tail", "mobility-scores").code());
        assertEquals("", run("tail", "mobility-scores").out());
        Outcome map = run("tail", "shard-map");
        assertTrue(map.out().contains("\"scope\": \"RULE\""), map.out());
        Outcome wrong = run("tail", "nonsense");
        assertEquals(1, wrong.code());
        assertTrue(wrong.err().startsWith("no topic 'nonsense'; expected one of [access-logs"), wrong.err());
    }

    @Test
    @Order(4)
    void the_recipe_for_backups_leaves_the_pause_of_an_operator() throws IOException {
        List<String> recipe = Files.readAllLines(Path.of("../docs/operations/backups.md"));
        assertEquals(0, run("pause", "--by", "ana", "--reason", "incident").code());

        Outcome begun = runLine(recipe, "foreshard (pause .*)");
        assertFalse(begun.out().contains("replaces"), begun.out());
        assertEquals(
                "pause\teverything\npause\tname backup\tbackup\n", run("limit").out());
        Outcome ended = runLine(recipe, "trap 'foreshard (resume .*)' EXIT");

        assertEquals("this pause has ended: backup; still paused: everything (without a name)\n", ended.out());
        assertEquals("pause\teverything\n", run("limit").out());
        assertEquals(0, run("resume").code());
        assertEquals("", run("limit").out());
    }

    private Outcome runLine(List<String> lines, String pattern) {
        String line =
                lines.stream().filter(one -> one.matches(pattern)).findFirst().orElseThrow();
        Outcome outcome = run(line.replaceFirst(pattern, "$1").split(" "));
        assertEquals(0, outcome.code(), outcome.err());
        return outcome;
    }

    @Test
    @Order(4)
    void a_named_pause_ends_only_by_its_name_and_is_warned_of_when_it_is_old() {
        try (TestClient client = new TestClient(configuration)) {
            long since = Instant.now().minus(Duration.ofHours(7)).toEpochMilli();
            String key = client.etcd().keys().controls() + "pause/named/incident";
            client.etcd().change("an old pause", List.of(), Ops.put(key, Json.of("since", since)));
        }
        assertTrue(run("pause", "--name", "incident").out().contains("this replaces the pause"));
        assertEquals(0, run("pause", "--reason", "backup").code());
        Outcome plain = run("resume");
        assertEquals(0, plain.code());
        assertTrue(plain.out().contains("still paused: everything (--name incident)"), plain.out());
        String status = run("status", "--timeout", "1").out();
        assertTrue(status.contains("Warning: The pause named incident has lasted 7 h."), status);
        assertFalse(status.contains("WARNING "), "no part has a warning, which would change the exit code: " + status);

        for (String name : List.of("", "a/b", "two words", ".hidden", "x".repeat(65))) {
            assertEquals(2, run("resume", "--name", name).code(), name);
        }
        assertEquals(2, run("pause", "--name", "disks", "--region", "eu-west").code());
        assertEquals(
                "this pause has ended: incident\n",
                run("resume", "--name", "incident").out());
        Outcome again = run("resume", "--name", "incident");
        assertEquals("there is no pause named incident\n", again.out());
        assertEquals(0, again.code());
    }

    @Test
    @Order(5)
    void wrong_use_is_one_line_that_says_what_to_do() {
        assertEquals(
                "partition mars-1 is not in the configuration, which has [ap-1, eu-1, us-1]\n",
                run("migrate", "alice:profile", "--to", "mars-1").err());
        assertEquals(
                "region mars is not in the configuration, which has [eu-west, us-east, ap-south]\n",
                run("pause", "--region", "mars").err());
        assertEquals(1, run("migrate", "alice:profile", "--to", "mars-1").code());
        assertEquals(1, run("pause", "--region", "mars").code());
        assertEquals(2, run("migrate").code());
        assertEquals(2, run("no-such-command").code());
        assertEquals(1, run("map", "get", "no-item:").code());
        assertTrue(run("map", "get", "nobody").out().matches("nobody:\\*\t\\S+\tepoch \\d+\tby RULE\n"));
        assertTrue(run("map", "list", "nobody", "--json").out().contains("\"by\" : \"RULE\""));
        assertTrue(run("migrations", "--state", "done").err().contains("foreshard history"));
        assertTrue(run("limit").err().startsWith("nothing is paused"));
        assertEquals(2, run("history", "--since", "1h", "--until", "2h").code());
        servers.etcd.stop();
        Outcome down = run("map", "get", "alice:profile");
        assertEquals(1, down.code());
        assertTrue(down.err().contains("not reachable"), down.err());
        assertEquals(1, down.err().lines().count(), down.err());
        Outcome check = run("check");
        assertEquals(1, check.code());
        assertTrue(check.out().contains("FAILED  etcd: "), check.out());
        assertTrue(check.out().contains("ok      partition us-1"), check.out());
    }

    /** {@code migrations --watch} in a thread of its own. */
    private final class Watching {

        private final StringWriter out = new StringWriter();
        private final Thread thread = new Thread(() -> {
            CommandLine command =
                    Foreshard.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(out));
            var _ = command.execute("migrations", "--watch", "--config", file.toString());
        });

        Watching() {
            thread.setDaemon(true);
            thread.start();
        }

        void awaitLine(String text) {
            TestClient.await(text, SOON, () -> out.toString().contains(text));
        }

        void stop() throws InterruptedException {
            thread.interrupt();
            thread.join(SOON.toMillis());
            assertFalse(thread.isAlive());
        }
    }
}
