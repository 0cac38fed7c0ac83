package io.foreshard.flink;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.DeadLetter;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.QueryKind;
import io.foreshard.schemas.ScoreTrigger;
import io.foreshard.schemas.ShardMapChange;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.KafkaServer;
import io.foreshard.servers.SharedKafka;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.JobStatus;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The analyzer's main class on a real Kafka and a Flink cluster. */
class AnalyzerIT {

    private static final Duration SECONDS = Duration.ofSeconds(20);
    private static final long HOUR = 3_600_000;

    @TempDir
    static Path folder;

    private static KafkaServer kafka;
    private static JobCluster flink;

    @BeforeAll
    static void start() throws Exception {
        kafka = SharedKafka.get();
        flink = JobCluster.start(folder.resolve("checkpoints"));
    }

    @AfterAll
    static void stop() throws Exception {
        flink.close();
    }

    @Test
    void aJsonLineBecomesAScoreAndBrokenLinesBecomeDeadLettersAndNothingStops() throws Exception {
        try (TestTopics topics = TestTopics.create(kafka.bootstrapServers(), "json.");
                var scores = topics.tail(Topic.MOBILITY_SCORES, MobilityScore.class);
                var letters = topics.tail(Topic.DEAD_LETTERS, DeadLetter.class)) {
            JobID job = submit(topics, Map.of());
            byte[] broken = "{\"customerId\":\"anna\",\"itemId\"".getBytes(UTF_8);
            topics.write(Topic.ACCESS_LOGS, null, broken);
            topics.write(Topic.ACCESS_LOGS, null, line("anna", "cart", System.currentTimeMillis(), "mars"));
            topics.write(Topic.ACCESS_LOGS, null, line("an:na", "cart", System.currentTimeMillis(), "eu-west"));
            topics.write(Topic.ACCESS_LOGS, null, line("anna", "cart", 1_700_000_000L, "eu-west"));
            topics.write(Topic.ACCESS_LOGS, null, line("anna", "cart", System.currentTimeMillis(), "eu-west"));

            Eventually.holds(SECONDS, () -> !scores.read().isEmpty(), () -> "a score");
            MobilityScore score = scores.read().get(0);
            assertEquals("anna", score.getCustomerId());
            assertEquals("cart", score.getItemId());
            assertEquals(ScoreTrigger.NEW, score.getTrigger());
            Eventually.holds(SECONDS, () -> letters.read().size() == 4, () -> "four dead letters: " + letters.read());
            assertEquals(
                    Set.of("MALFORMED_JSON", "UNKNOWN_REGION", "INVALID_IDENTITY", "ABSURD_TIMESTAMP"),
                    new TreeSet<>(
                            letters.read().stream().map(DeadLetter::getReason).toList()));
            DeadLetter malformed = letters.read().stream()
                    .filter(letter -> letter.getReason().equals("MALFORMED_JSON"))
                    .findFirst()
                    .orElseThrow();
            assertEquals(
                    new String(broken, UTF_8),
                    UTF_8.decode(malformed.getValue()).toString());
            assertEquals("json.access-logs", malformed.getTopic());
            assertEquals("access-pattern-analyzer", malformed.getRejectedBy());
            assertTrue(malformed.getOffset() >= 0);
            assertEquals(JobStatus.RUNNING, flink.status(job));
            flink.cancel(job);
        }
    }

    @Test
    void aLateAccessCountsAsLongAsTheHistoryHoldsItsWindow() throws Exception {
        try (TestTopics topics = TestTopics.create(kafka.bootstrapServers(), "late.", Map.of(Topic.ACCESS_LOGS, 1));
                var scores = topics.tail(Topic.MOBILITY_SCORES, MobilityScore.class);
                var letters = topics.tail(Topic.DEAD_LETTERS, DeadLetter.class)) {
            JobID job = submit(topics, Map.of());
            long now = System.currentTimeMillis();
            long day = Duration.ofDays(1).toMillis();
            // Once such a line is refused, event time has reached the present.
            Eventually.holds(
                    SECONDS.multipliedBy(3),
                    () -> {
                        topics.write(Topic.ACCESS_LOGS, null, line("bob", "cart", now, "eu-west"));
                        topics.write(Topic.ACCESS_LOGS, null, line("old", "cart", now - 43 * day, "eu-west"));
                        return !letters.read().isEmpty();
                    },
                    () -> "a dead letter");

            // Anna's home is us-east, so her latest access is remote and brings a score.
            for (long age : List.of(41 * day, day, day / 12, 0L)) {
                topics.write(Topic.ACCESS_LOGS, null, line("anna", "cart", now - age, "eu-west"));
            }

            Eventually.holds(
                    SECONDS,
                    () -> scores.read().stream()
                            .anyMatch(score -> score.getCustomerId().equals("anna") && score.getAccesses() == 4),
                    () -> "a score that rests on the late accesses: " + scores.read());
            for (DeadLetter letter : letters.read()) {
                assertEquals("TOO_LATE", letter.getReason());
                assertTrue(
                        letter.getDetail().contains("analyzer.historyWindows limits to 1008 windows of 1h"),
                        letter::toString);
                assertTrue(UTF_8.decode(letter.getValue()).toString().contains("\"old\""), letter::toString);
            }
            flink.cancel(job);
        }
    }

