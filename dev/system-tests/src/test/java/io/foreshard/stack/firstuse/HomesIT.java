package io.foreshard.stack.firstuse;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.store.Role;
import io.foreshard.servers.Await;
import io.foreshard.servers.Programs;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.DirectStores;
import io.foreshard.stack.FlinkMode;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Progress;
import io.foreshard.stack.Release;
import io.foreshard.stack.StackOptions;
import io.foreshard.stack.StoreKind;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;

/** Where customers are created on a stack of three regions with real distances. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("release")
class HomesIT {

    private static final Region US = new Region("us-east");
    private static final Region EU = new Region("eu-west");
    private static final int CUSTOMERS = 30;
    private static final int CLIENT_TIMEOUT_MILLIS = 120_000;
    private static final Duration SOON = Duration.ofMinutes(2);

    private TemporaryFolder folder;
    private LocalStack stack;
    private DirectStores stores;

    @BeforeAll
    void start() throws InterruptedException {
        folder = TemporaryFolder.create("homes-it");
        StackOptions options = StackOptions.defaults(folder.resolve("run")).with(changed -> {
            changed.store = StoreKind.MIXED;
            changed.flink = FlinkMode.NONE;
            changed.executors = 1;
            // A write that waits for longer is created by the rule, which a slow machine must not cause.
            changed.settings.put("sidecar.requestTimeout", "20s");
            changed.settings.put("sidecar.freezeWaitBound", "20s");
            changed.settings.put("executor.freezeDeadline", "30s");
        });
        stack = LocalStack.start(options, Progress.SILENT);
        stores = DirectStores.open(stack.configuration());
        awaitLocalCustomers();
    }

    /** A sidecar that has just started may not have heard from etcd for a while, or may hold an old report of a store that was not reached yet. */
    private void awaitLocalCustomers() {
        for (Region region : stack.configuration().regions()) {
            Await.atMost(SOON).until("a customer who is created in " + region, () -> {
                List<String> keys = keys("warm-up-" + UUID.randomUUID());
                increment(region, keys);
                return keys.stream().allMatch(key -> ownersOf(key).equals(List.of(region)));
            });
        }
    }

    @AfterAll
    void stop() {
        stores.close();
        stack.close();
        folder.close();
    }

    @Test
    void customersLiveInTheRegionOfTheirFirstWrite() {
        for (Region region : stack.configuration().regions()) {
            List<String> keys = keys("first-in-" + region);
            increment(region, keys);
            for (String key : keys) {
                assertEquals(List.of(region), ownersOf(key), key);
                assertEquals(region, regionInMap(key), key);
            }
        }
    }

    @Test
    void twoRegionsThatCreateTheSameCustomersAgree() {
        List<String> keys = keys("both");
        var fromAmerica = CompletableFuture.supplyAsync(
                () -> increment(US, keys), Thread.ofPlatform().daemon()::start);
        List<Long> fromEurope = increment(EU, keys);

        for (int i = 0; i < CUSTOMERS; i++) {
            assertEquals(1 + 2, fromEurope.get(i) + fromAmerica.join().get(i), keys.get(i));
            assertEquals(List.of(regionInMap(keys.get(i))), ownersOf(keys.get(i)), keys.get(i));
        }
    }

    @Test
    void laterItemsAreCreatedWhereTheCustomerLives() {
        increment(US, List.of("mover:first"));
        increment(EU, List.of("mover:second"));
        assertEquals(List.of(US), ownersOf("mover:second"));

        Programs.Result moved =
                Release.CURRENT.foreshard(stack.configurationFile(), "migrate", "mover", "--to", "eu-west", "--wait");

        assertEquals(0, moved.exitCode(), moved.output());
        List<String> keys = List.of("mover:first", "mover:second", "mover:third");
        assertEquals(List.of(2L, 2L, 1L), increment(US, keys));
        keys.forEach(key -> assertEquals(List.of(EU), ownersOf(key), key));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void withoutEtcdCustomersAreCreatedByTheRule() {
        stack.component("etcd").server().kill();
        List<String> keys = keys("no-etcd");

        assertEquals(Collections.nCopies(CUSTOMERS, 1L), increment(EU, keys));

        for (String key : keys) {
            assertEquals(
                    List.of(regionOf(stores.rule().homeOf(ItemId.parse(key)).partition())), ownersOf(key), key);
        }
    }

    private static List<String> keys(String prefix) {
        return IntStream.range(0, CUSTOMERS)
                .mapToObj(i -> prefix + "-" + i + ":visits")
                .toList();
    }

    private List<Long> increment(Region region, List<String> keys) {
        try (Jedis sidecar = new Jedis("127.0.0.1", stack.sidecarPort(region), CLIENT_TIMEOUT_MILLIS)) {
            Pipeline pipeline = sidecar.pipelined();
            List<Response<Long>> counts = keys.stream().map(pipeline::incr).toList();
            pipeline.sync();
            return counts.stream().map(Response::get).toList();
        }
    }

    /** The regions whose stores would accept a write, asked past maps and sidecars. */
    private List<Region> ownersOf(String key) {
        return stores.byPartition().values().stream()
                .filter(store -> store.inspect(ItemId.parse(key)).effective().role() == Role.OWNER)
                .map(store -> regionOf(store.id()))
                .toList();
    }

    private Region regionInMap(String key) {
        return regionOf(
                new ShardMap(stores.etcd()).locate(ItemId.parse(key)).home().partition());
    }

    private Region regionOf(PartitionId partition) {
        return stack.configuration().partition(partition).orElseThrow().region();
    }
}
