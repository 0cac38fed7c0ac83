package io.foreshard.stack.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import io.foreshard.configuration.ConfigurationLoader;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.shardmap.EpochFloor;
import io.foreshard.core.Region;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.TopicCreation;
import io.foreshard.servers.Await;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.HealthChecks;
import io.foreshard.servers.JavaProgram;
import io.foreshard.servers.KafkaServer;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.Programs;
import io.foreshard.stack.PrometheusText;
import io.foreshard.stack.Release;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.util.SafeEncoder;

/** An etcd with the keys of a release, sidecars and an executor, all used as an operator would. For one thread. */
final class ReleasedDeployment implements AutoCloseable {

    /** The ports for Redis clients and for HTTP. */
    private enum Port {
        REDIS,
        SIDECAR,
        DISTANT_REDIS,
        DISTANT_SIDECAR,
        EXECUTOR,
        CONSOLE
    }

    /** The longest wait is for 300 moves and the deletion of their old copies. */
    private static final Duration SOON = Duration.ofMinutes(4);

    /** Every epoch of the release's etcd was lower. */
    private static final long RELEASED_EPOCHS = 1_000_000;

    private static final String SIDECAR = "io.foreshard.sidecar.CacheSidecar";

    private final Path folder;
    private final Path configuration;
    private final EtcdServer etcd;
    private final KafkaServer kafka;
    private final String prefix;
    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<Port, PortLease> ports = new EnumMap<>(Port.class);
    private final List<ChildProcess> services = new ArrayList<>();

    private ReleasedDeployment(Path folder, KafkaServer kafka, String prefix) {
        this.folder = folder;
        this.configuration = folder.resolve("foreshard.yaml");
        this.etcd = EtcdServer.start(folder.resolve("etcd"));
        this.kafka = kafka;
        this.prefix = prefix;
        Iterator<PortLease> leases = PortLease.take(Port.values().length).iterator();
        for (Port port : Port.values()) {
            ports.put(port, leases.next());
        }
    }

    /**
     * Starts an empty etcd.
     *
     * @param prefix of all keys in etcd
     * @param settings regions and partitions, as lines of foreshard.yaml
     */
    static ReleasedDeployment start(Path folder, KafkaServer kafka, String prefix, String settings) throws IOException {
        Files.createDirectories(folder);
        ReleasedDeployment deployment = new ReleasedDeployment(folder, kafka, prefix);
        Files.writeString(
                deployment.configuration,
                settings
                        + """
                kafka:
                  bootstrapServers: ["%s"]
                  topicPrefix: %s.
                  topics: {migration-requests: {partitions: 2}, access-logs: {partitions: 1}, item-changes: {partitions: 1}}
                etcd: {endpoints: ["127.0.0.1:%d"], prefix: %s}
                sidecars: {us-east: {port: %d, metricsPort: %d}, eu-west: {port: %d, metricsPort: %d}}
                executor: {port: %d, cooldown: 1s}
                console: {port: %d}
                """.formatted(
                                        kafka.bootstrapServers(),
                                        folder.getFileName(),
                                        deployment.etcd.port(),
                                        prefix,
                                        deployment.port(Port.REDIS),
                                        deployment.port(Port.SIDECAR),
                                        deployment.port(Port.DISTANT_REDIS),
                                        deployment.port(Port.DISTANT_SIDECAR),
                                        deployment.port(Port.EXECUTOR),
                                        deployment.port(Port.CONSOLE)));
        return deployment;
    }

