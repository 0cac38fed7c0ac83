package io.foreshard.stack.firstuse;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.servers.Server;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.DirectStores;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Progress;
import io.foreshard.stack.RegionDistances;
import io.foreshard.stack.StackOptions;
import io.foreshard.stack.StoreKind;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import redis.clients.jedis.Jedis;

/**
 * Asks a running stack what an operator asks: where a customer lives, why there, why it does not move, what has moved, whether all works, and whether it pays.
 * Each question goes to the command line and to the API. The tests build on each other, because a move has to happen before it can be asked about.
 *
 * <p>A customer stays for every reason that docs/reference/answers.md lists. PROBATION is left to the planner's own tests: it is no reason to stay, but a move
 * ahead of demand, which needs days of history. COPIES is in {@link RealTrafficIT}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("release")
class OperatorQuestionsIT {

    private static final Region HOME = new Region("us-east");
    private static final Region FAR = new Region("eu-west");
    private static final int CLIENT_TIMEOUT_MILLIS = 120_000;

    private TemporaryFolder folder;
    private LocalStack stack;
    private Operator operator;
    private LoggedAccesses accesses;
    private String controlCustomer;

    @BeforeAll
    void start() throws Exception {
        folder = TemporaryFolder.create("operator-questions-it");
        stack = LocalStack.start(
                StackOptions.defaults(folder.resolve("run")).with(options -> {
                    options.regions = List.of(HOME, FAR);
                    options.roundTrips = RegionDistances.between(options.regions, Map.of());
                    options.store = StoreKind.REDIS;
                    options.executors = 1;
                    options.settings.put("controlGroup.share", "0.05");
                    options.settings.put("planner.moveCostRoundTrips", "20"); // one access is then never enough
                }),
                Progress.SILENT);
        operator = new Operator(stack);
        accesses = new LoggedAccesses(stack.configuration().kafka(), HOME);
        controlCustomer = Stream.iterate(0, n -> n + 1)
                .map(n -> "shop-" + n)
                .filter(stack.configuration().controlGroup()::contains)
                .findFirst()
                .orElseThrow();
    }

    @AfterAll
    void stop() {
        accesses.close();
        stack.close();
        folder.close();
    }

    @Test
    @Order(1)
    void isItHealthy() throws Exception {
        JsonNode status =
                operator.status(answer -> answer.path("health").asText().equals("OK")
                        && answer.findValues("lagSeconds").stream()
                                        .filter(JsonNode::isNumber)
                                        .count()
                                == 2);
        assertEquals(
                List.of(
                        "kafka",
                        "etcd",
                        "partition eu-west-1",
                        "partition us-east-1",
                        "cache of eu-west",
                        "strict reads in eu-west",
                        "cache of us-east",
                        "strict reads in us-east",
                        "executors",
                        "sidecars",
                        "analyzer",
                        "planner",
                        "log of us-east",
                        "log of eu-west",
                        "log without region",
                        "dead letters",
                        "moves"),
                status.path("parts").findValuesAsText("name"));
        assertContains(
                operator.run(0, "status"), "All parts work.", "1 running: executor-1", "1 in eu-west, 1 in us-east");
        assertContains(operator.run(0, "history"), "No move is on record");
        String log = Files.readString(stack.component("flink").server().log());
        assertFalse(log.contains("execution.checkpointing.dir is not set"), "the stack's Flink has such a folder");
    }

    @Test
    @Order(2)
    void whereDoesACustomerLive() throws Exception {
        create("alice");
        JsonNode alice = operator.explain(
                "alice",
                answer -> answer.at("/items/0/demand/0/region").asText().equals("us-east"));
        assertEquals("us-east-1", alice.at("/items/0/partition").asText());
        assertTrue(alice.path("exists").asBoolean());
        awaitKnownToPlanner("alice");

        assertFalse(operator.explain("nobody", answer -> true).path("exists").asBoolean(true));
        assertContains(operator.run(3, "explain", "nobody"), "Customer nobody does not exist");
        assertContains(operator.run(3, "explain", "alice:wishes"), "Item alice:wishes does not exist");
    }

    /** It comes before any move, from which the planner could learn to be less patient. */
    @Test
    @Order(3)
    void whyDoesItNotFollowASingleAccess() throws Exception {
        create("elena");
        access("elena", HOME); // so that no forecast speaks for a move later
        access("elena", HOME);
        awaitKnownToPlanner("elena");
        send("elena", FAR);
        operator.awaitStay("elena", "PATIENCE", "a run of 1 is not enough", () -> {});
    }

    @Test
    @Order(4)
    void whyIsItThere() throws Exception {
        JsonNode moved = operator.explain(
                "alice",
                () -> access("alice", FAR),
                answer -> answer.at("/items/0/partition").asText().equals("eu-west-1")
                        && answer.at("/moves/0/outcome").asText().equals("MOVED"));
        String reason = moved.at("/moves/0/reason").asText();
        assertContains(reason, "eu-west");
        assertEquals(moved.at("/moves/0/time"), moved.at("/items/0/since"));
        assertContains(
                operator.run(0, "explain", "alice"), "It lives in eu-west-1 in eu-west, where it moved at ", reason);

        create("bruno");
        operator.run(0, "policy", "set", "eu-only", "--customers", "bruno", "--regions", "eu-west");
        operator.explain(
                "bruno",
                answer -> answer.at("/items/0/sentences/0").asText().contains("policy eu-only forbids us-east-1"));
    }

    @Test
    @Order(5)
    void whyDoesItNotMoveThoughThePlannerSeesTheDemand() throws Exception {
        operator.awaitStay(
                "bruno", "POLICY", "policy eu-only does not allow the data in us-east", () -> access("bruno", HOME));
        operator.run(0, "explain", "bruno");

        operator.run(0, "policy", "set", "choosy", "--customers", "carla", "--threshold", "1");
        operator.run(0, "policy", "set", "calm", "--customers", "dario", "--cooldown", "1h");
        create("carla");
        IntStream.range(0, 10).forEach(_ -> access("carla", HOME)); // these keep its score below 1
        awaitKnownToPlanner("carla");
        operator.awaitStay("carla", "SCORE", "below the threshold 1", () -> access("carla", FAR));

        create("dario");
        awaitKnownToPlanner("dario");
        operator.run(0, "migrate", "dario:cart", "--to", "eu-west", "--wait", "--by", "ana", "--reason", "ticket 4711");
        JsonNode cooling = operator.awaitStay("dario", "COOLDOWN", "cools down", () -> access("dario", HOME));
        Instant movedAt = Instant.parse(cooling.at("/items/0/since").asText());
        long minutes = Duration.between(
                        movedAt, Instant.parse(cooling.at("/items/0/stay/until").asText()))
                .plusSeconds(30)
                .toMinutes();
        assertTrue(minutes >= 55 && minutes <= 65, cooling::toString);

        operator.run(0, "drain", "eu-west-1", "--by", "ana", "--reason", "new disks");
        create("felix");
        operator.awaitStay("felix", "NO_ROOM", "eu-west", () -> access("felix", FAR));
        assertContains(operator.run(0, "status"), "Partition eu-west-1 is drained by ana since ", ": new disks.");
        operator.run(0, "drain", "eu-west-1", "--end");
    }

    @Test
    @Order(6)
    void whyDoesItNotMoveWhateverTheDemand() throws Exception {
        write(controlCustomer);
        JsonNode control = operator.awaitStay(
                controlCustomer, "CONTROL_GROUP", "control group", () -> access(controlCustomer, FAR));
        assertTrue(control.path("controlGroup").asBoolean());
        assertContains(operator.run(0, "policy", "test", controlCustomer), "is in the control group");

        create("greta");
        operator.run(0, "policy", "set", "pinned", "--customers", "greta", "--pin", "us-east-1");
        operator.awaitStay("greta", "POLICY", "policy pinned pins it to us-east-1", () -> {});
        create("hugo");
        operator.run(0, "policy", "set", "still", "--customers", "hugo", "--exclude");
        operator.awaitStay("hugo", "POLICY", "policy still excludes it", () -> {});

        create("ines");
        operator.run(0, "pause", "--item", "ines:cart", "--by", "ana", "--reason", "an import");
        operator.awaitStay("ines", "PAUSED", "paused", () -> {});
        operator.run(0, "resume", "--item", "ines:cart");

        operator.awaitStay("only-logged", "NO_DATA", "never written", () -> access("only-logged", HOME));
    }

    @Test
    @Order(7)
    void aHeldMoveSaysWhoHoldsItAndACancelledOneStaysOnRecord() throws Exception {
        create("jonas");
        assertEquals(409, operator.act("cancel", "jonas", "cart"), "no migration runs");
        assertEquals(200, operator.act("hold", "jonas", "cart"));
        assertEquals(200, operator.act("release", "jonas", "cart"));
        operator.run(0, "hold", "jonas:cart", "--by", "ana", "--reason", "audit");
        operator.run(0, "migrate", "jonas:cart", "--to", "eu-west", "--by", "ana");
        operator.explain("jonas", answer -> answer.at("/items/0/move/held").asBoolean());
        operator.awaitStay("jonas", "HELD", "holds", () -> {});
        JsonNode status = operator.status(answer -> answer.path("controls").size() == 1);
        assertEquals("ana", status.at("/controls/0/by").asText());
        assertContains(operator.run(0, "status"), "jonas:cart is held by ana since ", " under way, 0 stuck");

        assertContains(operator.run(0, "hold", "jonas:cart", "--by", "eve"), "this replaces the hold by ana");

        operator.run(0, "cancel", "jonas:cart", "--by", "ben", "--reason", "wrong item");
        operator.run(0, "hold", "jonas:cart", "--end");
        operator.explain(
                "jonas", answer -> answer.at("/moves/0/failure").asText().contains("cancelled by ben: wrong item"));
    }

    @Test
    @Order(8)
    void whatHasMoved() throws Exception {
        JsonNode history = operator.history(
                "", answer -> answer.path("moves").findValuesAsText("customer").contains("jonas"));
        List<String> moves = new ArrayList<>();
        history.path("moves").forEach(move -> {
            if (!move.path("item").asText().equals("*")
                    && move.path("outcome").asText().equals("MOVED")) {
                moves.add(move.path("customer").asText() + " to "
                        + move.path("target").asText());
            }
        });
        moves.remove("felix to eu-west-1"); // it may follow its demand now that the drain has ended
        assertEquals(List.of("alice to eu-west-1", "dario to eu-west-1"), moves);
        assertContains(operator.run(0, "history", "bruno"), "the whole customer", "policy eu-only forbids us-east-1");
        assertContains(
                operator.run(0, "history", "--since", "12h"),
                "TIME",
                "asked for by ana: ticket 4711",
                "cancelled by ben");

        JsonNode dario =
                operator.history("dario:cart", answer -> answer.path("moves").size() == 1);
        assertEquals(Set.of("dario"), Set.copyOf(dario.path("moves").findValuesAsText("customer")));
        assertEquals("OPERATOR", dario.at("/moves/0/trigger").asText());
        assertContains(operator.run(0, "history", "--since", "12h", "--until", "6h"), "No move is on record");
    }

    @Test
    @Order(9)
    void isItWorthIt() throws Exception {
        Runnable traffic = () -> {
            access("alice", FAR);
            access(controlCustomer, FAR);
        };
        operator.status(
                traffic,
                answer -> answer.at("/benefit/treated/moves").asInt() >= 1
                        && answer.at("/benefit/treated/savedMillis").asDouble() > 0
                        && answer.at("/benefit/control/remoteAccesses").asInt() > 0
                        && answer.at("/benefit/imposed/moves").asInt() >= 1);
        JsonNode ledger = new ObjectMapper().readTree(operator.run(0, "ledger", "--json"));
        assertTrue(ledger.at("/treated/moves").asInt() >= 1, ledger::toString);
        assertEquals(0, ledger.at("/control/moves").asInt(-1), ledger::toString);
        operator.run(0, "ledger");
        operator.run(0, "status");
    }

    @Test
    @Order(10)
    void aDeadLetterIsAWarning() throws Exception {
        accesses.send("no access at all");
        operator.status(answer -> answer.path("summary").asText().equals("Something needs attention: dead letters.")
                && answer.findValues("rejected").toString().equals("[{}, {}, {\"UNKNOWN_ENCODING\":1}]"));
        assertContains(
                operator.run(3, "status"),
                "1 in the last hour",
                "log of eu-west",
                "latest access ",
                "rejected: 1 UNKNOWN_ENCODING");
    }

    @Test
    @Order(11)
    void anErasedCustomerIsUnknownToTheJobsToo() throws Exception {
        assertContains(operator.run(0, "erase", "alice", "--yes", "--timeout", "60"), "states of items: 1");

        JsonNode alice =
                operator.explain("alice", answer -> !answer.path("exists").asBoolean(true));
        assertEquals(0, alice.path("items").size(), alice::toString);
        assertEquals(0, alice.path("moves").size(), alice::toString);
    }

    @Test
    @Order(12)
    void whyIsAFailedMoveNotRepeated() throws Exception {
        create("karl");
        awaitKnownToPlanner("karl");
        operator.run(0, "hold", "karl:cart");
        operator.explain(
                "karl",
                () -> access("karl", FAR),
                answer -> answer.at("/items/0/move/held").asBoolean());
        // The cooldown also is the wait after a failure. The threshold shows when the planner knows the policy.
        operator.run(0, "policy", "set", "slow", "--customers", "karl", "--cooldown", "1h", "--threshold", "0.03");
        operator.explain("karl", answer -> answer.at("/items/0/threshold").asDouble() == 0.03);
        operator.run(0, "cancel", "karl:cart");
        operator.run(0, "hold", "karl:cart", "--end");

        JsonNode waiting = operator.awaitStay("karl", "RETRY", "refused or aborted", () -> {});
        assertTrue(waiting.at("/items/0/stay/until").isTextual(), waiting::toString);
    }

    @Test
    @Order(13)
    void whyDoesAnItemStayThatTheLogsDoNotName() throws Exception {
        ItemId imported = new ItemId("lena", "cart");
        try (DirectStores direct = DirectStores.open(stack.configuration())) { // a sidecar would log the write
            Home home = new ShardMap(direct.etcd()).locate(imported).home();
            Mutation put = new Mutation.Put(
                    new ItemValue.StringValue(Bytes.utf8("pears")),
                    new Mutation.Expiry.Never(),
                    Mutation.Condition.ALWAYS,
                    false);
            var _ = requireNonNull(direct.byPartition().get(home.partition())).apply(imported, home.epoch(), put);
        }
        accesses.send("lena", ItemId.WHOLE_CUSTOMER, HOME);

        operator.explain(
                "lena", answer -> answer.at("/items/1/stay/code").asText().equals("WITH_CUSTOMER"));
    }

    /** From here on the executors accept no move, so that those which the planner wants stay unanswered. */
    @Test
    @Order(14)
    void whyHasAMoveNotBegunThatThePlannerWants() throws Exception {
        operator.run(0, "limit", "max-migrations", "0");
        create("mia");
        awaitKnownToPlanner("mia");
        IntStream.range(0, 25).forEach(_ -> access("mia", FAR)); // enough for the most patient rule
        operator.awaitStay("mia", "MOVING", "the planner has asked for the move", () -> {});

        // A move is due only until the next record about the item arrives, and one may still be on its way.
        assertTrue(isDueOnceAllowed("nora") || isDueOnceAllowed("olga") || isDueOnceAllowed("paul"));
    }

    private boolean isDueOnceAllowed(String customer) throws Exception {
        create(customer);
        operator.run(0, "policy", "set", "home", "--customers", customer, "--regions", "us-east");
        awaitKnownToPlanner(customer);
        send(customer, FAR);
        operator.awaitStay(customer, "POLICY", "does not allow", () -> {}); // so the planner knows the policy
        IntStream.range(0, 25).forEach(_ -> access(customer, FAR));
        operator.explain(
                customer, answer -> answer.at("/items/0/sentences").toString().contains(" 201 from eu-west"));
        operator.run(0, "policy", "remove", "home");
        JsonNode answer = operator.explain(
                customer,
                any -> Set.of("DUE", "MOVING")
                        .contains(any.at("/items/0/stay/code").asText()));
        return answer.at("/items/0/stay/code").asText().equals("DUE");
    }

    /** Elena's visit has begun long ago, and her rule follows at its fifth access. By then the planner has seen that such visits end after five. */
    @Test
    @Order(15)
    void whyDoesItStayThoughItsRuleWouldFollow() throws Exception {
        operator.run(0, "policy", "set", "us-only", "--customers", "tom", "--regions", "us-east");
        try (Jedis sidecar = new Jedis("127.0.0.1", stack.sidecarPort(HOME), CLIENT_TIMEOUT_MILLIS)) {
            sidecar.clientNoTouchOn();
            sidecar.set("tom:cart", "three apples");
        }
        // A visit of less than an hour would count as contention, which teaches the planner nothing.
        Instant visit = Instant.now().minus(Duration.ofMinutes(61));
        IntStream.range(0, 8).forEach(_ -> accesses.send("tom", "cart", HOME, visit.minusSeconds(10)));
        awaitKnownToPlanner("tom");
        accesses.send("tom", "cart", FAR, visit);
        operator.awaitStay("tom", "POLICY", "does not allow", () -> {});
        IntStream.range(0, 4).forEach(_ -> send("tom", FAR));
        operator.explain(
                "tom", answer -> answer.at("/items/0/sentences").toString().contains(" 5 from eu-west"));
        send("tom", HOME);
        awaitKnownToPlanner("tom");

        IntStream.range(0, 4).forEach(_ -> send("elena", FAR));
        operator.awaitStay("elena", "BENEFIT", "is not expected to save that much", () -> {});
    }

    @Test
    @Order(16)
    void hasAnythingUnusualHappened() throws Exception {
        create("vera");
        accesses.breakHabit("vera", HOME, FAR);
        operator.explain("vera", answer -> answer.at("/anomalies/total").asInt() > 0);
        assertContains(operator.run(0, "explain", "vera"), "vera:cart  It had a first access from eu-west");

        operator.run(0, "erase", "vera", "--yes", "--timeout", "60");
        assertFalse(operator.run(3, "explain", "vera").contains("Recent anomalies"));
    }

    /** The new planner reads old runs, which ask for Mia's move. With that idle timeout, her time stands still until a new run of hers comes. */
    @Test
    @Order(17)
    void whyDoesItStayWhileThePlannerIsGoneCatchesUpOrOnlyAdvises() throws Exception {
        Duration catchUpBound = Duration.ofSeconds(10);
        Instant old = Instant.now().plus(catchUpBound);
        Server flink = stack.component("flink").server();
        flink.pause();
        try {
            operator.explainWithoutJobs(
                    "mia", answer -> answer.at("/items/0/stay/code").asText().equals("UNKNOWN"));
        } finally {
            flink.resume();
        }
        TimeUnit.MILLISECONDS.sleep(Duration.between(Instant.now(), old).toMillis());
        ConfigurationDocument.read(stack.configurationFile())
                .set("planner.mode", "advise")
                .set("analyzer.catchUpBound", catchUpBound)
                .set("analyzer.idleTimeout", Duration.ofHours(1))
                .write(stack.configurationFile());
        stack.restart("flink");

        operator.awaitStay("mia", "CATCHING_UP", "still working off old records", () -> {});
        operator.awaitStay("mia", "ADVISING", "it only advises", () -> {
            send("mia", HOME); // a change of region begins a new run
            access("mia", FAR);
        });
    }

    private void awaitKnownToPlanner(String customer) throws Exception {
        operator.awaitStay(customer, "NO_DEMAND", "its latest accesses came from its own region", () -> {});
    }

    private static void assertContains(String text, String... parts) {
        for (String part : parts) {
            assertTrue(text.contains(part), () -> "'" + part + "' is not in:\n" + text);
        }
    }

    private void create(String customer) {
        assertFalse(stack.configuration().controlGroup().contains(customer), customer);
        write(customer);
    }

    private void write(String customer) {
        try (Jedis sidecar = new Jedis("127.0.0.1", stack.sidecarPort(HOME), CLIENT_TIMEOUT_MILLIS)) {
            assertEquals("OK", sidecar.set(customer + ":cart", "three apples"));
        }
    }

    /** Sends a few accesses. */
    private void access(String customer, Region from) {
        IntStream.range(0, 8).forEach(_ -> send(customer, from));
    }

    private void send(String customer, Region from) {
        accesses.send(customer, "cart", from);
    }
}