    @Test
    void noScoreIsLostWhenTheTaskManagerDiesAndEachIsTheSameAgain() throws Exception {
        // All of it lies in the past: many windows end in one step, and are published once.
        try (TestTopics topics = TestTopics.create(kafka.bootstrapServers(), "death.", Map.of(Topic.ACCESS_LOGS, 1));
                var scores = topics.tail(Topic.MOBILITY_SCORES, MobilityScore.class)) {
            AnalyzerReplay replay = new AnalyzerReplay(topics);
            JobID job = submit(topics, replay.settings());
            int before = 0;
            for (int from = 0; from < 48; from += STEP_HOURS) {
                for (int hour = from; hour < from + STEP_HOURS; hour++) {
                    replay.send(hour);
                }
                int published = before;
                Eventually.holds(
                        SECONDS.multipliedBy(3),
                        () -> replay.published(scores.read()) > published,
                        () -> "another score");
                before = replay.published(scores.read());
                if (from == 2 * STEP_HOURS) {
                    flink.replaceTaskManager();
                }
            }
            Eventually.holds(SECONDS.multipliedBy(3), () -> replay.upToDate(scores.read()), () -> "the last scores");
            replay.requireEqualToBruteForce(scores.read());
            assertEquals(JobStatus.RUNNING, flink.status(job));
            flink.cancel(job);
        }
    }

