package io.foreshard.executor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.servers.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The commands create the topics in JSON only on request, and an erasure accounts for them as long as they exist. */
class JsonTopicsCommandIT {

    private final TestServers servers;

    JsonTopicsCommandIT() throws Exception {
        servers = new TestServers();
    }

    @AfterEach
    void stop() {
        servers.close();
    }

    private String run(boolean jsonTopics, int exitCode, String... words) throws Exception {
        Path file = servers.folder.resolve("foreshard.yaml");
        servers.document().set("analyzer.jsonTopics", jsonTopics).write(file);
        Outcome outcome = Outcome.of(file, words);
        assertEquals(exitCode, outcome.code(), outcome.out() + outcome.err());
        return outcome.out();
    }

    @Test
    void initCreatesThemAndEraseReportsTheirRetention() throws Exception {
        assertFalse(run(false, 0, "init").contains("-json"));
        assertTrue(run(true, 1, "check").contains("mobility-scores-json"));
        assertTrue(run(true, 0, "init").contains("mobility-scores-json"));
        compact("access-anomalies-json");

        // No store knows this customer, so the exit code is 3.
        JsonNode record =
                new ObjectMapper().readTree(run(false, 3, "erase", "alice", "--yes", "--json", "--timeout", "1"));

        assertTrue(record.path("expires").toString().contains("mobility-scores-json"), record::toString);
        assertTrue(record.path("expires").toString().contains("anomaly-updates-json"), record::toString);
        assertTrue(record.path("expires").toString().contains("migration-events-json"), record::toString);
        assertTrue(record.path("stays").toString().contains("access-anomalies-json"), record::toString);
    }

    private void compact(String name) throws Exception {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, servers.topicPrefix + name);
        AlterConfigOp compact =
                new AlterConfigOp(new ConfigEntry("cleanup.policy", "compact"), AlterConfigOp.OpType.SET);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers.kafka.bootstrapServers()))) {
            admin.incrementalAlterConfigs(Map.of(topic, List.of(compact))).all().get();
            Await.atMost(Duration.ofSeconds(30))
                    .until(
                            "the new policy",
                            () -> admin.describeConfigs(List.of(topic)).all().get().values().stream()
                                    .allMatch(settings -> settings.get("cleanup.policy")
                                            .value()
                                            .equals("compact")));
        }
    }
}
