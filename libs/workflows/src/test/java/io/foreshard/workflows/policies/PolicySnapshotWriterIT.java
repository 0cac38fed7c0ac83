package io.foreshard.workflows.policies;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.configuration.policies.PolicyJson;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.controls.PolicyRegister;
import io.foreshard.controlplane.controls.SnapshotAcks;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.PartitionId;
import io.foreshard.core.keys.KeyLayout;
import io.foreshard.core.keys.KeyRules;
import io.foreshard.core.policy.PolicyVersion;
import io.foreshard.core.policy.PolicyVersions;
import io.foreshard.core.recovery.PolicySnapshotHead;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.ConfiguredPartitions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Ticker;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.workflows.policies.PolicySnapshotWriter.IfAbsent;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

/** A snapshot is written into a Redis that refuses writes, hides its incarnation, or comes from another deployment. */
class PolicySnapshotWriterIT {

    private static final PartitionId EU = new PartitionId("eu-1");

    private final Resources resources = new Resources();
    private final TemporaryFolder folder = resources.add(TemporaryFolder.create("snapshot-writer"));
    private final RedisServer redis = resources.add(RedisServer.start(folder.resolve("redis")));
    private final EtcdServer etcdServer = resources.add(EtcdServer.start(folder.resolve("etcd")));
    private final ForeshardConfiguration configuration = ConfigurationDocument.empty(Path.of("."))
            .set("regions", List.of("eu"))
            .set("kafka.bootstrapServers", List.of("unused.invalid:9092"))
            .set("kafka.securityProtocol", "plaintext")
            .set("etcd.endpoints", List.of("127.0.0.1:" + etcdServer.port()))
            .set("partitions.eu-1.region", "eu")
            .set("partitions.eu-1.kind", "redis")
            .set("partitions.eu-1.host", "127.0.0.1")
            .set("partitions.eu-1.port", redis.port())
            .toConfiguration(Map.of());
    private final PartitionConfiguration partition = configuration.partition(EU).orElseThrow();
    private final EtcdClient etcd = resources.add(EtcdClient.connect(
            ConfiguredEtcd.options(configuration.etcd(), partition.region()).withCallTimeout(Duration.ofSeconds(30))));
    private final AsyncPartitionStore store = resources.add(
            PartitionStores.open(ConfiguredPartitions.optionsUnverified(configuration, partition, partition.region())));
    private final PolicyRegister register = new PolicyRegister(etcd);
    private final PolicySnapshotWriter writer = new PolicySnapshotWriter(etcd, configuration);

    @BeforeEach
    void initialize() {
        store.initialize(new ShardMap(etcd).initializeRule(List.of(EU)));
        var _ = register.store(register.read(), PolicyVersions.NONE, /* complete= */ true);
    }

    @AfterEach
    void stop() {
        resources.close();
    }

    @Test
    void aStoreThatTakesNoWriteGetsNoAck() {
        withdraw("@write");

        assertThrows(StoreException.class, () -> writer.update(store, IfAbsent.CREATE));
        assertEquals(List.of(), new SnapshotAcks(etcd).all());
    }

    @Test
    void aAckThatCannotBeRenewedIsAFailure() throws InterruptedException {
        assertTrue(writer.update(store, IfAbsent.CREATE));
        withdraw("info");

        StoreException failure = assertThrows(StoreException.class, () -> writer.update(store, IfAbsent.SKIP));
        assertTrue(String.valueOf(failure.getMessage()).contains("hides INFO"), failure::toString);
    }

    @Test
    void thePoliciesOfAnotherDeploymentAreReplacedAndNotAdopted() throws InterruptedException {
        PlacementPolicy policy = PlacementPolicy.newBuilder()
                .setId("theirs")
                .setCustomerPattern("*")
                .build();
        PolicyVersion theirs = PolicyVersions.NONE.change("theirs", PolicyJson.text(policy), Instant.now());
        SnapshotBody body = SnapshotBody.of(PolicyVersions.NONE.with(List.of(theirs)));
        var head = new PolicySnapshotHead(
                1, store.stamps().prove().server(), body.digest(), KeyLayout.CURRENT.fingerprint(KeyRules.NONE));
        assertTrue(store.stamps().snapshot().replace(Optional.empty(), head, body.bytes()));

        assertTrue(writer.update(store, IfAbsent.SKIP));

        assertEquals(PolicyVersions.NONE, register.read().versions());
        assertEquals(
                PolicyVersions.NONE,
                new PolicySnapshotLease(store, Ticker.SYSTEM).read().policies());
    }

    private void withdraw(String right) {
        try (Jedis admin = new Jedis("127.0.0.1", redis.port())) {
            admin.aclSetUser("default", "-" + right);
        }
    }
}
