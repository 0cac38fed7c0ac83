package io.foreshard.executor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.shardmap.ForgettingSwitch;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

/** When a deployment begins to forget. The keys of the earlier processes are as release 0.5 writes them. */
class StartForgettingIT {

    private final TestServers servers = new TestServers();
    private final ConfigurationDocument document =
            servers.document().set("caches.ap-south.host", "127.0.0.1").set("caches.ap-south.port", servers.ap.port());
    private final Path file = servers.folder.resolve("foreshard.yaml");
    private final ForeshardConfiguration configuration = document.toConfiguration(Map.of());
    private final EtcdClient etcd = EtcdClient.connect(ConfiguredEtcd.options(configuration.etcd(), TestServers.EU));

    @BeforeEach
    void writeConfiguration() throws IOException {
        document.set("sidecars.ap-south.port", 6380).write(file);
    }

    @AfterEach
    void stop() {
        etcd.close();
        servers.close();
    }

    @Test
    void a_new_deployment_forgets_from_the_start() {
        assertEquals(0, Outcome.of(file, "init").code());
        assertTrue(new ForgettingSwitch(etcd).isOn());
        assertEquals("2", schemaOfRedis());
        assertEarlierReleasesCannotReadTheRule();
    }

    @Test
    void an_upgraded_one_does_after_the_command_and_only_without_earlier_processes() {
        ShardMap map = new ShardMap(etcd);
        DefaultRule rule = map.initializeRule(configuration.partitions().keySet());
        assertEquals(0, Outcome.of(file, "init").code());
        assertRefused("no sidecar of ap-south is in contact with etcd");

        register(etcd.keys().members() + "old", "old", 2);
        register(etcd.keys().sidecars() + "1", "ap-south-17", 0);
        assertRefused("upgrade executor old, sidecar ap-south-17");

        register(etcd.keys().members() + "old", "old", 3);
        register(etcd.keys().sidecars() + "1", "ap-south-17", 3);
        Outcome started = Outcome.of(file, "start-forgetting", "--yes");
        assertEquals("the stores forget keys 1h after their end\n", started.out(), started.err());
        assertTrue(new ForgettingSwitch(etcd).isOn());
        assertEquals("2", schemaOfRedis());
        assertEquals(Optional.of(rule), map.rule(), "the rule keeps its epoch");
        assertEarlierReleasesCannotReadTheRule();

        assertTrue(map.changeRule(rule).orElseThrow().epoch() > rule.epoch());
        assertEarlierReleasesCannotReadTheRule();
    }

    /** They read nothing but version 1. */
    private void assertEarlierReleasesCannotReadTheRule() {
        assertEquals(2, versionOfRule());
    }

    private int versionOfRule() {
        return Json.read(
                etcd.find(etcd.keys().rule()).orElseThrow(),
                2,
                node -> node.path("v").asInt());
    }

    private void assertRefused(String reason) {
        Outcome refused = Outcome.of(file, "start-forgetting", "--yes");
        assertEquals(1, refused.code());
        assertTrue(refused.err().contains(reason), refused.err());
        assertFalse(new ForgettingSwitch(etcd).isOn());
        assertEquals("1", schemaOfRedis());
        assertEquals(1, versionOfRule());
    }

    /** @param level 0 for none */
    private void register(String key, String id, int level) {
        var value = Json.object().put("id", id);
        var unused = etcd.change(
                "register " + id,
                List.of(),
                Ops.put(key, Json.bytes(level > 0 ? value.put("protocolLevel", level) : value)));
    }

    private String schemaOfRedis() {
        try (Jedis admin = new Jedis("127.0.0.1", servers.ap.port())) {
            return admin.hget("fs:meta", "schema");
        }
    }
}
