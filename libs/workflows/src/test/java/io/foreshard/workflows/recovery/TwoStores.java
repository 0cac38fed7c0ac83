package io.foreshard.workflows.recovery;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdOptions;
import io.foreshard.controlplane.recovery.MapRepairs;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.Correction;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.ConfiguredPartitions;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.runtime.Resources;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.TemporaryFolder;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import redis.clients.jedis.Jedis;

/** etcd, a PostgreSQL and a Redis, whose stores remember an operation for a millisecond. */
final class TwoStores implements AutoCloseable {
    static final PartitionId POSTGRES = new PartitionId("eu-1");
    static final PartitionId REDIS = new PartitionId("eu-2");

    private final Resources resources = new Resources();
    private final TemporaryFolder folder = resources.add(TemporaryFolder.create("two-stores"));
    private final PostgresServer postgres =
            resources.add(PostgresServer.start(folder.resolve("postgres"), PostgresOptions.durable()));
    private final RedisServer redis = resources.add(RedisServer.start(folder.resolve("redis"), RedisOptions.store()));
    private final EtcdServer etcdServer = resources.add(EtcdServer.start(folder.resolve("etcd")));

    final ForeshardConfiguration configuration = configure();
    final EtcdClient etcd = resources.add(EtcdClient.connect(
            EtcdOptions.of(List.of(URI.create(etcdServer.endpoint()))).withCallTimeout(Duration.ofSeconds(30))));
    final ShardMap map = new ShardMap(etcd);
    final DefaultRule rule = map.initializeRule(List.of(POSTGRES, REDIS));
    final Map<PartitionId, AsyncPartitionStore> stores = new TreeMap<>();

    private int customers;

    TwoStores() {
        for (PartitionId id : rule.partitions()) {
            stores.put(id, resources.add(PartitionStores.open(options(id))));
            store(id).initialize(rule);
        }
    }

    private ForeshardConfiguration configure() {
        return ConfigurationDocument.empty(Path.of("."))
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
                .set("partitions.eu-2.region", "eu")
                .set("partitions.eu-2.kind", "redis")
                .set("partitions.eu-2.host", "127.0.0.1")
                .set("partitions.eu-2.port", redis.port())
                .toConfiguration(Map.of());
    }

    PartitionConfiguration partition(PartitionId id) {
        return configuration.partition(id).orElseThrow();
    }

    PartitionOptions options(PartitionId id) {
        return ConfiguredPartitions.optionsUnverified(
                configuration, partition(id), partition(id).region());
    }

    AsyncPartitionStore store(PartitionId id) {
        return requireNonNull(stores.get(id));
    }

    static PartitionId other(PartitionId id) {
        return id.equals(POSTGRES) ? REDIS : POSTGRES;
    }

    /** Returns the key of a new customer, whom the default rule puts there. */
    ItemId keyAt(PartitionId byRule) {
        while (!rule.homeOf("customer" + ++customers).partition().equals(byRule)) {}
        return new ItemId("customer" + customers, "cart");
    }

    /** Writes at the home that the map names, and returns the version. */
    long write(ItemId key, Mutation mutation) {
        Home home = map.locate(key).home();
        WriteOutcome outcome = store(home.partition()).apply(key, home.epoch(), mutation);
        return assertInstanceOf(WriteOutcome.Accepted.class, outcome).version();
    }

    /** Takes all steps of a migration to the other store. */
    void move(ItemId key) {
        AsyncPartitionStore source = store(map.locate(key).home().partition());
        AsyncPartitionStore target = store(other(source.id()));
        Fence fence = new Fence(new MapRepairs(etcd).freshEpoch(), 1);
        ItemSnapshot copy =
                source.execute(key, new StoreCommand.Freeze(fence)).finalCopy().orElseThrow();
        obey(target, key, new StoreCommand.InstallShadow(fence, copy, 1));
        obey(target, key, new StoreCommand.Prepare(fence, copy));
        assertTrue(new MapRepairs(etcd)
                .enter(new Correction.EnterItem(
                        key, Optional.empty(), Optional.of(new Home(target.id(), fence.epoch())))));
        obey(target, key, new StoreCommand.Activate(fence));
        obey(source, key, new StoreCommand.Release(fence, target.id()));
        obey(source, key, new StoreCommand.DeleteReleased(fence));
    }

    private static void obey(AsyncPartitionStore store, ItemId key, StoreCommand command) {
        assertTrue(store.execute(key, command).done(), command::toString);
    }

    /** Returns a step that takes the store's records back to their present state. */
    Runnable backUp(PartitionId id) {
        return id.equals(REDIS) ? backUpRedis() : backUpPostgres();
    }

    private Runnable backUpPostgres() {
        execute("CREATE TABLE items AS TABLE foreshard.item; CREATE TABLE owners AS TABLE foreshard.customer_owner");
        return () -> execute(
                "TRUNCATE foreshard.item, foreshard.customer_owner;"
                        + " INSERT INTO foreshard.item TABLE items; INSERT INTO foreshard.customer_owner TABLE owners; DROP TABLE items, owners");
    }

    private void execute(String sql) {
        postgres.execute("\\connect " + postgres.database() + "\n" + sql);
    }

    private Runnable backUpRedis() {
        Map<String, byte[]> dumps = new HashMap<>();
        try (Jedis admin = new Jedis("127.0.0.1", redis.port())) {
            admin.keys("*").forEach(key -> dumps.put(key, admin.dump(key)));
        }
        return () -> {
            try (Jedis admin = new Jedis("127.0.0.1", redis.port())) {
                admin.flushAll();
                dumps.forEach((key, dump) -> admin.restore(key, 0, dump));
            }
        };
    }

    @Override
    public void close() {
        resources.close();
    }
}
