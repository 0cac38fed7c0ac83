package io.foreshard.sidecar;

import io.foreshard.partitions.PartitionOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.TemporaryFolder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Real servers: a partition of each kind, and a plain Redis to compare with. */
final class RealPartitions implements AutoCloseable {
    /** A request is held while its key moves, and a busy machine must not end that early. */
    private static final PartitionOptions.Timeouts PATIENT =
            new PartitionOptions.Timeouts(Duration.ofSeconds(30), Duration.ofSeconds(30), Duration.ofSeconds(40));

    private final TemporaryFolder folder = TemporaryFolder.create("two-stores");
    private final PostgresServer postgres = PostgresServer.start(folder.resolve("postgres"));
    private final RedisServer redis = RedisServer.start(folder.resolve("redis"));

    final RedisServer plain = RedisServer.start(folder.resolve("plain"), RedisOptions.cache(64L << 20));
    final List<PartitionOptions> partitions = Stream.of(
                    PartitionOptions.of(
                                    ModelSidecar.EU_1,
                                    PartitionOptions.Kind.POSTGRES,
                                    "127.0.0.1",
                                    postgres.port(),
                                    postgres.database())
                            .withCredentials(Optional.of(postgres.user()), Optional.empty()),
                    PartitionOptions.of(ModelSidecar.US_1, PartitionOptions.Kind.REDIS, "127.0.0.1", redis.port(), "0"))
            .map(options -> options.withTimeouts(PATIENT).withIdleConnections(PartitionOptions.IdleConnections.ONE))
            .toList();

    @Override
    public void close() {
        plain.close();
        redis.close();
        postgres.close();
        folder.close();
    }
}
