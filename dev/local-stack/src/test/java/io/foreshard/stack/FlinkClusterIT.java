package io.foreshard.stack;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.cli.Foreshard;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.core.Region;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.ScoreTrigger;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.ProducerSettings;
import io.foreshard.servers.Await;
import io.foreshard.servers.KafkaSecurity;
import io.foreshard.servers.KafkaServer;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.servers.TlsIdentity;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;

/**
 * The shaded jar on a standalone cluster, submitted by Flink's own command line, and a crash of its TaskManager. All clients of Kafka log in, over TLS,
 * and have no other rights than the documentation gives them.
 */
class FlinkClusterIT {

    private static final Region NEAR = new Region("us-east");
    private static final Region FAR = new Region("eu-west");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int ITEMS_BEFORE = 300;
    private static final int ITEMS_WITHOUT = 300;
    private static final int ITEMS_AFTER = 100;

    private final Map<String, MobilityScore> scoresById = new HashMap<>();
    private final Map<String, Set<String>> firstScoresByItem = new HashMap<>();

    @Test
    void aKilledTaskManagerComesBackAndEveryItemIsScoredOnce() throws Exception {
        List<Region> regions = List.of(NEAR, FAR);
        try (TemporaryFolder folder = TemporaryFolder.create("flink-cluster-it")) {
            StackOptions options = StackOptions.defaults(folder.resolve("run")).with(stack -> {
                stack.regions = regions;
                stack.roundTrips = RegionDistances.between(regions, Map.of());
                stack.store = StoreKind.REDIS;
                stack.flink = FlinkMode.CLUSTER;
                stack.kafkaLogin = true;
                stack.executors = 1;
                stack.settings.putAll(Map.of("analyzer.checkpointInterval", "1s", "planner.checkpointInterval", "1s"));
            });
            try (LocalStack stack = LocalStack.start(options, Progress.SILENT)) {
                crash(stack);
                useCertificate(stack);
                assertEveryRightIsThere(stack);
            }
        }
    }

    private void crash(LocalStack stack) throws Exception {
        FlinkRest flink =
                new FlinkRest(record(stack, StandaloneFlink.JOB_MANAGER).port());
        assertEquals(
                Set.of("AccessPatternAnalyzer", "MigrationPlanner"),
                new TreeSet<>(flink.jobs().stream().map(FlinkRest.Job::name).toList()));
        try (KafkaProducer<byte[], byte[]> producer = producer(stack);
                KafkaConsumer<byte[], byte[]> consumer = consumer(stack)) {
            access(producer, 0, ITEMS_BEFORE);
            awaitScores(consumer, ITEMS_BEFORE);
            // As anyone on this machine can do it, behind the back of the stack.
            ProcessIdentity killed = record(stack, StandaloneFlink.TASK_MANAGER).process();
            assertTrue(killed.find().orElseThrow().destroyForcibly());
            access(producer, ITEMS_BEFORE, ITEMS_WITHOUT);
            awaitScores(consumer, ITEMS_BEFORE + ITEMS_WITHOUT);
            assertNotEquals(killed, record(stack, StandaloneFlink.TASK_MANAGER).process());
            assertTrue(record(stack, StandaloneFlink.TASK_MANAGER).process().isAlive());
            access(producer, ITEMS_BEFORE + ITEMS_WITHOUT, ITEMS_AFTER);
            awaitScores(consumer, ITEMS_BEFORE + ITEMS_WITHOUT + ITEMS_AFTER);
        }
        firstScoresByItem.forEach((item, ids) -> assertEquals(1, ids.size(), item + " has the first scores " + ids));
        awaitJobs(flink);
    }

    /** Commands with a key in place of a password, and one without the rights that it needs. */
    private static void useCertificate(LocalStack stack) throws IOException {
        KafkaServer kafka = (KafkaServer) stack.component(Components.KAFKA).server();
        Path file = stack.runFolder().resolve("certificate.yaml");
        ConfigurationDocument.read(stack.configurationFile())
                .set("kafka.securityProtocol", "ssl")
                .set("kafka.bootstrapServersFrom." + NEAR, List.of(kafka.certificateBootstrapServers()))
                .set("kafka.properties.ssl.keystore.location", KafkaSecurity.clientKeystore(kafka.folder()))
                .set("kafka.properties.ssl.keystore.password", TlsIdentity.PASSWORD)
                .write(file);
        assertTrue(run(file, "check").contains("ok      kafka: "));
        assertTrue(run(file, "tail", "mobility-scores", "--limit", "1").contains("\"customerId\""));
        Path services = stack.runFolder().resolve("services.yaml");
        ConfigurationDocument.read(stack.configurationFile())
                .set("kafka.username", Components.KAFKA_SERVICES)
                .write(services);
        String refused = run(services, "check");
        assertTrue(refused.contains("this user of Kafka needs the right DescribeConfigs"), refused);
    }