    /**
     * Puts keys into etcd, all but those that belonged to processes of that time. What a restored snapshot would keep is
     * made up for: deadlines lie ahead, the default rule has the epoch that it had, which is the revision that wrote it, and
     * so has a registered attempt a higher one than the stores have seen. A parked record counts only if it has the same revision as its entry in the
     * queue of old copies, so these keys are written in one transaction.
     *
     * @param pairs a key, its value in the next line, and so on
     * @param ruleEpoch at least 2, the first revision of an empty etcd
     */
    void loadKeys(String pairs, int ruleEpoch) throws Exception {
        Map<String, String> keys = new LinkedHashMap<>();
        for (Iterator<String> lines = pairs.lines().iterator(); lines.hasNext(); ) {
            keys.put(lines.next(), lines.next());
        }
        keys.keySet().removeIf(key -> key.matches("/[^/]+/(exec|election|lock|publisher)/.*"));
        for (int revision = 2; revision < ruleEpoch; revision++) {
            put(Map.of("/unused", ""));
        }
        String rule = prefix + "/map/rule";
        put(Map.of(rule, requireNonNull(keys.remove(rule))));
        String deadline = "\"deadline\":"
                + (System.currentTimeMillis() + Duration.ofHours(1).toMillis());
        Map<String, String> parked = new LinkedHashMap<>(keys);
        parked.keySet().removeIf(key -> !key.matches("/[^/]+/(parked|old-copy)/.*"));
        keys.keySet().removeAll(parked.keySet());
        put(parked);
        for (Map.Entry<String, String> entry : keys.entrySet()) {
            String value = entry.getValue().replaceAll("\"deadline\":[0-9]+", deadline);
            put(Map.of(entry.getKey(), value.replace("\"base\":0", "\"base\":" + RELEASED_EPOCHS)));
        }
        var options = ConfiguredEtcd.options(configuration().etcd(), new Region("us-east"));
        try (EtcdClient client = EtcdClient.connect(options)) {
            var _ = new EpochFloor(client).raise(RELEASED_EPOCHS);
        }
    }

