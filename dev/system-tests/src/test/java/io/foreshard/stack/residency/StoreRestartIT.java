package io.foreshard.stack.residency;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdOptions;
import io.foreshard.controlplane.recovery.StoreRegister;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreStamp;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.ConfiguredPartitions;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Ticker;
import io.foreshard.servers.Await;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.proxy.LatencyProxy;
import io.foreshard.stack.proxy.LinkSpec;
import io.foreshard.workflows.recovery.StoreGuard;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Measures how long a process that is far from etcd refuses writes after its PostgreSQL has restarted. No other process helps with the audit. */
@Tag("release")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StoreRestartIT {

    private static final PartitionId EU = new PartitionId("eu-1");
    private static final List<ItemId> ITEMS = IntStream.range(0, 2_000)
            .mapToObj(n -> new ItemId("customer" + n, "visits"))
            .toList();

    private static final Await AWAIT = Await.atMost(Duration.ofMinutes(1)).everyMillis(20);

    private final Resources resources = new Resources();
    private PostgresServer postgres;
    private EtcdServer etcdServer;
    private EtcdClient etcd;
    private PartitionConfiguration partition;
    private PartitionOptions options;
    private Home home;

    /** The stamp is older than all entries of the map, so that every audit covers every customer. */
    @BeforeAll
    void start() {
        TemporaryFolder folder = resources.add(TemporaryFolder.create("audit"));
        postgres = resources.add(PostgresServer.start(folder.resolve("postgres")));
        etcdServer = resources.add(EtcdServer.start(folder.resolve("etcd")));
        etcd = resources.add(connect(etcdServer.port()));
        configure();
        DefaultRule rule = new ShardMap(etcd).initializeRule(List.of(EU));
        home = rule.homeOf(ITEMS.get(0));
        try (AsyncPartitionStore store = PartitionStores.open(options)) {
            store.initialize(rule);
            Lists.partition(ITEMS, 100).forEach(items -> write(store, items));
            var _ = new StoreRegister(etcd).update(known -> known.issuing("test", 1));
            StoreProof proof = store.stamps().prove();
            assertTrue(store.stamps().write(proof, new StoreStamp("test", 1, Instant.now(), proof.server())));
        }
        new ShardMap(etcd).add(ITEMS, home);
    }

    private void configure() {
        ForeshardConfiguration configuration = ConfigurationDocument.empty(Path.of("."))
                .set("regions", List.of("eu"))
                .set("kafka.bootstrapServers", List.of("unused.invalid:9092"))
                .set("kafka.securityProtocol", "plaintext")
                .set("etcd.endpoints", List.of("127.0.0.1:" + etcdServer.port()))
                .set("partitions.eu-1.region", "eu")
                .set("partitions.eu-1.kind", "postgres")
                .set("partitions.eu-1.host", "127.0.0.1")
                .set("partitions.eu-1.port", postgres.port())
                .set("partitions.eu-1.database", postgres.database())
                .set("partitions.eu-1.user", postgres.user())
                .set("partitions.eu-1.password", postgres.password())
                .toConfiguration(Map.of());
        partition = configuration.partition(EU).orElseThrow();
        options = ConfiguredPartitions.optionsUnverified(configuration, partition, partition.region());
    }

    private static EtcdClient connect(int port) {
        return EtcdClient.connect(EtcdOptions.of(List.of(URI.create("http://127.0.0.1:" + port)))
                .withCallTimeout(Duration.ofSeconds(30)));
    }

    private boolean write(PartitionStore store, List<ItemId> items) {
        List<PartitionStore.Write> writes = items.stream()
                .map(item -> new PartitionStore.Write(item, home.epoch(), new Mutation.Add(1)))
                .toList();
        return store.apply(writes).stream().allMatch(WriteOutcome.Accepted.class::isInstance);
    }

    private boolean acceptsWrite(StoreGuard guard) {
        try {
            return write(guard.store(), ITEMS.subList(0, 1));
        } catch (StoreException refused) {
            return false;
        }
    }

    @AfterAll
    void stop() {
        resources.close();
    }

    @ParameterizedTest
    @CsvSource({"100, 0", "200, 0", "200, 6"})
    void writesContinueWithinFiveSeconds(int roundTripMillis, int downSeconds) {
        try (Resources process = new Resources()) {
            StoreGuard guard = startGuard(process, roundTripMillis);
            postgres.stop();
            Instant back = Instant.now().plusSeconds(downSeconds);
            AWAIT.until("the end of the outage", () -> !Instant.now().isBefore(back) || acceptsWrite(guard));
            postgres.restart();
            long startNanos = System.nanoTime();

            AWAIT.until("a write", () -> acceptsWrite(guard));

            long millis = Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
            System.out.printf(
                    "etcd %d ms away, down for %d s: writes continue after %d ms%n",
                    roundTripMillis, downSeconds, millis);
            assertTrue(millis < 5_000, millis + " ms");
        }
    }

    private StoreGuard startGuard(Resources process, int roundTripMillis) {
        int port = process.add(PortLease.take()).port();
        process.add(new LatencyProxy(
                List.of(new LinkSpec("eu>etcd", "eu", "us", port, etcdServer.port(), roundTripMillis))));
        StoreGuard guard = process.add(new StoreGuard(partition, options, process.add(connect(port))));
        guard.serveDuringAudit();
        guard.start(new Supervisor(process, Ticker.SYSTEM, List.of(StoreException.class)));
        guard.initialize(new ShardMap(etcd).rule().orElseThrow());
        AWAIT.until("the first write", () -> acceptsWrite(guard));
        return guard;
    }
}
