package io.foreshard.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.foreshard.runtime.Resources;
import io.foreshard.servers.Await;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.KafkaOptions;
import io.foreshard.servers.KafkaServer;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.Programs;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.TemporaryFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.util.SafeEncoder;

/** What the chart renders for two regions runs as plain processes, against servers that have never seen Foreshard. */
@Tag("stack")
@Tag("kubernetes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ChartIT {

    private static final Await SOON = Await.atMost(Duration.ofMinutes(4)).everyMillis(250);
    private static final String PASSWORD = "password-of-the-shop";

    @AutoClose
    private final Resources resources = new Resources();

    private final Path cluster = resources.add(TemporaryFolder.create("chart")).path();
    private final Map<Pod, ChildProcess> running = new HashMap<>();

    private Chart america;
    private Pod executor;
    private Pod inEurope;
    private List<Pod> inAmerica;

    @BeforeAll
    void install() throws IOException {
        Path values = valuesWithOwnServers();
        america = Chart.render(values, "region=us-east");
        ChildProcess.run(
                new Pod(america, america.object("Job", "foreshard-init"), cluster).process(), Duration.ofMinutes(3));
        executor = deploy(america, "foreshard-executor");
        inAmerica = List.of(deploy(america, "foreshard-sidecar"), deploy(america, "foreshard-sidecar"));
        inEurope = deploy(Chart.render(values, "region=eu-west"), "foreshard-sidecar");
        running.keySet().forEach(pod -> SOON.until("the probes of " + pod.root(), pod::passesProbes));
    }

    @Test
    @Tag("release")
    void aCustomerIsMovedByItsOwnRequests() throws IOException {
        try (Resources jobs = new Resources();
                Jedis near = client(inAmerica.get(0).address(), inEurope.port("redis"));
                Jedis far = client(inEurope.address(), inEurope.port("redis"))) {
            near.set("alice:visits", "0");
            assertEquals("us-east-1", home(near));
            Map<String, String> zooKeeper = FlinkApplication.startZooKeeper(cluster.resolve("zookeeper"), jobs);
            for (FlinkApplication job : List.of(
                    jobs.add(startJob("foreshard-analyzer", zooKeeper)),
                    jobs.add(startJob("foreshard-planner", zooKeeper)))) {
                SOON.everyMillis(1000)
                        .until(
                                "a checkpoint",
                                () -> job.job("/checkpoints")
                                                .at("/counts/completed")
                                                .asInt()
                                        > 0);
            }

            AtomicLong visits = new AtomicLong();
            SOON.until("the move", () -> {
                assertEquals(visits.incrementAndGet(), far.incr("alice:visits"));
                return home(far).equals("eu-west-1");
            });
            assertEquals(visits.get() + 1, near.incr("alice:visits"));
        }
    }

    @Test
    void theMetricsNameTheRegionAndTheStateOfEtcd() {
        assertTrue(inEurope.page("metrics", "/metrics")
                .orElseThrow()
                .contains("foreshard_sidecar_region{sidecar_region=\"eu-west\"} 1"));
        Stream.of(executor, inEurope)
                .forEach(pod -> SOON.until(
                        "a lease",
                        () -> pod.page("metrics", "/metrics").orElseThrow().contains("\nforeshard_etcd_up 1")));
    }

    @Test
    void sidecarsBehindALoadBalancerRestartWithoutLosingAWrite() throws Exception {
        int port = startLoadBalancer();
        List<CountingClient> clients = IntStream.range(0, 8)
                .mapToObj(i -> new CountingClient("buyer" + i + ":orders", () -> client("127.0.0.1", port)))
                .toList();
        try {
            for (Pod pod : inAmerica) {
                clients.forEach(CountingClient::awaitProgress);
                ChildProcess old = requireNonNull(running.get(pod));
                old.stop();
                assertEquals(143, old.exitCode());
                start(pod);
                SOON.until("the probes", pod::passesProbes);
            }
            clients.forEach(CountingClient::awaitProgress);
        } finally {
            clients.forEach(CountingClient::stop);
        }
        for (CountingClient client : clients) {
            System.out.println(client.verify());
        }
    }

    /** The example's values, with only the servers replaced, of which only Kafka has TLS. */
    private Path valuesWithOwnServers() throws IOException {
        ObjectNode values = (ObjectNode) Chart.YAML.readTree(Chart.EXAMPLE.toFile());
        ObjectNode configuration = values.withObject("/configuration");
        for (String region : List.of("us-east", "eu-west")) {
            PostgresServer store = resources.add(PostgresServer.start(cluster.resolve("store-" + region)));
            configuration
                    .withObject("/partitions/" + region + "-1")
                    .put("host", "127.0.0.1")
                    .put("port", store.port())
                    .remove("tls");
            secret("stores/" + region + "-1", "trusted-on-loopback");
            RedisServer cache =
                    resources.add(RedisServer.start(cluster.resolve("cache-" + region), RedisOptions.cache(64 << 20)));
            configuration
                    .withObject("/caches/" + region)
                    .put("host", "127.0.0.1")
                    .put("port", cache.port())
                    .remove("tls");
        }
        KafkaServer kafka = resources.add(KafkaServer.start(
                cluster.resolve("kafka"),
                KafkaOptions.single().withLogin().with("super.users", "User:ANONYMOUS;User:foreshard")));
        kafka.putUser("foreshard", "password-of-kafka");
        Map<String, String> login = kafka.loginProperties("foreshard", "");
        secret("kafka/password", "password-of-kafka");
        secret("kafka/truststore", requireNonNull(login.get("ssl.truststore.password")));
        secret("clients/shop", PASSWORD);
        configuration
                .withObject("/kafka")
                .put("truststoreFile", login.get("ssl.truststore.location"))
                .put("truststorePasswordFile", "/secrets/kafka/truststore")
                .putArray("bootstrapServers")
                .add(login.get("bootstrap.servers"));
        configuration
                .withObject("/etcd")
                .putArray("endpoints")
                .add("127.0.0.1:"
                        + resources
                                .add(EtcdServer.start(cluster.resolve("etcd")))
                                .port());
        configuration.withObject("/etcd").remove("tls");
        configuration.withObject("/console").put("port", 0);
        values.withObject("/jobs")
                .put("stateClaim", "flink")
                .put("stateDirectory", cluster.resolve("state").toUri().toString());
        return Files.writeString(cluster.resolve("values.json"), values.toString());
    }

    private void secret(String nameAndKey, String value) throws IOException {
        Path file = cluster.resolve("secrets").resolve(nameAndKey);
        Files.createDirectories(file.getParent());
        Files.writeString(file, value);
    }

    private Pod deploy(Chart chart, String name) throws IOException {
        Pod pod = new Pod(chart, chart.object("Deployment", name), cluster);
        start(pod);
        return pod;
    }

    private void start(Pod pod) {
        ChildProcess process = ChildProcess.start(pod.process());
        resources.add(process::kill);
        running.put(pod, process);
    }

    /** ZooKeeper stands in for Kubernetes' high availability. The reporter is left out, because it would listen on all addresses. */
    private FlinkApplication startJob(String name, Map<String, String> zooKeeper) throws IOException {
        JsonNode deployment = america.object("FlinkDeployment", name);
        Pod pod = new Pod(america, deployment, cluster);
        Map<String, String> settings = new HashMap<>();
        deployment
                .at("/spec/flinkConfiguration")
                .properties()
                .forEach(one -> settings.put(one.getKey(), one.getValue().asText()));
        settings.keySet().removeIf(option -> option.startsWith("metrics.reporter."));
        settings.putAll(zooKeeper);
        settings.put("high-availability.cluster-id", name);
        settings.put(
                "taskmanager.memory.process.size",
                deployment.at("/spec/taskManager/resource/memory").asText());
        List<String> arguments = new ArrayList<>(
                List.of("--job-classname", deployment.at("/spec/job/entryClass").asText()));
        deployment.at("/spec/job/args").forEach(word -> arguments.add(word.asText()));
        FlinkApplication job = new FlinkApplication(pod.root().resolve("flink"), settings, pod.environment());
        job.startJobManager(arguments);
        job.startTaskManager();
        return job;
    }

    /** It does not try another server after a refusal, just as a Service does not. */
    private int startLoadBalancer() throws IOException {
        int port = resources.add(PortLease.take()).port();
        String servers = inAmerica.stream()
                .map(pod -> "  server %1$s %1$s:%2$d check port %3$d inter 500 fall 2 rise 1\n"
                        .formatted(pod.address(), pod.port("redis"), pod.port("metrics")))
                .collect(Collectors.joining());
        Files.writeString(cluster.resolve("haproxy.cfg"), """
    global
      maxconn 100
    listen sidecars
      bind 127.0.0.1:%d
      retries 0
      timeout connect 10s
      timeout check 10s
      timeout client 1m
      timeout server 1m
      option httpchk GET /ready
    %s""".formatted(port, servers));
        resources.add(ChildProcess.start(ChildProcess.Spec.of(
                "haproxy",
                Tool.command(Programs.require("haproxy", "haproxy"), "-f", "haproxy.cfg"),
                cluster,
                cluster.resolve("haproxy.log"))));
        SOON.until(
                "the load balancer",
                () -> Programs.run(Tool.command("redis-cli", "-p", port, "PING"))
                        .output()
                        .contains("NOAUTH"));
        return port;
    }

    private static String home(Jedis client) {
        List<?> fields = (List<?>)
                SafeEncoder.encodeObject(client.sendCommand(() -> "FORESHARD.HOME".getBytes(UTF_8), "alice:visits"));
        return fields.get(fields.indexOf("partition") + 1).toString();
    }

    private static Jedis client(String address, int port) {
        return new Jedis(
                address,
                port,
                DefaultJedisClientConfig.builder()
                        .user("shop")
                        .password(PASSWORD)
                        .timeoutMillis(60_000)
                        .build());
    }
}
