package io.foreshard.stack;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.cli.Foreshard;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.runtime.Resources;
import io.foreshard.servers.Await;
import io.foreshard.servers.SharedKafka;
import io.foreshard.servers.TemporaryFolder;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The path of {@code docs/guides/analyzer-alone.md}: Kafka and a standalone Flink cluster, to which the jar is uploaded by REST, and no other server. */
@Tag("release")
class AnalyzerAloneIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final TemporaryFolder folder = TemporaryFolder.create("analyzer-alone-it");
    private final Path file = folder.resolve("alone.yaml");
    private final String brokers = SharedKafka.get().bootstrapServers();
    private final String prefix = SharedKafka.newPrefix();

    private record Printed(String out, String err) {}

    @BeforeEach
    void initialize() throws IOException {
        ConfigurationDocument.empty(folder.path())
                .set("regions", List.of("eu-west", "us-east"))
                .set("kafka.bootstrapServers", brokers)
                .set("kafka.topicPrefix", prefix)
                .write(file);
        assertContains(succeed("init").out(), "an item's home is where it was first used");
    }

    @AfterEach
    void removeFolder() {
        folder.close();
    }

    @Test
    void scoresSaysWhatIsMissingAtEachStepAndThenPrintsAssumedHomes() throws Exception {
        assertContains(whyEmpty(), "No log has arrived yet");
        send("anna", "mars", Instant.now(), 1);
        assertContains(whyEmpty(), "the analyzer did not answer");

        try (StackPlan plan = new StackPlan(StackOptions.defaults(folder.resolve("run")), Map.of());
                Resources cluster = new Resources()) {
            RunFolder.prepare(plan.runFolder, /* keepData= */ false);
            StandaloneFlink.components(plan)
                    .forEach(process -> cluster.add(process).start());
            submit(URI.create("http://127.0.0.1:" + plan.flinkPort));
            assertContains(awaitReason("has rejected every record"), "mars");

            send("anna", "eu-west", Instant.now().minus(Duration.ofDays(1)), 200);
            assertContains(awaitReason("older than analyzer.catchUpBound (2h)"), "foreshard analyze LOG");

            assertRecentAccessesAreScored();
        }
        assertContains(succeed("scores", "--since", "2100-01-01").err(), "None matches --since 2100-01-01");
    }

    private void assertRecentAccessesAreScored() throws IOException {
        Instant arrival = Instant.now();
        send("anna", "us-east", arrival, 300);
        send("ben", "us-east", arrival, 1);

        JsonNode traveller = awaitFirst("mobility-scores", "anna");
        assertEquals("first-used-in-eu-west", traveller.path("homePartition").asText());
        JsonNode resident = awaitFirst("mobility-scores", "ben");
        assertEquals("us-east", resident.path("homeRegion").asText());
        assertEquals(0, resident.required("score").asDouble());
        assertEquals(
                1,
                succeed("scores")
                        .err()
                        .lines()
                        .filter(line -> line.startsWith("Homes are assumed"))
                        .count());

        JsonNode anomaly = awaitFirst("access-anomalies", "anna");
        Duration evidence = Duration.between(
                Instant.ofEpochMilli(anomaly.required("evidenceSince").asLong()), arrival);
        assertTrue(!evidence.isNegative() && evidence.toHours() <= 25, anomaly::toString);
    }

    @Test
    void theLatestRecordIsFoundBeforeTheMarkerOfItsTransaction() {
        try (KafkaProducer<byte[], byte[]> producer =
                producer(Map.of("bootstrap.servers", brokers, "transactional.id", prefix))) {
            producer.initTransactions();
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>(prefix + "access-logs", "{}".getBytes(UTF_8)));
            producer.commitTransaction();
        }
        assertEquals("{}", succeed("tail", "access-logs").out().strip());
        assertEquals("{}", succeed("tail", "access-logs", "--limit", "1").out().strip());
    }

    private void submit(URI flink) throws IOException, InterruptedException {
        HttpRequest.BodyPublisher form = HttpRequest.BodyPublishers.concat(
                HttpRequest.BodyPublishers.ofString(
                        "--end-of-jar\r\nContent-Disposition: form-data; name=\"jarfile\"; filename=\"jobs.jar\"\r\n\r\n"),
                HttpRequest.BodyPublishers.ofFile(Release.CURRENT.jobsJar()),
                HttpRequest.BodyPublishers.ofString("\r\n--end-of-jar--\r\n"));
        JsonNode uploaded = post(flink.resolve("/jars/upload"), "multipart/form-data; boundary=end-of-jar", form);
        Path jar = Path.of(uploaded.required("filename").asText()).getFileName();
        String run = JSON.writeValueAsString(Map.of(
                "entryClass",
                "io.foreshard.flink.AccessPatternAnalyzer",
                "programArgsList",
                List.of("--config", file.toString())));
        assertTrue(post(
                        flink.resolve("/jars/" + jar + "/run"),
                        "application/json",
                        HttpRequest.BodyPublishers.ofString(run))
                .has("jobid"));
    }

    private static JsonNode post(URI uri, String type, HttpRequest.BodyPublisher body)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(uri)
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(TIMEOUT)
                .header("Content-Type", type)
                .POST(body)
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertEquals(200, response.statusCode(), response::body);
        return JSON.readTree(response.body());
    }

    private void send(String customer, String region, Instant time, int count) throws IOException {
        byte[] access = JSON.writeValueAsBytes(
                Map.of("customerId", customer, "itemId", "cart", "region", region, "timestamp", time.toEpochMilli()));
        try (KafkaProducer<byte[], byte[]> producer = producer(Map.of("bootstrap.servers", brokers))) {
            for (int i = 0; i < count; i++) {
                var _ = producer.send(new ProducerRecord<>(prefix + "access-logs", customer.getBytes(UTF_8), access));
            }
        }
    }

    private static KafkaProducer<byte[], byte[]> producer(Map<String, Object> properties) {
        return new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private JsonNode awaitFirst(String topic, String customer) throws IOException {
        Supplier<Optional<String>> first = () -> succeed("tail", topic)
                .out()
                .lines()
                .filter(line -> line.contains('"' + customer + '"'))
                .findFirst();
        Await.atMost(TIMEOUT)
                .everyMillis(500)
                .until(customer + " in " + topic, () -> first.get().isPresent());
        return JSON.readTree(first.get().orElseThrow());
    }

    private String awaitReason(String part) {
        Await.atMost(TIMEOUT)
                .everyMillis(500)
                .until(
                        () -> "'" + part + "' in: " + whyEmpty(),
                        () -> whyEmpty().contains(part));
        return whyEmpty();
    }

    private String whyEmpty() {
        Printed scores = succeed("scores");
        assertEquals("", scores.out());
        return scores.err();
    }

    private Printed succeed(String... words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String[] arguments = Stream.concat(Stream.of(words), Stream.of("--config", file.toString()))
                .toArray(String[]::new);
        int code = Foreshard.commandLine()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments);
        assertEquals(0, code, () -> out + "\n" + err);
        return new Printed(out.toString(), err.toString());
    }

    private static void assertContains(String text, String part) {
        assertTrue(text.contains(part), text);
    }
}
