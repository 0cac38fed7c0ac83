package io.foreshard.flink;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.DeadLetter;
import io.foreshard.schemas.QueryKind;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.KafkaServer;
import io.foreshard.servers.NginxServer;
import io.foreshard.servers.SharedKafka;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.flink.api.common.JobID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real nginx writes its combined log, the lines go into Kafka as they are, and the analyzer publishes their runs. */
@Tag("release")
class NginxLogIT {

    private static final Duration SOON = Duration.ofMinutes(2);
    private static final String IN_AMERICA = "192.0.2.7";
    private static final String IN_EUROPE = "198.51.100.8";

    @TempDir
    private Path folder = Path.of("");

    @Test
    @SuppressWarnings("try") // closing the cluster may be interrupted
    void unchangedLinesBecomeRunsBesideTheRecordsOfSidecars() throws Exception {
        KafkaServer kafka = SharedKafka.get();
        try (NginxServer nginx = NginxServer.start(folder.resolve("nginx"));
                JobCluster flink = JobCluster.start(folder.resolve("checkpoints"));
                TestTopics topics = TestTopics.create(kafka.bootstrapServers(), "nginx.");
                var runs = topics.tail(Topic.ACCESS_RUNS, AccessRun.class);
                var letters = topics.tail(Topic.DEAD_LETTERS, DeadLetter.class);
                var reports = topics.tail(Topic.CUSTOMER_REPORTS, CustomerReport.class)) {
            String mumbai = topics.createFurther("mumbai");
            long beforeSubmission = System.currentTimeMillis();
            JobID job = flink.submit(AccessPatternAnalyzer.class, "--config", configuration(kafka, topics, mumbai));

            nginx.get("/tenants/acme/cart", IN_AMERICA);
            nginx.get("/tenants/acme/orders?page=2", IN_AMERICA);
            nginx.get("/favicon.ico", IN_EUROPE);
            nginx.get("/tenants/acme/cart", IN_EUROPE);
            nginx.get("/tenants/acme/cart", IN_EUROPE);
            nginx.get("/tenants/acme/cart", IN_EUROPE);
            nginx.get("/tenants/org:bolt/cart", "2001:db8::9");
            nginx.get("/tenants/delta/cart", "203.0.113.9");
            Eventually.holds(SOON, () -> nginx.accessLines().size() == 8, () -> "8 lines: " + nginx.accessLines());
            List<String> lines = nginx.accessLines();
            String accessLogs = topics.prefix() + Topic.ACCESS_LOGS.topicName();
            lines.subList(0, 7).forEach(line -> topics.sendLine(accessLogs, line));
            topics.sendLine(mumbai, lines.get(7));
            sendOwnRecords(topics, accessLogs);
            topics.flush();

            Map<String, Long> expected = Map.of(
                    "acme:* us-east", 2L,
                    "acme:* eu-west", 3L,
                    "org%3Abolt:* eu-west", 1L,
                    "delta:* ap-south", 1L,
                    "anna:cart us-east", 1L,
                    "bert:cart eu-west", 1L);
            Eventually.holds(SOON, () -> lengths(runs.read()).equals(expected), () -> "runs: " + lengths(runs.read()));
            Eventually.holds(SOON, () -> !letters.read().isEmpty(), () -> "a dead letter");
            DeadLetter letter = letters.read().get(0);
            assertEquals(
                    Set.of(letter.getOffset()),
                    letters.read().stream().map(DeadLetter::getOffset).collect(Collectors.toSet()));
            assertEquals(lines.get(2), UTF_8.decode(letter.getValue()).toString());
            assertTrue(letter.getDetail().contains("the fields are remote_addr, remote_user"), letter.getDetail());

            topics.sendLine(mumbai, "no line of a log");
            topics.sendLine(accessLogs, "no line of a log");
            topics.sendLine(
                    accessLogs,
                    "{\"customerId\":\"bert\",\"itemId\":\"cart\",\"timestamp\":4102444800000,\"region\":\"us-east\"}");
            List<String> counted = List.of(
                    "eu-west 5 {MISSING_FIELD=1}",
                    "us-east 3 {ABSURD_TIMESTAMP=1}",
                    "ap-south 1 {UNKNOWN_ENCODING=1}",
                    "null 0 {UNKNOWN_ENCODING=1}");
            Eventually.holds(
                    SOON,
                    () -> {
                        ask(topics);
                        return counts(reports.read()).equals(counted);
                    },
                    () -> "counts by region: " + counts(reports.read()));
            CustomerReport report = reports.read().get(0);
            assertEquals("2", report.getOptions().get("analyzer.parallelism"));
            assertTrue(
                    beforeSubmission <= report.getSubmittedAt() && report.getSubmittedAt() <= report.getTimestamp(),
                    report::toString);
            flink.cancel(job);
        }
    }

    private String configuration(KafkaServer kafka, TestTopics topics, String mumbai) throws Exception {
        ConfigurationDocument document = TestConfiguration.document(folder, kafka.bootstrapServers())
                .set("kafka.topicPrefix", topics.prefix())
                .set("analyzer.parallelism", 2)
                .set("accessLogs.customer", "path ~ ^/tenants/([^/]+)")
                .set("accessLogs.region", "remote_addr")
                .set("accessLogs.aliases.us-east", List.of("192.0.2.0/24"))
                .set("accessLogs.aliases.eu-west", List.of("198.51.100.0/24", "2001:db8::/32"))
                .set("accessLogs.topics.ap-south", List.of(mumbai));
        Path file = folder.resolve("foreshard.yaml");
        document.write(file);
        return file.toString();
    }

    private static void sendOwnRecords(TestTopics topics, String accessLogs) {
        long now = System.currentTimeMillis();
        AccessEvent avro = AccessEvent.newBuilder()
                .setCustomerId("anna")
                .setItemId("cart")
                .setRegion("us-east")
                .setTimestamp(now)
                .build();
        topics.send(Topic.ACCESS_LOGS, 0, RecordCodec.of(AccessEvent.class).encode(avro));
        topics.sendLine(
                accessLogs,
                "{\"customerId\":\"bert\",\"itemId\":\"cart\",\"timestamp\":" + now + ",\"region\":\"eu-west\"}");
    }

    private static void ask(TestTopics topics) {
        CustomerQuery query = new CustomerQuery("q", QueryKind.EXPLAIN, "anyone", null, System.currentTimeMillis());
        topics.send(
                Topic.CUSTOMER_QUERIES, 0, RecordCodec.of(CustomerQuery.class).encode(query));
    }

    /** What the latest report has counted for each region. */
    private static List<String> counts(List<CustomerReport> reports) {
        return reports.stream()
                .skip(Math.max(0, reports.size() - 1))
                .flatMap(report -> report.getLogs().getRegions().stream())
                .map(log -> log.getRegion() + " " + log.getAccepted() + " " + log.getRejected())
                .toList();
    }

    /** The length of each item's longest run from each region. */
    private static Map<String, Long> lengths(List<AccessRun> runs) {
        Map<String, Long> lengths = new TreeMap<>();
        for (AccessRun run : runs) {
            String item = run.getCustomerId() + ":" + run.getItemId() + " ";
            lengths.merge(item + run.getRegion(), run.getLength(), Math::max);
        }
        return lengths;
    }
}
