package io.foreshard.executor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.NeededSecrets;
import io.foreshard.configuration.NeededServers;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.operations.Servers;
import io.foreshard.schemas.Benefit;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.RegionForecast;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.TopicCreation;
import io.foreshard.servers.SharedKafka;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The forms of {@code foreshard scores}, which need only Kafka. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ScoresCommandIT {

    private static final String REASON = "raised from 0.25 by a visit: the last access came from us";

    private Path file;

    @BeforeAll
    void publishScores(@TempDir Path folder) throws IOException {
        file = folder.resolve("foreshard.yaml");
        ConfigurationDocument.empty(folder)
                .set("regions", List.of("eu", "us"))
                .set("kafka.topicPrefix", SharedKafka.newPrefix())
                .set("kafka.bootstrapServers", List.of(SharedKafka.get().bootstrapServers()))
                .write(file);
        ForeshardConfiguration configuration =
                ConfigurationDocument.read(file).toConfiguration(Map.of(), NeededSecrets.ALL, NeededServers.KAFKA);
        try (Servers servers = new Servers(configuration, new Region("eu"))) {
            List<NewTopic> topics = Stream.of(Topic.SCHEMAS, Topic.MOBILITY_SCORES, Topic.CUSTOMER_QUERIES)
                    .map(topic -> new NewTopic(configuration.kafka().name(topic), 1, (short) 1))
                    .toList();
            TopicCreation.create(servers.admin(), topics);
            for (MobilityScore score : List.of(
                    score("ann:cart", 0.9),
                    score("ann:cart", 0.25),
                    score("ann:notes", 0),
                    MobilityScore.newBuilder(score("anna:cart", 1 / 3.0))
                            .setReason(REASON)
                            .build())) {
                servers.publish(
                        Topic.MOBILITY_SCORES,
                        RecordKeys.ofCustomer(score.getCustomerId()),
                        MobilityScore.class,
                        List.of(score));
            }
        }
    }

    @Test
    void aTableHasTheLatestScoreOfEachItemWithTheHighestFirst() {
        assertEquals(List.of("anna:cart 0.33", "ann:cart 0.25", "ann:notes 0"), rows("scores", "--top"));
        assertEquals(List.of("anna:cart 0.33"), rows("scores", "--top", "1"));
        assertEquals(List.of("ann:cart 0.25", "ann:notes 0"), rows("scores", "ann"));
        assertTrue(run("scores", "nobody").err().startsWith("No scores of nobody since"));
    }

    @Test
    void recordsAreChosenBeforeTheyAreLimited() {
        assertEquals(3, run("scores", "ann", "--json").out().lines().count());
        String latest = run("scores", "ann:cart", "--limit", "1").out();
        assertTrue(latest.matches("\\{.*\"score\": 0.25,.*\\R"), latest);
    }

    @Test
    void withoutACustomerAllRecordsArePrinted() {
        assertEquals(4, run("scores").out().lines().count());
        assertEquals(4, run("scores", "mobility-scores").out().lines().count());
    }

    @Test
    void onlyAScoreThatAVisitHasRaisedHasAReason() {

        assertTrue(run("scores", "anna").out().strip().endsWith(REASON));
        assertTrue(run("scores", "anna", "--json").out().strip().endsWith("\"reason\": \"" + REASON + "\"}"));
        assertFalse(run("scores", "ann").out().contains("raised"));
    }

    private List<String> rows(String... words) {
        return run(words)
                .out()
                .lines()
                .filter(line -> line.startsWith("ann"))
                .map(line -> line.replaceFirst("(\\S+) +(\\S+).*", "$1 $2"))
                .toList();
    }

    private Outcome run(String... words) {
        Outcome outcome = Outcome.of(file, words);
        assertEquals(0, outcome.code(), outcome::toString);
        return outcome;
    }

    private static MobilityScore score(String key, double value) {
        ItemId item = ItemId.parse(key);
        return MobilityScore.newBuilder()
                .setId(key + value)
                .setCustomerId(item.customerId())
                .setItemId(item.itemId())
                .setWindowEnd(System.currentTimeMillis())
                .setHomePartition("eu-1")
                .setHomeRegion("eu")
                .setHomeEpoch(1)
                .setScore(value)
                .setScoreLower(0)
                .setScoreUpper(1)
                .setHorizonMillis(1)
                .setDemandPerHour(3)
                .setAccesses(7)
                .setForecasts(List.of(forecast("eu", 3), forecast("us", 1)))
                .setWindowMillis(1)
                .setBestRegion("us")
                .setBenefit(new Benefit(0.0, 0.0, 0.0))
                .setModel("profile")
                .build();
    }

    private static RegionForecast forecast(String region, double mean) {
        return RegionForecast.newBuilder()
                .setRegion(region)
                .setMean(mean)
                .setLower(0)
                .setUpper(9)
                .setModel("profile")
                .setWindowMeans(List.of())
                .build();
    }
}
