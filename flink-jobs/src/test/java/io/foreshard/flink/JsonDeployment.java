package io.foreshard.flink;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.MoveOutcome;
import io.foreshard.schemas.Verdict;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.ManualPage;
import io.foreshard.servers.SharedKafka;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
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
        for (String name : List.of(
                "mobility-scores-json", "access-anomalies-json", "anomaly-updates-json", "migration-events-json")) {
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

    /** The planner follows every run, and its requests are valid for one second. */
    JobID startPlanner(boolean jsonTopics, @Nullable String savepoint) throws Exception {
        Path file = folder.resolve("planner.yaml");
        TestConfiguration.document(folder, brokers)
                .set("kafka.topicPrefix", topics.prefix())
                .set("analyzer.jsonTopics", jsonTopics)
                .set("controlGroup.share", 0)
                .set("planner.policy", "follow-last")
                .set("planner.requestDeadline", "1s")
                .write(file);
        return flink.submit(savepoint, MigrationPlanner.class, "--config", file.toString());
    }

    /** Publishes what an executor reports about the move of a customer's profile to America, whose id is m-CUSTOMER. */
    void report(String customer, MigrationState state, MoveOutcome outcome) throws Exception {
        Instant now = Instant.now();
        MigrationRequest request = MigrationRequest.newBuilder()
                .setId("m-" + customer)
                .setCustomerId(customer)
                .setItemId("profile")
                .setSourcePartition("eu-west-1")
                .setTargetPartition("us-east-1")
                .setExpectedEpoch(1)
                .setVerdict(Verdict.PROBATION)
                .setCreatedAt(now.toEpochMilli())
                .setDeadline(now.toEpochMilli())
                .build();
        MigrationEvent event = MigrationEvent.newBuilder(TestCustomers.event(request, state, 7, now))
                .setOutcome(outcome)
                .build();
        topics.write(
                Topic.MIGRATION_EVENTS,
                customer,
                RecordCodec.of(MigrationEvent.class).encode(event));
    }

    /** Logs a week of Alice's ordinary use, against which a burst is an anomaly. */
    void accessForAWeek(long untilMillis) throws Exception {
        for (int hours = 168; hours >= 0; hours--) {
            access("eu-west", untilMillis - Duration.ofHours(hours).toMillis(), 6);
        }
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