    private static String run(Path configuration, String... words) {
        StringWriter out = new StringWriter();
        String[] arguments = Arrays.copyOf(words, words.length + 2);
        arguments[words.length] = "--config";
        arguments[words.length + 1] = configuration.toString();
        Foreshard.run(new PrintWriter(out), arguments);
        return out.toString();
    }

    private static void assertEveryRightIsThere(LocalStack stack) throws IOException {
        try (Stream<Path> logs = Files.list(stack.runFolder().resolve("logs"))) {
            for (Path log : logs.toList()) {
                List<String> refusals = Files.readAllLines(log).stream()
                        .filter(line -> line.contains("uthorization") || line.contains("ot authorized"))
                        .toList();
                assertEquals(List.of(), refusals, log::toString);
            }
        }
    }

    private static void access(KafkaProducer<byte[], byte[]> producer, int first, int count) {
        for (int i = first; i < first + count; i++) {
            String customer = "customer-" + i;
            String event = "{\"customerId\":\"" + customer + "\",\"itemId\":\"cart\",\"timestamp\":"
                    + System.currentTimeMillis() + ",\"region\":\"" + (i % 2 == 0 ? NEAR : FAR) + "\"}";
            var _ = producer.send(new ProducerRecord<>(
                    KafkaRights.PREFIX + Topic.ACCESS_LOGS.topicName(),
                    customer.getBytes(UTF_8),
                    event.getBytes(UTF_8)));
        }
        producer.flush();
    }

    private void awaitScores(KafkaConsumer<byte[], byte[]> consumer, int items) {
        RecordCodec<MobilityScore> codec = RecordCodec.of(MobilityScore.class);
        Await.atMost(TIMEOUT).until(() -> "the scores of " + items + " items, not " + firstScoresByItem.size(), () -> {
            consumer.poll(Duration.ofMillis(200))
                    .forEach(message -> codec.tryDecode(message.value()).ifDecodedOrElse(this::take, rejected -> {
                        throw new AssertionError(rejected);
                    }));
            return firstScoresByItem.size() >= items;
        });
    }

    /** A repeat after a crash says the same of the same item. */
    private void take(MobilityScore score) {
        MobilityScore earlier = scoresById.putIfAbsent(score.getId(), score);
        if (earlier != null) {
            assertEquals(earlier.getCustomerId(), score.getCustomerId());
            assertEquals(earlier.getTrigger(), score.getTrigger());
            assertEquals(earlier.getWindowEnd(), score.getWindowEnd());
        }
        if (score.getTrigger() == ScoreTrigger.NEW) {
            firstScoresByItem
                    .computeIfAbsent(score.getCustomerId(), any -> new HashSet<>())
                    .add(score.getId());
        }
    }

    private static void awaitJobs(FlinkRest flink) throws IOException, InterruptedException {
        Await.atMost(TIMEOUT).everyMillis(100).until("the jobs run again", () -> flink.run(FlinkJobs.JOBS.size()));
    }

    private static ComponentRecord record(LocalStack stack, String name) {
        return stack.state().components().stream()
                .filter(component -> component.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static KafkaProducer<byte[], byte[]> producer(LocalStack stack) {
        return new KafkaProducer<>(
                ProducerSettings.reliable(client(stack)), new ByteArraySerializer(), new ByteArraySerializer());
    }

    private static KafkaConsumer<byte[], byte[]> consumer(LocalStack stack) {
        KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(client(stack), new ByteArrayDeserializer(), new ByteArrayDeserializer());
        List<TopicPartition> partitions =
                consumer.partitionsFor(KafkaRights.PREFIX + Topic.MOBILITY_SCORES.topicName()).stream()
                        .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
                        .toList();
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
        return consumer;
    }

    private static Map<String, Object> client(LocalStack stack) {
        return Map.copyOf(stack.configuration().kafka().clientProperties(NEAR));
    }
}