    /** Creates the topics of a release with their saved records, which are one file per topic. {@code init} reads the policies from there. */
    void loadTopics(Path saved) throws Exception {
        List<Topic> topics = Stream.of(Topic.values())
                .filter(topic -> Files.exists(saved.resolve(topic.topicName() + ".jsonl")))
                .toList();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrapServers()))) {
            TopicCreation.create(admin, topics.stream().map(this::newTopic).toList());
        }
        ObjectMapper json = new ObjectMapper();
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try (var producer = producer()) {
            for (Topic topic : topics) {
                List<String> lines = Files.readAllLines(saved.resolve(topic.topicName() + ".jsonl"));
                // The option --limit takes the latest records, and those of one millisecond have no order.
                long timestamp = System.currentTimeMillis() - lines.size();
                for (String line : lines) {
                    sent.add(producer.send(recordOf(topic, timestamp++, json.readTree(line))));
                }
            }
        }
        assertFalse(sent.isEmpty(), () -> "no records in " + saved);
        for (Future<RecordMetadata> each : sent) {
            each.get();
        }
    }

    private NewTopic newTopic(Topic topic) {
        var settings = configuration().kafka().settings(topic);
        return new NewTopic(nameOf(topic), settings.partitions(), settings.replicationFactor())
                .configs(Map.of("cleanup.policy", topic.compacted() ? "compact" : "delete"));
    }

    /** Headers that are saved as text are left out, because only the analyzer reads them. */
    private ProducerRecord<byte[], byte[]> recordOf(Topic topic, long timestamp, JsonNode saved) throws IOException {
        var record = new ProducerRecord<>(
                nameOf(topic),
                /* partition= */ null,
                timestamp,
                saved.path("key").binaryValue(),
                saved.path("value").binaryValue());
        for (Map.Entry<String, JsonNode> header : saved.path("headersBase64").properties()) {
            record.headers().add(header.getKey(), header.getValue().binaryValue());
        }
        return record;
    }

    /** A partition that has just been created may refuse the first batch and accept the second, after which it refuses the first for good. */
    private KafkaProducer<byte[], byte[]> producer() {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", kafka.bootstrapServers(), "max.in.flight.requests.per.connection", 1);
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private String nameOf(Topic topic) {
        return folder.getFileName() + "." + topic.topicName();
    }

    /** Writes keys at one revision. */
    private void put(Map<String, String> keys) throws Exception {
        String body = keys.entrySet().stream()
                .map(entry -> "{\"requestPut\":{\"key\":\"%s\",\"value\":\"%s\"}}"
                        .formatted(base64(entry.getKey()), base64(entry.getValue())))
                .collect(Collectors.joining(",", "{\"success\":[", "]}"));
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create(etcd.endpoint() + "/v3/kv/txn"))
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertEquals(200, response.statusCode(), response.body());
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    void startServices() throws Exception {
        service("us-east", SIDECAR, "--region", "us-east");
        service("executor", "io.foreshard.executor.MigrationExecutor", "--id", "executor-1");
        await("the sidecar", () -> {
            try (Jedis sidecar = connect()) {
                return sidecar.ping().equals("PONG");
            } catch (JedisConnectionException notYet) {
                return false;
            }
        });
    }

    /** Only a sidecar of eu-west publishes the changes of the partitions there. */
    void startDistantSidecar() {
        service("eu-west", SIDECAR, "--region", "eu-west");
    }

    private void service(String name, String mainClass, String... arguments) {
        List<String> command = JavaProgram.service("192m", mainClass, configuration, arguments);
        services.add(ChildProcess.start(ChildProcess.Spec.of(name, command, folder, folder.resolve(name + ".log"))));
    }

    ForeshardConfiguration configuration() {
        return ConfigurationLoader.load(configuration);
    }

    private int port(Port port) {
        return requireNonNull(ports.get(port)).port();
    }

    String sidecarUri() {
        return "redis://127.0.0.1:" + port(Port.REDIS);
    }

    /** A connection whose reads are strict. */
    Jedis connect() {
        Jedis sidecar = new Jedis("127.0.0.1", port(Port.REDIS), 20_000);
        assertEquals("OK", sidecar.readwrite());
        return sidecar;
    }

    /** Runs a subcommand of {@code foreshard}, which must succeed. @return its lines */
    List<String> run(String... arguments) {
        Programs.Result result = attempt(arguments);
        assertEquals(0, result.exitCode(), () -> List.of(arguments) + ": " + result.output());
        return result.output().lines().toList();
    }

    boolean succeeds(String... arguments) {
        return attempt(arguments).exitCode() == 0;
    }

    /** Runs a subcommand of {@code foreshard}, which may fail. */
    Programs.Result attempt(String... arguments) {
        return Release.CURRENT.foreshard(configuration, arguments);
    }

    /** Where the map has an item. */
    String home(String key) {
        return run("map", "get", key).get(0).split("\t", -1)[1];
    }

    /** Where the sidecar sends an application for an item. */
    String homeAtSidecar(String key) {
        try (Jedis sidecar = connect()) {
            return field(sidecar, "FORESHARD.HOME", key.getBytes(UTF_8), "partition");
        }
    }

    /** Returns one field of the answer to a command about a key. */
    static String field(Jedis sidecar, String command, byte[] key, String name) {
        Object reply = sidecar.sendCommand(() -> command.getBytes(UTF_8), key);
        List<?> fields = (List<?>) SafeEncoder.encodeObject(reply);
        return (String) fields.get(fields.indexOf(name) + 1);
    }

    double sidecarMetric(String name) throws IOException {
        return PrometheusText.sum(PrometheusText.read(port(Port.SIDECAR)), name, "");
    }

    /** Returns what the console answers at a route below {@code /api/v1/}, or why it does not answer. */
    JsonNode ask(String route) {
        try {
            return new ObjectMapper().readTree(HealthChecks.page(port(Port.CONSOLE), "/api/v1/" + route));
        } catch (IOException e) {
            return TextNode.valueOf(e.toString());
        }
    }

    void await(String what, Callable<Boolean> condition) throws Exception {
        await(() -> what, condition);
    }

    void await(Supplier<String> what, Callable<Boolean> condition) throws Exception {
        Await.atMost(SOON).everyMillis(500).until(what, condition);
    }

    @Override
    public void close() {
        // Nothing is read afterwards, so the processes need no time to stop in order.
        services.forEach(ChildProcess::kill);
        etcd.close();
        ports.values().forEach(PortLease::close);
    }
}
