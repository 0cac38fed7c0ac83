package io.foreshard.workflows.recovery;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdOptions;
import io.foreshard.controlplane.recovery.StoreRegister;
import io.foreshard.controlplane.recovery.StoreRollbacks;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreStamp;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.ConfiguredPartitions;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.StoreGate;
import io.foreshard.runtime.Resources;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.TemporaryFolder;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Guards audit a restarted PostgreSQL. An audit asks for the store's proof once per step, and a step waits once for etcd, so the steps count its round trips. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AuditIT {

    private static final PartitionId EU = new PartitionId("eu-1");
    private static final List<ItemId> ITEMS = IntStream.range(0, 2_000)
            .mapToObj(n -> new ItemId("customer" + n, "visits"))
            .toList();

    private final Resources resources = new Resources();
    private PostgresServer postgres;
    private EtcdServer etcdServer;
    private EtcdClient etcd;
    private PartitionConfiguration partition;
    private PartitionOptions options;
    private Home home;
    private int steps;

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
        guard.initialize(new ShardMap(etcd).rule().orElseThrow());
        return write(guard.store(), ITEMS.subList(0, 1));
    }

    @AfterAll
    void stop() {
        resources.close();
    }

    @BeforeEach
    void restartTheStore() {
        postgres.stop();
        postgres.restart();
        steps = 0;
    }

    /** @param beforeStep gets the number of each step, from 1 */
    private StoreGuard guard(IntConsumer beforeStep) {
        return new StoreGuard(
                partition,
                options,
                gated -> observed(new EtcdStoreExaminer(partition, gated, () -> etcd), beforeStep),
                InstantSource.system());
    }

    private StoreExaminer observed(StoreExaminer examiner, IntConsumer beforeStep) {
        return (StoreExaminer) Proxy.newProxyInstance(
                AuditIT.class.getClassLoader(), new Class<?>[] {StoreExaminer.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("prove")) {
                        beforeStep.accept(++steps);
                    }
                    try {
                        return method.invoke(examiner, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @Test
    void twoThousandCustomersTakeSevenSteps() {
        try (StoreGuard guard = guard(step -> {})) {
            guard.runRound();

            assertEquals(3 + 4, steps, "the buckets of the map, and pages of 500 customers");
            assertTrue(acceptsWrite(guard));
        }
    }

    @Test
    void theFirstCompletedAuditReleasesAnotherProcessAtItsNextStep() {
        try (StoreGuard near = new StoreGuard(partition, options, etcd);
                StoreGuard distant = guard(step -> {
                    if (step == 3) {
                        near.runRound();
                    }
                })) {
            distant.runRound();

            assertEquals(3, steps);
            assertTrue(acceptsWrite(distant));
        }
    }

    @Test
    void aSidecarServesTheStoreDuringItsAuditUnlessItHasMissedAMove() {
        assertEquals(List.of("open"), gateDuringAudit(Start.ADMITTED));
        restartTheStore();
        assertEquals(List.of("closed", "open"), gateDuringAudit(Start.CLOSED));

        new ShardMap(etcd)
                .add(List.of(new ItemId("left", "visits")), new Home(new PartitionId("us-1"), home.epoch() + 1));
        restartTheStore();

        assertEquals(List.of("open", "closed after the finding"), gateDuringAudit(Start.ADMITTED));

        new ShardMap(etcd)
                .add(List.of(new ItemId("gone", "visits")), new Home(new PartitionId("us-1"), home.epoch() + 1));
        restartTheStore();
        assertEquals(List.of("closed after the finding"), gateDuringAudit(Start.CLOSED));
    }

    /** A guard admits a restarted store only while etcd is away. */
    private enum Start {
        ADMITTED,
        CLOSED
    }

    /** Returns the different states of the gate at the steps of the audit. */
    private List<String> gateDuringAudit(Start start) {
        List<String> states = new ArrayList<>();
        AtomicReference<StoreGate> gate = new AtomicReference<>();
        try (StoreGuard guard = guard(step -> states.add(describe(requireNonNull(gate.get()))));
                AsyncPartitionStore ungated = PartitionStores.open(options)) {
            StoreGate ofGuard = guard.options().gate().orElseThrow();
            gate.set(ofGuard);
            if (start == Start.ADMITTED) {
                ofGuard.admit(ungated.stamps().prove(), ofGuard.changes());
            }
            guard.serveDuringAudit();
            guard.runRound();
            assertTrue(acceptsWrite(guard));
        }
        return states.stream().distinct().toList();
    }

    private String describe(StoreGate gate) {
        return (gate.closed().isEmpty() ? "open" : "closed")
                + (new StoreRollbacks(etcd).of(EU).isPresent() ? " after the finding" : "");
    }
}
