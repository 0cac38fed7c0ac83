package io.foreshard.sidecar.regional;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.Region;
import io.foreshard.servers.Await;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.sidecar.Configured;
import io.foreshard.sidecar.transport.EventLoops;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RestartWatchIT {

    private int restarts;

    @Test
    void each_server_is_reported_once() {
        assertEachServerIsReported(RedisOptions.cache(8L << 20));
    }

    @Test
    void a_server_that_hides_its_name_is_known_by_the_connection() {
        assertEachServerIsReported(RedisOptions.cache(8L << 20).with("user", "default on nopass ~* +@all -info"));
    }

    private void assertEachServerIsReported(RedisOptions options) {
        try (TemporaryFolder folder = TemporaryFolder.create("restart-watch");
                RedisServer server = RedisServer.start(folder.resolve("redis"), options);
                EventLoops loops = new EventLoops(1);
                RegionalRedis redis = open(server, loops)) {
            RestartWatch watch = new RestartWatch(redis, () -> restarts++);
            awaitLook(watch);
            assertEquals(1, restarts);
            long connections = redis.connectionsOpened();
            awaitLook(watch);
            // A busy machine may have cost the connection in between.
            if (redis.connectionsOpened() == connections) {
                assertEquals(1, restarts);
            }
            restarts = 0;

            server.kill();
            server.restart();

            awaitLook(watch);
            assertEquals(1, restarts);
        }
    }

    private static RegionalRedis open(RedisServer server, EventLoops loops) {
        Map<String, Object> options = Map.of("caches.eu-west.host", "127.0.0.1", "caches.eu-west.port", server.port());
        return new RegionalRedis(
                Configured.with(options).cache(new Region("eu-west")).orElseThrow(), loops);
    }

    private static void awaitLook(RestartWatch watch) {
        Await.atMost(Duration.ofMinutes(1)).until("the server answers", () -> {
            try {
                watch.look();
                return true;
            } catch (UncheckedIOException unanswered) {
                return false;
            }
        });
    }
}
