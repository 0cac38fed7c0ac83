package io.foreshard.stack.firstuse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.operations.Servers;
import io.foreshard.runtime.Resources;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.Await;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.FlinkMode;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Progress;
import io.foreshard.stack.RegionDistances;
import io.foreshard.stack.StackOptions;
import io.foreshard.stack.StoreKind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;

/** Follows the manual's first steps with the shipped defaults: the planner advises, the operator reads the advice, and then lets the planner act. */
@Tag("release")
class AdviceIT {

    private static final Region HOME = new Region("us-east");
    private static final Region FAR = new Region("eu-west");
    private static final ItemId CART = new ItemId("alice", "cart");
    private static final ItemId WITHOUT_DATA = new ItemId("mia", "cart");
    private static final int CLIENT_TIMEOUT_MILLIS = 120_000;

    /** The analyzer reports a run again when it has doubled, which the writes after the switch do not reach. */
    private static final int LONG_RUN = 1_100;

    private final Resources resources = new Resources();
    private LocalStack stack;
    private Operator operator;
    private Servers servers;

    @BeforeEach
    void start() throws Exception {
        TemporaryFolder folder = resources.add(TemporaryFolder.create("advice-it"));
        stack = resources.add(LocalStack.start(
                StackOptions.defaults(folder.resolve("run")).with(options -> {
                    options.regions = List.of(HOME, FAR);
                    options.roundTrips = RegionDistances.between(options.regions, Map.of());
                    options.store = StoreKind.REDIS;
                    options.executors = 1;
                    options.flink = FlinkMode.CLUSTER;
                    options.settings.put("planner.mode", "advise");
                }),
                Progress.SILENT));
        operator = new Operator(stack);
        servers = resources.add(new Servers(stack.configuration(), HOME));
    }

    @AfterEach
    void stop() {
        resources.close();
    }

    @Test
    void anAdvisedItemMovesWithinAMinuteOfTheSwitchToAct() throws Exception {
        write(HOME, 1);
        write(FAR, LONG_RUN);
        logRemoteAccesses(WITHOUT_DATA);
        awaitAdvice(List.of("alice STORED", "mia ASSUMED"));
        assertPrints("only assumed: 1 move with", "ledger", "--advice");
        assertPrints("it only advises", "ledger", "--why", "alice");

        ConfigurationDocument.read(stack.configurationFile())
                .set("planner.mode", "act")
                .write(stack.configurationFile());
        assertPrints("planner.mode: act (running with advise)", "reload", "--timeout", "60");
        awaitMode("advise");
        assertEquals(HOME, regionOf(CART));

        stack.startJobs(stack.stopJobs());
        awaitMoveWhileWriting();

        awaitMode("act");
        String reloaded = operator.run(0, "reload", "--timeout", "60");
        for (String program : List.of("analyzer", "planner", "executors", "sidecars")) {
            assertTrue(reloaded.contains("No changed option needs a restart of the " + program), reloaded);
        }
        awaitAdvice(List.of("mia ASSUMED"));
    }

    private void awaitMoveWhileWriting() throws Exception {
        Instant acting = Instant.now();
        Await.atMost(Duration.ofMinutes(1)).everyMillis(500).until(() -> CART + " is in " + FAR, () -> {
            write(FAR, 1);
            return regionOf(CART).equals(FAR);
        });
        System.out.println("The item moved "
                + Duration.between(acting, Instant.now()).toMillis() + " ms after the planner ran again.");
    }

    private void awaitMode(String mode) throws Exception {
        JsonNode _ = operator.status(
                status -> status.path("parts").findValuesAsText("mode").contains(mode));
    }

    private void awaitAdvice(List<String> expected) throws Exception {
        Await.atMost(Duration.ofMinutes(2)).everyMillis(1_000).until(() -> "the advice is " + expected, () -> {
            List<String> listed = new ArrayList<>();
            for (JsonNode move : new ObjectMapper()
                    .readTree(operator.run(0, "ledger", "--advice", "--json"))
                    .path("moves")) {
                listed.add(move.path("customer").asText() + " "
                        + move.path("basis").asText());
            }
            return listed.equals(expected);
        });
    }

    private void assertPrints(String expected, String... command) {
        String output = operator.run(0, command);
        assertTrue(output.contains(expected), output);
    }

    private Region regionOf(ItemId item) {
        return servers.topology()
                .regionOf(new ShardMap(servers.etcd()).locate(item).home().partition())
                .orElseThrow();
    }

    private void write(Region from, int times) {
        try (Jedis sidecar = new Jedis("127.0.0.1", stack.sidecarPort(from), CLIENT_TIMEOUT_MILLIS);
                Pipeline pipeline = sidecar.pipelined()) {
            IntStream.range(0, times).forEach(n -> pipeline.set(CART.key(), n + " apples"));
            assertEquals(Collections.nCopies(times, "OK"), pipeline.syncAndReturnAll());
        }
    }

    private void logRemoteAccesses(ItemId item) throws Exception {
        Region remote = regionOf(item).equals(HOME) ? FAR : HOME;
        KafkaConfiguration kafka = stack.configuration().kafka();
        try (var producer = new KafkaProducer<>(
                new HashMap<String, Object>(kafka.clientProperties(HOME)),
                new StringSerializer(),
                new StringSerializer())) {
            for (int n = 0; n < 16; n++) {
                JsonNode access = JsonNodeFactory.instance
                        .objectNode()
                        .put("customerId", item.customerId())
                        .put("itemId", item.itemId())
                        .put("timestamp", System.currentTimeMillis())
                        .put("region", remote.name());
                producer.send(new ProducerRecord<>(kafka.name(Topic.ACCESS_LOGS), item.customerId(), access.toString()))
                        .get();
            }
        }
    }
}
