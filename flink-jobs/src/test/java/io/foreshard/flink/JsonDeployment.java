package io.foreshard.flink;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.ManualPage;
import io.foreshard.servers.SharedKafka;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.flink.api.common.JobID;
import org.jspecify.annotations.Nullable;

/** A Flink cluster and the topics of {@code docs/guides/json-topics.md}. */
@SuppressWarnings("try") // closing may be interrupted: then the test ends
final class JsonDeployment implements AutoCloseable {

    static final ManualPage GUIDE = new ManualPage(Path.of("../docs/guides/json-topics.md"));
    static final Duration SOON = Duration.ofSeconds(60);

    final String brokers = SharedKafka.get().bootstrapServers();
    final TestTopics topics;
    final JobCluster flink;
    private final Path folder;

    JsonDeployment(Path folder) throws Exception {
        this.folder = folder;
        topics = TestTopics.create(brokers, SharedKafka.newPrefix(), Map.of(Topic.ACCESS_LOGS, 1));
        for (String name : List.of("mobility-scores-json", "access-anomalies-json", "anomaly-updates-json")) {
            topics.createFurther(name);
        }
        flink = JobCluster.start(folder.resolve("checkpoints"));
    }

    JobID startAnalyzer(boolean jsonTopics, @Nullable String savepoint) throws Exception {
        Path file = folder.resolve("foreshard.yaml");
        ConfigurationDocument.empty(folder)
                .set("regions", List.of("eu-west", "us-east"))
                .set("kafka.bootstrapServers", brokers)
                .set("kafka.topicPrefix", topics.prefix())
                .set("analyzer.jsonTopics", jsonTopics)
                .write(file);
        return flink.submit(savepoint, AccessPatternAnalyzer.class, "--config", file.toString());
    }

    /** Logs accesses to Alice's profile. */
    void access(String region, long millis, int count) throws Exception {
        String line = new ObjectMapper()
                .writeValueAsString(
                        Map.of("customerId", "alice", "itemId", "profile", "region", region, "timestamp", millis));
        for (int i = 0; i < count; i++) {
            topics.sendLine(topics.prefix() + "access-logs", line);
        }
        topics.flush();
    }

    /** Returns the first record of a topic that contains a text. */
    JsonNode await(String topic, String text) throws Exception {
        Supplier<Optional<String>> first = () -> topics.readFurther(topic).stream()
                .filter(json -> json.contains(text))
                .findFirst();
        Eventually.holds(
                SOON, () -> first.get().isPresent(), () -> text + " in " + topic + ": " + topics.readFurther(topic));
        return new ObjectMapper().readTree(first.get().orElseThrow());
    }

    @Override
    public void close() throws Exception {
        topics.close();
        flink.close();
    }
}
