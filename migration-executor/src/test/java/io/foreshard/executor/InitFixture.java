package io.foreshard.executor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.core.PartitionId;
import io.foreshard.runtime.Resources;
import io.foreshard.servers.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import redis.clients.jedis.Jedis;

/** Gives each test of {@code foreshard init} a new deployment on both kinds of store. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class InitFixture {

    static final PartitionId EU = new PartitionId("eu-1");
    static final PartitionId US = new PartitionId("us-1");
    static final PartitionId AP = new PartitionId("ap-1");

    final Resources resources = new Resources();
    final TestServers servers = resources.add(new TestServers());
    final ConfigurationDocument document = servers.document()
            .set("executor.leaseTimeToLive", Duration.ofSeconds(2))
            .set("caches.ap-south.host", "127.0.0.1")
            .set("caches.ap-south.port", servers.ap.port())
            .set("sidecars.ap-south.port", 6380);
    final Path file = servers.folder.resolve("foreshard.yaml");
    final ForeshardConfiguration configuration = document.toConfiguration(Map.of());
    final TestClient client = resources.add(new TestClient(configuration));
    final EtcdClient etcd = client.etcd();
    final EtcdKeys keys = etcd.keys();
    final Jedis redis = resources.add(new Jedis("127.0.0.1", servers.ap.port()));

    @BeforeEach
    void createDeployment() throws IOException {
        document.write(file);
        emptyEtcd();
        sql(servers.eu, "DROP SCHEMA IF EXISTS foreshard CASCADE");
        sql(servers.us, "DROP SCHEMA IF EXISTS foreshard CASCADE");
        redis.flushAll();
        assertEquals(List.of(), init(), "a new deployment has nothing to convert");
        client.initialize();
    }

    @AfterAll
    void stop() {
        resources.close();
    }

    /** Returns who has taken which step, such as {@code etcd 3}. */
    List<String> init() {
        return succeed("init")
                .lines()
                .filter(line -> line.contains(": step "))
                .map(line -> line.replaceAll("CHANGED (?:partition )?(\\S+): step (\\d+),.*", "$1 $2"))
                .toList();
    }

    String succeed(String... words) {
        Outcome outcome = Outcome.of(file, words);
        assertEquals(0, outcome.code(), outcome::toString);
        return outcome.out();
    }

    void assertRefused(String reason, String... words) {
        Outcome refused = Outcome.of(file, words);
        assertTrue(refused.code() != 0 && (refused.out() + refused.err()).contains(reason), refused::toString);
    }

    static void sql(PostgresServer server, String statement) {
        server.execute("\\connect " + server.database() + "\n" + statement);
    }

    void emptyEtcd() {
        etcd.list(keys.prefix() + "/").forEach(entry -> delete(EtcdKeys.text(entry.getKey())));
    }

    void put(String key, String fields) {
        etcd.change("set " + key, List.of(), Ops.put(key, EtcdKeys.bytes("{\"v\":1," + fields + "}")));
    }

    void delete(String key) {
        etcd.change("delete " + key, List.of(), Ops.delete(key));
    }
}
