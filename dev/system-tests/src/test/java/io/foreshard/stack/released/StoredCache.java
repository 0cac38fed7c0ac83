package io.foreshard.stack.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import redis.clients.jedis.Jedis;

/** The Redis that has cached for us-east, with its standing copies and their index. */
final class StoredCache implements AutoCloseable {

    private final RedisServer server;

    /** The index forgets items that are not used, and the fixture grows old. Each item's last use is therefore set to the present. */
    StoredCache(Fixture fixture, Path folder) throws IOException {
        server = fixture.startRedis(folder, "cache-us-east.rdb", RedisOptions.cache(16 << 20));
        try (Jedis redis = new Jedis("127.0.0.1", server.port(), 20_000)) {
            for (String index : List.of("fsc:#far", "fsc:#near")) {
                redis.zrange(index, 0, -1)
                        .forEach(item -> redis.zadd(index, (double) System.currentTimeMillis(), item));
            }
        }
    }

    int port() {
        return server.port();
    }

    /**
     * Requires that the sidecar finds the index and the copies, and that reads through the cache are right. Nothing may have been read before, or the copies
     * could be the sidecar's own.
     */
    static void requireFound(ReleasedDeployment deployment, List<StoredItem.Line> manifest, int standingCopies)
            throws Exception {
        deployment.await(
                "the index of standing copies",
                () -> deployment.sidecarMetric("foreshard_standing_items") == standingCopies
                        && deployment.sidecarMetric("foreshard_regional_cache_up") == 1);
        try (Jedis sidecar = deployment.connect()) {
            assertEquals("OK", sidecar.readonly());
            for (StoredItem.Line line : manifest) {
                sidecar.select(line.database());
                assertEquals(line.item().kind(), sidecar.type(line.key()), line.itemName());
            }
            // The number is not exact, because a sidecar skips a cache that answers slowly.
            assertTrue(deployment.sidecarMetric("foreshard_regional_cache_hits_total") > 0, "stored copies are found");
            manifest.forEach(line -> assertEquals(line.item(), StoredItem.read(sidecar, line)));
        }
    }

    @Override
    public void close() {
        server.close();
    }
}
