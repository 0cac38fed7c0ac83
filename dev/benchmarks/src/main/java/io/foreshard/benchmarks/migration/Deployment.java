package io.foreshard.benchmarks.migration;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.benchmarks.measure.Program;
import io.foreshard.benchmarks.measure.Servers;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration.Kind;
import io.foreshard.configuration.Secret;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.executor.MigrationExecutor;
import io.foreshard.servers.HealthChecks;
import io.foreshard.servers.JavaProgram;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.stack.PrometheusText;
import io.foreshard.stack.Release;
import io.foreshard.stack.proxy.LatencyProxyProcess;
import io.foreshard.stack.proxy.LinkSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Two regions with a durable store each, etcd, Kafka, and executors once they are asked for. For one thread. */
final class Deployment {

    static final Region REGION = new Region("eu-west");
    static final PartitionId NEAR = new PartitionId("eu-1");
    static final PartitionId FAR = new PartitionId("us-1");

    /** As bin/foreshard-executor has them. */
    private static final List<String> EXECUTOR_JVM = List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:NewRatio=1",
            "-XX:MaxTenuringThreshold=1",
            "-Dlog4j2.configurationFile=log4j2-executor.xml");

    private static final List<String> PROXY_JVM = List.of("-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private final MigrationPlan plan;
    private final Path folder;
    private final Path file;
    private final Servers servers;
    private final List<Program> executors = new ArrayList<>();
    private final List<Long> storeProcesses = new ArrayList<>();
    private final ForeshardConfiguration configuration;

    /** Starts the stores and initializes everything; all of it ends with the servers. */
    Deployment(MigrationPlan plan, Servers servers, Path folder) throws IOException, InterruptedException {
        this.plan = plan;
        this.servers = servers;
        this.folder = folder;
        this.file = folder.resolve("foreshard.yaml");
        ConfigurationDocument document = servers.document()
                .set("regions", List.of("eu-west", "us-east"))
                .set("roundTrips.eu-west.us-east", Duration.ofMillis(80))
                .set("controlGroup.share", 0)
                .set("executor.concurrency", plan.concurrency)
                .set("executor.maximumFrozen", plan.concurrency)
                .set("executor.cooldown", Duration.ofSeconds(plan.cooldownSeconds));
        store(document, NEAR, "eu-west");
        store(document, FAR, "us-east");
        document.write(file);
        this.configuration = document.toConfiguration(Map.of());
        Release.CURRENT.initialize(file);
    }

    private void store(ConfigurationDocument document, PartitionId id, String region)
            throws IOException, InterruptedException {
        String path = "partitions." + id.name() + ".";
        document.set(path + "region", region).set(path + "host", "127.0.0.1");
        if (plan.store == Kind.POSTGRES) {
            PostgresServer server =
                    servers.opened(PostgresServer.start(folder.resolve(id.name()), PostgresOptions.durable()));
            storeProcesses.add(server.processId());
            document.set(path + "kind", "postgres")
                    .set(path + "port", away(id.name(), server.port()))
                    .set(path + "database", server.database())
                    .set(path + "user", server.user())
                    .set(path + "password", new Secret(server.password()));
        } else {
            RedisServer server = servers.opened(RedisServer.start(folder.resolve(id.name()), RedisOptions.store()));
            storeProcesses.add(server.processId());
            document.set(path + "kind", "redis")
                    .set(path + "port", away(id.name(), server.port()))
                    .set(path + "password", new Secret(server.password()));
        }
    }

    /** The port at which a store answers after the added round trip. The proxy is a process of its own: a network does not stop while a client collects garbage. */
    private int away(String store, int storePort) throws IOException, InterruptedException {
        if (plan.storeRoundTripMillis == 0) {
            return storePort;
        }
        int port = servers.opened(PortLease.take()).port();
        LinkSpec link = new LinkSpec(store, "clients", store, port, storePort, plan.storeRoundTripMillis);
        Path links = folder.resolve("way-to-" + store + ".json");
        new ObjectMapper().writeValue(links.toFile(), List.of(link));
        PortLease control = PortLease.take();
        List<String> command = JavaProgram.command(
                PROXY_JVM, LatencyProxyProcess.class, "--links", links, "--control-port", control.port());
        Program proxy = servers.opened(new Program("way-to-" + store, command, Map.of(), control, folder));
        proxy.await(HealthChecks.http(proxy.port(), "/links"));
        return port;
    }

    ForeshardConfiguration configuration() {
        return configuration;
    }

    EtcdCounters counters() throws IOException {
        return EtcdCounters.parse(PrometheusText.read(servers.etcd().port()));
    }

    /** Starts executors and waits until they take requests. */
    void startExecutors() throws InterruptedException {
        startExecutors("executor-", Map.of());
    }

    /** Kills the executors, and starts others for which every cooldown is over. */
    void replaceExecutors() throws InterruptedException {
        executors.forEach(executor -> ProcessHandle.of(executor.processId()).ifPresent(ProcessHandle::destroyForcibly));
        executors.clear();
        startExecutors("successor-", Map.of("FORESHARD_EXECUTOR_COOLDOWN", "0s"));
    }

    private void startExecutors(String name, Map<String, String> settings) throws InterruptedException {
        for (int i = 1; i <= plan.executors; i++) {
            String id = name + i;
            PortLease port = PortLease.take();
            List<String> command =
                    JavaProgram.command(EXECUTOR_JVM, MigrationExecutor.class, "--config", file, "--id", id);
            Map<String, String> environment = new HashMap<>(settings);
            environment.put("FORESHARD_EXECUTOR_PORT", Integer.toString(port.port()));
            executors.add(servers.opened(new Program(id, command, environment, port, folder)));
        }
        for (Program executor : executors) {
            executor.await(HealthChecks.http(executor.port(), "/ready"));
        }
    }

    /** The CPU time that each part has used so far. */
    CpuUse cpu() {
        return CpuUse.of(Map.of(
                CpuUse.EXECUTORS, executors.stream().map(Program::processId).toList(),
                CpuUse.ETCD, List.of(servers.etcd().processId()),
                CpuUse.KAFKA, List.of(servers.kafka().processId()),
                CpuUse.STORES, storeProcesses));
    }

    /** What is in use on the heaps of all executors after a full collection. */
    double executorHeapBytes() throws IOException {
        double sum = 0;
        for (Program executor : executors) {
            JavaProgram.jcmd(executor.processId(), "GC.run");
            sum += PrometheusText.sum(PrometheusText.read(executor.port()), "jvm_memory_used_bytes", "area=\"heap\"");
        }
        return sum;
    }
}
