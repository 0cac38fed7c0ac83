package io.foreshard.sidecar.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.TimeScale;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Ticker;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.ProducerSettings;
import io.foreshard.schemas.topics.ReliableProducer;
import io.foreshard.schemas.topics.TopicCreation;
import io.foreshard.servers.Await;
import io.foreshard.servers.Programs;
import io.foreshard.servers.SharedKafka;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the sidecar's accesses take on the disk of a real broker. */
class AccessLogProducerIT {

    private static final int ACCESSES = 20_000;
    private static final int CUSTOMERS = 20_000;
    private static final long START_MILLIS = 1_790_000_000_000L;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Map<String, Object> client =
            Map.of("bootstrap.servers", SharedKafka.get().bootstrapServers());

    /** The plain log has full batches here, which is the least that a log without compression takes. */
    @Test
    void aBusyLogTakesAtMostHalfOfTheBytesThatItTakesWhenTheUserTurnsCompressionOff() throws Exception {
        try (Admin admin = Admin.create(client)) {
            long plain = bytesOf(writeLog(admin, Map.of("compression.type", "none")), admin);
            long shipped = bytesOf(writeLog(admin, Map.of()), admin);

            assertTrue(shipped > 0 && 2 * shipped <= plain, shipped + " bytes against " + plain);
        }
    }

    @Test
    @Tag("release")
    void kcatReadsEveryRecord(@TempDir Path folder) throws Exception {
        try (Admin admin = Admin.create(client)) {
            String topic = writeLog(admin, Map.of());
            Path keys = folder.resolve("keys");
            String kcat = Programs.require("kcat", "kcat").toString();
            Process reader = new ProcessBuilder(
                            kcat, "-Ceq", "-b", SharedKafka.get().bootstrapServers(), "-t", topic, "-f", "%k\\n")
                    .redirectErrorStream(true)
                    .redirectOutput(keys.toFile())
                    .start();
            try {
                assertTrue(reader.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "kcat reaches the end");
            } finally {
                reader.destroy();
            }

            assertEquals(
                    accesses().stream()
                            .map(access -> access.key().item().customerId())
                            .sorted()
                            .toList(),
                    Files.readAllLines(keys).stream().sorted().toList());
        }
    }

    /** Sends the accesses to a new topic, and returns its name. */
    private String writeLog(Admin admin, Map<String, String> usersSettings) throws Exception {
        String topic = SharedKafka.newPrefix() + Topic.ACCESS_LOGS.topicName();
        String schemas = topic + "-schemas";
        TopicCreation.create(
                admin,
                List.of(
                        new NewTopic(topic, Topic.ACCESS_LOGS.defaultPartitions(), (short) 1),
                        new NewTopic(schemas, 1, (short) 1)));
        Map<String, Object> settings = new HashMap<>(client);
        settings.put("linger.ms", 500); // A slow machine must not get smaller batches than a fast one.
        settings.putAll(usersSettings);
        try (Resources resources = new Resources()) {
            var producer =
                    resources.add(new ReliableProducer(ProducerSettings.reliable(settings), schemas, List.of(topic)));
            var supervisor = new Supervisor(resources, Ticker.SYSTEM, List.of());
            send(resources.add(new AccessLogProducer(
                    producer, topic, new Region("eu-west"), TimeScale.REAL, ACCESSES, supervisor)));
        }
        return topic;
    }

    private static void send(AccessLogProducer log) throws Exception {
        long millis = START_MILLIS;
        for (AccessLogProducer.Access access : accesses()) {
            log.add(access, millis++);
        }
        Await.atMost(TIMEOUT).until("Kafka has all accesses", () -> log.sent() == ACCESSES);
    }

    /** Customers are skewed, and items, sizes and latencies are random. */
    private static List<AccessLogProducer.Access> accesses() {
        SplittableRandom random = new SplittableRandom(1);
        return Stream.generate(() -> access(random)).limit(ACCESSES).toList();
    }

    private static AccessLogProducer.Access access(SplittableRandom random) {
        ItemId item =
                new ItemId("customer-" + (int) Math.pow(CUSTOMERS, random.nextDouble()), "item-" + random.nextInt(50));
        boolean write = random.nextInt(100) < 15;
        Tier tier = write || random.nextBoolean() ? Tier.LOCAL_HOME : Tier.LOCAL_CACHE;
        return new AccessLogProducer.Access(
                Key.of(item), write, tier, random.nextInt(2000), random.nextInt(5000), ItemCopy.NEVER);
    }

    private static long bytesOf(String topic, Admin admin) throws Exception {
        List<Integer> brokers =
                admin.describeCluster().nodes().get().stream().map(Node::id).toList();
        return admin.describeLogDirs(brokers).allDescriptions().get().values().stream()
                .flatMap(folders -> folders.values().stream())
                .flatMap(folder -> folder.replicaInfos().entrySet().stream())
                .filter(replica -> replica.getKey().topic().equals(topic))
                .mapToLong(replica -> replica.getValue().size())
                .sum();
    }
}
