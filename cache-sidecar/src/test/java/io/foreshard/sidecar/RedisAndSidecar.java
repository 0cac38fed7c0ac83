package io.foreshard.sidecar;

import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.TemporaryFolder;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A real Redis 7.0 and a sidecar, which the tests of one class share and compare. */
final class RedisAndSidecar implements AfterAllCallback {

    private final TemporaryFolder folder;
    private final RedisServer redis;
    private final ModelSidecar sidecar;

    RedisAndSidecar() {
        folder = TemporaryFolder.create("parity");
        redis = RedisServer.start(
                folder.resolve("redis"), RedisOptions.cache(64L << 20).with("databases", "16"));
        sidecar = new ModelSidecar(List.of(ModelSidecar.EU_1, ModelSidecar.US_1), Map.of("sidecar.multiAsBatch", true));
    }

    RawConnection toSidecar() throws IOException {
        return new RawConnection(sidecar.port());
    }

    RawConnection toRedis() throws IOException {
        return new RawConnection(redis.port());
    }

    @Override
    public void afterAll(ExtensionContext context) {
        sidecar.close();
        redis.close();
        folder.close();
    }
}
