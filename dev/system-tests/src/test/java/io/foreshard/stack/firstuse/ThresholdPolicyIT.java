package io.foreshard.stack.firstuse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.operations.Servers;
import io.foreshard.runtime.Resources;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.ServedBy;
import io.foreshard.schemas.Verdict;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.Await;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Progress;
import io.foreshard.stack.RegionDistances;
import io.foreshard.stack.StackOptions;
import io.foreshard.stack.StoreKind;
import io.foreshard.stack.TopicTail;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Follows one item from the log to the cache under {@code planner.policy: threshold}, with a cart that may be stale and the shipped defaults otherwise. The client is silent between the
 * links, so that each of them has only one possible cause.
 */
class ThresholdPolicyIT {

    private static final Region HOME = new Region("us-east");
    private static final Region FAR = new Region("eu-west");
    private static final ItemId CART = new ItemId("alice", "cart");
    private static final String VALUE = "three apples";
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    private final Resources resources = new Resources();
    private final Queue<AccessEvent> log = new ConcurrentLinkedQueue<>();
    private final Queue<MobilityScore> scores = new ConcurrentLinkedQueue<>();
    private final Queue<MigrationRequest> requests = new ConcurrentLinkedQueue<>();
    private final Queue<MigrationEvent> events = new ConcurrentLinkedQueue<>();
    private LocalStack stack;
    private Servers servers;

    @BeforeEach
    void start() throws Exception {
        TemporaryFolder folder = resources.add(TemporaryFolder.create("threshold-policy-it"));
        stack = resources.add(LocalStack.start(
                StackOptions.defaults(folder.resolve("run")).with(options -> {
                    options.regions = List.of(HOME, FAR);
                    options.roundTrips = RegionDistances.between(options.regions, Map.of());
                    options.store = StoreKind.REDIS;
                    options.executors = 1;
                    options.settings.put("planner.policy", "threshold");
                    options.settings.put("sidecar.boundedKeys", "*:cart");
                }),
                Progress.SILENT));
        var configuration = stack.configuration();
        servers = resources.add(new Servers(configuration, HOME));
        resources.add(new TopicTail<>(configuration, Topic.ACCESS_LOGS, AccessEvent.class, log::add));
        resources.add(new TopicTail<>(configuration, Topic.MOBILITY_SCORES, MobilityScore.class, scores::add));
        resources.add(new TopicTail<>(configuration, Topic.MIGRATION_REQUESTS, MigrationRequest.class, requests::add));
        resources.add(new TopicTail<>(configuration, Topic.MIGRATION_EVENTS, MigrationEvent.class, events::add));
    }

    @AfterEach
    void stop() {
        resources.close();
    }

    @Test
    void aScoreOverTheThresholdBringsAShadowWhoseFirstAccessBringsTheCutover() {
        Jedis america = connect(HOME);
        Jedis europe = connect(FAR);
        assertAnswer("OK", () -> america.set(CART.key(), VALUE));
        await(
                "a score of 0 at home",
                scores,
                score -> score.getScore() == 0 && score.getHomeRegion().equals(HOME.name()));

        // The shadow's first access must be the read below, so all writes are over before the executor may begin.
        Operator operator = new Operator(stack);
        operator.run(0, "pause");
        IntStream.range(0, 13).forEach(n -> assertAnswer("OK", () -> europe.set(CART.key(), VALUE)));
        awaitAccess(ServedBy.REMOTE_HOME);
        assertRestsOnAPublishedScore(await("the request", requests, request -> true));
        operator.run(0, "resume");

        await("the shadow", events, event -> event.getState() == MigrationState.SHADOWING);
        assertTrue(operator.run(0, "migrations", "--why").contains("SHADOWING"));
        assertEquals("us-east-1", home());

        readUntil(europe, "an answer of the shadow", access -> access.getServedBy() == ServedBy.SHADOW);
        await("the end of the probation", events, event -> event.getCause().equals("DEMAND_SHOWN"));
        MigrationEvent commit = await("the cutover", events, event -> event.getState() == MigrationState.COMMITTED);
        assertEquals("eu-west-1", home());

        readUntil(
                europe,
                "an answer of the cache",
                access ->
                        access.getServedBy() == ServedBy.LOCAL_CACHE && access.getTimestamp() > commit.getTimestamp());
        assertEquals(Verdict.PROBATION.name(), commit.getVerdict());
        assertTrue(
                requests.stream()
                        .allMatch(request -> request.getTargetPartition().equals("eu-west-1")),
                requests::toString);
    }

    private void assertRestsOnAPublishedScore(MigrationRequest request) {
        assertEquals(Verdict.PROBATION, request.getVerdict());
        assertEquals(0.02, request.getScoreThreshold());
        MobilityScore score = await("the request's score", scores, each -> each.getScore() == request.getScore());
        assertTrue(score.getScore() >= 0.02, score::toString);
        assertTrue(forecast(score, FAR) >= 2 * forecast(score, HOME), score::toString);
    }

    private static double forecast(MobilityScore score, Region region) {
        return score.getForecasts().stream()
                .filter(forecast -> forecast.getRegion().equals(region.name()))
                .findAny()
                .orElseThrow()
                .getMean();
    }

    private void awaitAccess(ServedBy source) {
        AccessEvent access = await("an answer of " + source + " in the log", log, each -> each.getServedBy() == source);
        assertEquals(FAR.name(), access.getRegion());
    }

    private void readUntil(Jedis sidecar, String what, Predicate<AccessEvent> logged) {
        Await.atMost(TIMEOUT).everyMillis(500).until(() -> what + " in " + log, () -> {
            assertAnswer(VALUE, () -> sidecar.get(CART.key()));
            return log.stream().anyMatch(logged);
        });
    }

    private static <T> T await(String what, Queue<T> records, Predicate<T> wanted) {
        Await.atMost(TIMEOUT)
                .until(() -> what + " in " + records, () -> records.stream().anyMatch(wanted));
        return records.stream().filter(wanted).findFirst().orElseThrow();
    }

    /** Repeats a command while it is refused, as a client should. On a busy machine, a first connection can outlast the sidecar's bounds. */
    private static void assertAnswer(String expected, Supplier<String> command) {
        Await.atMost(TIMEOUT).until("an answer of the sidecar", () -> {
            try {
                assertEquals(expected, command.get());
                return true;
            } catch (JedisDataException refused) {
                assertFalse(String.valueOf(refused.getMessage()).startsWith("ERR"), refused::toString);
                return false;
            }
        });
    }

    private Jedis connect(Region region) {
        return resources.add(new Jedis("127.0.0.1", stack.sidecarPort(region), (int) TIMEOUT.toMillis()));
    }

    private String home() {
        return new ShardMap(servers.etcd()).locate(CART).home().partition().name();
    }
}
