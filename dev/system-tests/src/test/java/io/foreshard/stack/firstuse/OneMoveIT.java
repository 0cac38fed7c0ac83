package io.foreshard.stack.firstuse;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.foreshard.core.Region;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.Await;
import io.foreshard.servers.Programs;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Progress;
import io.foreshard.stack.Release;
import io.foreshard.stack.StackOptions;
import io.foreshard.stack.TopicTail;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/** Moves one item on the stack that {@code scripts/stack up} starts, while a client counts in it. */
@Tag("essential")
class OneMoveIT {

    private static final String KEY = "alice:visits";
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final int CLIENT_TIMEOUT_MILLIS = 60_000;

    private long acknowledged;

    @Test
    @SuppressWarnings("try") // the tail only has to be open
    void anItemMovesWithoutLosingAWriteAndItsAccessesAreAnalyzed() throws Exception {
        Set<String> analyzed = ConcurrentHashMap.newKeySet();
        try (TemporaryFolder folder = TemporaryFolder.create("one-move-it");
                LocalStack stack = LocalStack.start(StackOptions.defaults(folder.resolve("run")), Progress.SILENT);
                Jedis america = connect(stack, "us-east");
                Jedis europe = connect(stack, "eu-west");
                var runs = new TopicTail<>(
                        stack.configuration(),
                        Topic.ACCESS_RUNS,
                        AccessRun.class,
                        run -> analyzed.add(run.getCustomerId()))) {
            await("the first write", () -> increment(america));
            String target = foreshard(stack, "map", "get", KEY).contains("eu-west-1") ? "us-east-1" : "eu-west-1";
            String unused = foreshard(stack, "migrate", KEY, "--to", target);
            await(
                    "the move",
                    () -> increment(america)
                            && foreshard(stack, "map", "get", KEY).contains(target));
            await("a write after the move", () -> increment(europe));

            assertEquals("OK", america.readwrite());
            assertEquals(Long.toString(acknowledged), america.get(KEY));
            await("the analyzer", () -> analyzed.contains("alice"));
        }
    }

    private static Jedis connect(LocalStack stack, String region) {
        return new Jedis("127.0.0.1", stack.sidecarPort(new Region(region)), CLIENT_TIMEOUT_MILLIS);
    }

    /** Returns whether the write was acknowledged; one that is refused has not happened. */
    private boolean increment(Jedis sidecar) {
        try {
            assertEquals(acknowledged + 1, sidecar.incr(KEY));
            acknowledged++;
            return true;
        } catch (JedisDataException refused) {
            assertFalse(requireNonNull(refused.getMessage()).matches("(UNKNOWN|ERR) .*"), refused::toString);
            return false;
        }
    }

    private static String foreshard(LocalStack stack, String... words) {
        Programs.Result result = Release.CURRENT.foreshard(stack.configurationFile(), words);
        assertEquals(0, result.exitCode(), result.output());
        return result.output();
    }

    private static void await(String what, BooleanSupplier condition) throws InterruptedException {
        Await.atMost(SOON).everyMillis(100).until(what, condition::getAsBoolean);
    }
}