    @Test
    void aJobDropsWhatRecordsWouldHaveRemovedThatKafkaDeletedWhileItWasDown() throws Exception {
        try (TestTopics topics = TestTopics.create(kafka.bootstrapServers(), "gap.", Map.of(Topic.SHARD_MAP, 1));
                var reports = topics.tail(Topic.CUSTOMER_REPORTS, CustomerReport.class);
                Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrapServers()))) {
            ShardMapChange entry = ShardMapChange.newBuilder()
                    .setScope(MapScope.ITEM)
                    .setCustomerId("anna")
                    .setItemId("cart")
                    .setPartition("eu-west-1")
                    .setEpoch(7)
                    .setRevision(7)
                    .build();
            byte[] encoded = RecordCodec.of(ShardMapChange.class).encode(entry);
            topics.write(Topic.SHARD_MAP, "i:anna:cart", encoded);
            topics.write(Topic.ACCESS_LOGS, null, line("anna", "cart", System.currentTimeMillis(), "eu-west"));
            JobID job = submit(topics, Map.of());
            awaitHomes(topics, reports, List.of("eu-west-1"));
            String savepoint = flink.stop(job, folder.resolve("gap"));

            // The key is gone together with the record after it, as after the compaction of a tombstone.
            topics.write(Topic.SHARD_MAP, "i:anna:cart", encoded);
            deleteRecords(admin, "gap.shard-map");
            job = submit(savepoint, topics, Map.of());
            awaitHomes(topics, reports, List.of("us-east-1"));
            savepoint = flink.stop(job, folder.resolve("gap"));

            var _ = send(topics, QueryKind.ERASE);
            deleteRecords(admin, "gap.customer-queries");
            job = submit(savepoint, topics, Map.of());
            awaitHomes(topics, reports, List.of());
            flink.cancel(job);
        }
    }

    private static void deleteRecords(Admin admin, String topic) throws Exception {
        var policy = new AlterConfigOp(new ConfigEntry("cleanup.policy", "delete"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(policy)))
                .all()
                .get();
        var all = Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(-1));
        // The broker applies the new policy a moment after the controller has confirmed it.
        Eventually.holds(
                SECONDS,
                () -> admin.deleteRecords(all)
                        .all()
                        .toCompletionStage()
                        .handle((done, failure) -> failure == null)
                        .toCompletableFuture()
                        .join(),
                () -> "the deletion of the records of " + topic);
    }

    /** Asks about Anna until the report has items with these homes. */
    private static void awaitHomes(TestTopics topics, TestTopics.Tail<CustomerReport> reports, List<String> homes)
            throws Exception {
        Set<String> asked = new TreeSet<>();
        Eventually.holds(
                SECONDS.multipliedBy(6),
                () -> {
                    asked.add(send(topics, QueryKind.EXPLAIN));
                    return reports.read().stream()
                            .filter(report -> asked.contains(report.getQueryId()))
                            .anyMatch(report -> homes.equals(report.getDemands().stream()
                                    .map(demand -> demand.getScore().getHomePartition())
                                    .toList()));
                },
                () -> "the homes " + homes);
    }

    private static String send(TestTopics topics, QueryKind kind) throws Exception {
        CustomerQuery query =
                new CustomerQuery(UUID.randomUUID().toString(), kind, "anna", null, System.currentTimeMillis());
        topics.write(
                Topic.CUSTOMER_QUERIES,
                "anna",
                RecordCodec.of(CustomerQuery.class).encode(query));
        return query.getId();
    }

    /** The job counts the accesses of an old log's hour together, so an anomaly is compared by its hour and not by the access that raised it. */
    @Test
    void theJobAndTheCommandAnalyzeAgreeOnALogThatArimaForecasts() throws Exception {
        long end = System.currentTimeMillis() / HOUR * HOUR - 24 * HOUR;
        List<String> log = logOfAMove(end);
        try (TestTopics topics = TestTopics.create(kafka.bootstrapServers(), "file.", Map.of(Topic.ACCESS_LOGS, 1));
                var scores = topics.tail(Topic.MOBILITY_SCORES, MobilityScore.class);
                var anomalies = topics.tail(Topic.ACCESS_ANOMALIES, AccessAnomaly.class)) {
            log.forEach(line -> topics.send(Topic.ACCESS_LOGS, 0, line.getBytes(UTF_8)));
            topics.flush();
            JobID job = submit(
                    topics,
                    Map.of(
                            "analyzer.forecastModel",
                            "arima",
                            "analyzer.catchUpBound",
                            "30d",
                            "analyzer.lateness",
                            "0s"));
            AnalyzedLog command = AnalyzedLog.of(
                    Files.write(folder.resolve("move.jsonl"), log),
                    folder.resolve("move"),
                    "--config=" + folder.resolve("file.yaml"));
            List<String> found = command.rows("anomalies", "anna").stream()
                    .map(row -> row.get("kind").asText()
                            + row.get("region").asText()
                            + Instant.parse(row.get("time").asText()).toEpochMilli() / HOUR)
                    .sorted()
                    .toList();

            Predicate<MobilityScore> isLast =
                    score -> score.getCustomerId().equals("anna") && score.getWindowEnd() == end;
            Eventually.holds(
                    SECONDS.multipliedBy(3),
                    () -> scores.read().stream().anyMatch(isLast)
                            && anomalies.read().size() >= found.size(),
                    () -> "the last score, and " + found + " in " + anomalies.read());
            MobilityScore last =
                    scores.read().stream().filter(isLast).findFirst().orElseThrow();
            command.requireEqualTo(last);
            assertTrue(
                    last.getForecasts().stream()
                            .allMatch(forecast -> forecast.getModel().matches("ARIMA\\(\\d,\\d,\\d\\).*")),
                    last::toString);
            assertTrue(found.size() >= 2, found::toString);
            assertEquals(
                    found,
                    anomalies.read().stream()
                            .map(anomaly -> anomaly.getKind() + anomaly.getRegion() + anomaly.getTimestamp() / HOUR)
                            .sorted()
                            .toList());
            flink.cancel(job);
        }
    }

    /** Anna is at her home us-east for 80 hours, and as long in Europe. Her last access is from home again, which makes the last score news. */
    private static List<String> logOfAMove(long end) {
        SplittableRandom random = new SplittableRandom(1);
        List<byte[]> lines = new ArrayList<>();
        for (int hoursLeft = 161; hoursLeft > 1; hoursLeft--) {
            int accesses = 6 + random.nextInt(6);
            for (int minute = 1; minute <= accesses; minute++) {
                lines.add(line(
                        "anna",
                        "cart",
                        end - hoursLeft * HOUR + minute * 60_000L,
                        hoursLeft > 81 ? "us-east" : "eu-west"));
            }
        }
        lines.add(line("anna", "cart", end - 1, "us-east"));
        lines.add(line("clock", "tick", end, "us-east"));
        return lines.stream().map(line -> new String(line, UTF_8)).toList();
    }

    /** After so many a score is published in any case. */
    private static final int STEP_HOURS = 12;

    private static byte[] line(String customer, String item, long timestamp, String region) {
        return ("{\"customerId\":\"" + customer + "\",\"itemId\":\"" + item + "\",\"timestamp\":" + timestamp
                        + ",\"region\":\"" + region + "\"}")
                .getBytes(UTF_8);
    }

    private static JobID submit(TestTopics topics, Map<String, ?> settings) throws Exception {
        return submit(null, topics, settings);
    }

    private static JobID submit(@Nullable String savepoint, TestTopics topics, Map<String, ?> settings)
            throws Exception {
        ConfigurationDocument document = TestConfiguration.document(folder, kafka.bootstrapServers());
        document.set("kafka.topicPrefix", topics.prefix());
        document.set("analyzer.checkpointInterval", Duration.ofMillis(500));
        settings.forEach(document::set);
        Path file = folder.resolve(topics.prefix() + "yaml");
        document.write(file);
        return flink.submit(savepoint, AccessPatternAnalyzer.class, "--config", file.toString());
    }
}
