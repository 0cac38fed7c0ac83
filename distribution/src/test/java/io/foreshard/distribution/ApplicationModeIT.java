package io.foreshard.distribution;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.foreshard.configuration.ConfigurationLoader;
import io.foreshard.configuration.NeededSecrets;
import io.foreshard.runtime.Resources;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.TopicCreation;
import io.foreshard.servers.Await;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.Disk;
import io.foreshard.servers.KafkaOptions;
import io.foreshard.servers.KafkaServer;
import io.foreshard.servers.Programs;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.TopicTail;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The analyzer as an application with high availability and reactive scaling, on a cluster that forbids settings in code. */
@Tag("stack")
class ApplicationModeIT {

    private static final Await SOON = Await.atMost(Duration.ofMinutes(3)).everyMillis(500);
    private static final String SECRET = "MARKER-OF-A-SECRET";
    private static final String USER = "operator";

    /** The savepoint names its topics. */
    private static final String PREFIX = "rel3.";

    @AutoClose
    private final Resources resources = new Resources();

    private final Path folder =
            resources.add(TemporaryFolder.create("application-mode")).path();
    private final Path password = folder.resolve("password");
    private final Path storage = folder.resolve("storage");

    @Test
    void aJobOutlivesItsJobManagerWhileKafkaIsDownAndStoresNoSecret() throws IOException {
        KafkaServer kafka = startKafka();
        List<String> arguments = Tool.command(
                "--job-classname",
                "io.foreshard.flink.AccessPatternAnalyzer",
                "--fromSavepoint",
                releasedSavepoint(),
                "--config",
                configuration(kafka));
        FlinkApplication flink = resources.add(new FlinkApplication(folder.resolve("flink"), settings(), Map.of()));
        ChildProcess first = flink.startJobManager(arguments);
        flink.startTaskManager();
        JsonNode before = awaitCheckpoints(flink);
        assertTrue(before.at("/latest/restored/is_savepoint").asBoolean(), before::toString);
        assertScaled(flink);

        first.kill();
        kafka.putUser(USER, SECRET + "-replaced");
        kafka.kill();
        Files.delete(password);
        ChildProcess second = flink.startJobManager(arguments);
        awaitLog(second, "kafka.passwordFile");
        Files.writeString(password, SECRET + "-replaced");
        awaitLog(second, "keeps trying: (no answer from Kafka|Timed out)");
        kafka.restart();

        JsonNode after = awaitCheckpoints(flink);
        assertTrue(
                after.at("/latest/restored/id").asLong()
                        >= before.at("/latest/completed/id").asLong(),
                after::toString);
        assertScaled(flink);
        assertReadsAccesses(flink, kafka);
        second.kill();
        assertNotEquals("", filesWith("${foreshard:sasl.jaas.config}"), "the search has to see the job graph");
        assertEquals("", filesWith(SECRET));
    }

