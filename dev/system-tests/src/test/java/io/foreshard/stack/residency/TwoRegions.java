package io.foreshard.stack.residency;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.cli.Foreshard;
import io.foreshard.configuration.ConfigurationLoader;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.partitions.ConfiguredPartitions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.servers.Await;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.JavaProgram;
import io.foreshard.servers.KafkaServer;
import io.foreshard.servers.LogTail;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.SharedKafka;
import io.foreshard.servers.TemporaryFolder;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;

/**
 * Two regions on real servers, used as an operator would: a PostgreSQL and a Redis partition and a cache in us-east, a Redis partition in
 * eu-west; sidecars and an executor in processes of their own. For one thread.
 */
@SuppressWarnings("try") // a test that is interrupted while it stops its servers ends all the same
final class TwoRegions implements AutoCloseable {

    static final List<PartitionId> AMERICAN = List.of(new PartitionId("us-1"), new PartitionId("us-2"));
    static final PartitionId EUROPEAN = new PartitionId("eu-1");
    private static final Duration SOON = Duration.ofMinutes(2);

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final Map<String, ChildProcess> services = new LinkedHashMap<>();
    private final TemporaryFolder folder = opened(TemporaryFolder.create("residency-it"));
    final KafkaServer kafka = SharedKafka.get();
    private final String topicPrefix = SharedKafka.newPrefix();
    private final EtcdServer etcd = opened(EtcdServer.start(folder.resolve("etcd")));
    private final PostgresServer postgres =
            opened(PostgresServer.start(folder.resolve("us-1"), PostgresOptions.durable()));
    private final RedisServer us = opened(RedisServer.start(folder.resolve("us-2"), RedisOptions.store()));
    private final RedisServer eu = opened(RedisServer.start(folder.resolve("eu-1"), RedisOptions.store()));
    final RedisServer cache = opened(RedisServer.start(folder.resolve("us-cache"), RedisOptions.cache(32L << 20)));

    TwoRegions() throws IOException {
        run("init", configuration("init", "us-east", 1));
    }

    private <T extends AutoCloseable> T opened(T resource) {
        open.push(resource);
        return resource;
    }

    /** A file of its own for each sidecar, since several of one region need different ports. */
    private Path configuration(String name, String region, int port) throws IOException {
        Path file = folder.resolve(name + ".yaml");
        Files.writeString(file, """
                regions: [us-east, eu-west]
                roundTrips: {us-east: {eu-west: 76ms}}
                partitions:
                  us-1: {region: us-east, kind: postgres, host: 127.0.0.1, port: %d, user: "%s", password: "%s", database: "%s"}
                  us-2: {region: us-east, kind: redis, host: 127.0.0.1, port: %d}
                  eu-1: {region: eu-west, kind: redis, host: 127.0.0.1, port: %d}
                caches: {us-east: {host: 127.0.0.1, port: %d}}
                kafka:
                  bootstrapServers: ["%s"]
                  topicPrefix: %s
                  topics: {migration-requests: {partitions: 2}, access-logs: {partitions: 1}, item-changes: {partitions: 1}}
                etcd: {endpoints: ["127.0.0.1:%d"]}
                sidecars: {%s: {port: %d, metricsPort: 0}}
                executor: {port: 0, cooldown: 1s}
                """.formatted(
                        postgres.port(),
                        postgres.user(),
                        postgres.password(),
                        postgres.database(),
                        us.port(),
                        eu.port(),
                        cache.port(),
                        kafka.bootstrapServers(),
                        topicPrefix,
                        etcd.port(),
                        region,
                        port));
        return file;
    }

    /** Starts a sidecar and returns its port. */
    int startSidecar(String name, String region) throws Exception {
        return startSidecar(name, region, Map.of());
    }

    /** @param options replace the defaults for this sidecar alone */
    int startSidecar(String name, String region, Map<String, String> options) throws Exception {
        int port = opened(PortLease.take()).port();
        Path file = configuration(name, region, port);
        if (!options.isEmpty()) {
            ConfigurationDocument document = ConfigurationDocument.read(file);
            options.forEach(document::set);
            document.write(file);
        }
        start(name, "io.foreshard.sidecar.CacheSidecar", file, "--region", region);
        await(name, () -> {
            try (Jedis sidecar = connect(port)) {
                return sidecar.ping().equals("PONG");
            } catch (JedisConnectionException notYet) {
                return false;
            }
        });
        return port;
    }

    /** Starts the executor, and waits until it takes requests, so that its start does not use up a client's attempts. */
    void startExecutor() throws Exception {
        start(
                "executor-1",
                "io.foreshard.executor.MigrationExecutor",
                configuration("executor-1", "us-east", 1),
                "--id",
                "executor-1");
        await("the executor's share of the requests", () -> log("executor-1").contains("requests are taken from"));
    }

    private void start(String name, String mainClass, Path configuration, String... arguments) {
        List<String> command = JavaProgram.service("192m", mainClass, configuration, arguments);
        Path log = folder.resolve(name + ".log");
        services.put(name, opened(ChildProcess.start(ChildProcess.Spec.of(name, command, folder.path(), log))));
    }

    void kill(String name) {
        service(name).kill();
    }

    String log(String name) throws IOException {
        return Files.readString(service(name).log());
    }

    private ChildProcess service(String name) {
        return requireNonNull(services.get(name), name);
    }

    static Jedis connect(int port) {
        return new Jedis("127.0.0.1", port, 20_000);
    }

    /** Runs a subcommand of {@code foreshard}, which must succeed. */
    String run(String... arguments) {
        return run(folder.resolve("init.yaml"), arguments);
    }

    private String run(String command, Path configuration) {
        return run(configuration, command);
    }

    private static String run(Path configuration, String... arguments) {
        List<String> all = new ArrayList<>(Arrays.asList(arguments));
        all.addAll(List.of("--config", configuration.toString()));
        StringWriter out = new StringWriter();
        int code = Foreshard.run(new PrintWriter(out, true), all.toArray(String[]::new));
        assertEquals(0, code, () -> all + ": " + out);
        return out.toString();
    }

    private ForeshardConfiguration configuration() {
        return ConfigurationLoader.load(folder.resolve("init.yaml"));
    }

    EtcdClient etcd() {
        return EtcdClient.connect(ConfiguredEtcd.options(configuration().etcd(), new Region("eu-west")));
    }

    /** The store itself, as no sidecar restricts it. */
    PartitionStore store(PartitionId id, EtcdClient client) {
        ForeshardConfiguration configuration = configuration();
        PartitionStore store = PartitionStores.open(ConfiguredPartitions.optionsUnverified(
                configuration, configuration.partition(id).orElseThrow(), new Region("eu-west")));
        store.initialize(new ShardMap(client).rule().orElseThrow());
        return store;
    }

    void await(String what, Callable<Boolean> condition) throws Exception {
        Await.atMost(SOON).everyMillis(250).until(what, condition);
    }

    String logs() {
        StringBuilder text = new StringBuilder();
        services.values().forEach(service -> text.append('\n').append(LogTail.of(service.log(), 30)));
        return text.toString();
    }

    @Override
    public void close() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }
}