    private KafkaServer startKafka() throws IOException {
        KafkaServer kafka = resources.add(KafkaServer.start(
                folder.resolve("kafka"),
                KafkaOptions.single()
                        .withLogin()
                        .withReauthentication()
                        .with("super.users", "User:ANONYMOUS;User:" + USER)));
        kafka.putUser(USER, SECRET);
        Files.writeString(password, SECRET);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrapServers()))) {
            TopicCreation.create(
                    admin,
                    Stream.of(Topic.values())
                            .map(topic ->
                                    new NewTopic(PREFIX + topic.topicName(), topic.defaultPartitions(), (short) 1))
                            .toList());
        }
        return kafka;
    }

    private Path configuration(KafkaServer kafka) throws IOException {
        Map<String, String> login = kafka.loginProperties(USER, SECRET);
        return Files.writeString(folder.resolve("foreshard.yaml"), """
    regions: [us-east, eu-west]
    roundTrips: {us-east: {eu-west: 76ms}}
    partitions:
      us-east-1: {region: us-east, kind: postgres, host: unused.invalid, port: 1, passwordFile: not-for-the-jobs, tls: {enabled: true}}
      eu-west-1: {region: eu-west, kind: postgres, host: unused.invalid, port: 1, passwordFile: not-for-the-jobs, tls: {enabled: true}}
    etcd: {endpoints: ["unused.invalid:1"], tls: {enabled: true}}
    kafka:
      bootstrapServers: ["%s"]
      securityProtocol: sasl-ssl
      truststoreFile: %s
      truststorePassword: %s
      topicPrefix: %s
      username: %s
      passwordFile: password
      schemaRegistry: http://user:%s@unused.invalid
      properties: {ssl.key.password: %s}
    """.formatted(
                        login.get("bootstrap.servers"),
                        login.get("ssl.truststore.location"),
                        login.get("ssl.truststore.password"),
                        PREFIX,
                        USER,
                        SECRET,
                        SECRET));
    }

    private Map<String, String> settings() throws IOException {
        Map<String, String> settings =
                new HashMap<>(FlinkApplication.startZooKeeper(folder.resolve("zookeeper"), resources));
        settings.put("high-availability.storageDir", storage.toUri().toString());
        settings.put(
                "execution.checkpointing.dir",
                storage.resolve("checkpoints").toUri().toString());
        settings.put("execution.checkpointing.interval", "2 s");
        settings.put("execution.program-config.enabled", "false");
        settings.put("scheduler-mode", "reactive");
        settings.put("taskmanager.numberOfTaskSlots", "2");
        settings.put("metrics.fetcher.update-interval", "1 s");
        return settings;
    }

    private Path releasedSavepoint() throws IOException {
        Path savepoint = Files.createDirectory(folder.resolve("savepoint"));
        try (FileSystem zip = FileSystems.newFileSystem(
                Tool.PROJECT.resolve("flink-jobs/src/test/resources/released/0.3/savepoints.zip"))) {
            for (Path file : Disk.list(
                    Disk.list(zip.getPath("AccessPatternAnalyzer"), "*").get(0), "*")) {
                Files.copy(file, savepoint.resolve(file.getFileName().toString()));
            }
        }
        return savepoint;
    }

    private static JsonNode awaitCheckpoints(FlinkApplication flink) {
        AtomicReference<JsonNode> seen = new AtomicReference<>();
        SOON.until(
                "two checkpoints",
                () -> seen.updateAndGet(earlier -> flink.job("/checkpoints"))
                                .at("/counts/completed")
                                .asInt()
                        >= 2);
        return requireNonNull(seen.get());
    }

    private static void awaitLog(ChildProcess process, String regex) {
        SOON.until(
                regex,
                () -> Pattern.compile(regex)
                        .matcher(Files.readString(process.log()))
                        .find());
    }

    private static void assertScaled(FlinkApplication flink) {
        Map.of("item analysis", 2, "region watch", 1, "log watch", 1)
                .forEach((name, instances) -> SOON.until(
                        () -> instances + " of " + vertex(flink, name),
                        () -> vertex(flink, name).path("parallelism").asInt() == instances));
    }

    /** Only a task manager that has read the new password can fetch the access and publish its run. */
    @SuppressWarnings("try") // the tail only has to run
    private void assertReadsAccesses(FlinkApplication flink, KafkaServer kafka) {
        Set<String> customers = ConcurrentHashMap.newKeySet();
        var configuration = ConfigurationLoader.loadFor(NeededSecrets.JOB, folder.resolve("foreshard.yaml"));
        try (var tail = new TopicTail<>(
                        configuration, Topic.ACCESS_RUNS, AccessRun.class, run -> customers.add(run.getCustomerId()));
                var producer = new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", kafka.bootstrapServers()),
                        new StringSerializer(),
                        new StringSerializer())) {
            SOON.until(() -> "a run of alice: " + flink.job("/exceptions"), () -> {
                String access = "{\"customerId\":\"alice\",\"itemId\":\"cart\",\"region\":\"eu-west\",\"timestamp\":"
                        + System.currentTimeMillis() + "}";
                producer.send(new ProducerRecord<>(PREFIX + "access-logs", "alice", access))
                        .get();
                return customers.contains("alice");
            });
        }
    }

    private static JsonNode vertex(FlinkApplication flink, String name) {
        return flink.job("")
                .path("vertices")
                .valueStream()
                .filter(vertex -> vertex.path("name").asText().startsWith(name))
                .findAny()
                .orElse(MissingNode.getInstance());
    }

    private String filesWith(String text) {
        return Programs.run(Tool.command(
                        "grep", "-rlsF", text, storage, folder.resolve("flink"), folder.resolve("zookeeper")))
                .output();
    }
}
