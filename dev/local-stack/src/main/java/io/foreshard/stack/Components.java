package io.foreshard.stack;

import io.foreshard.configuration.PartitionConfiguration.Kind;
import io.foreshard.servers.Disk;
import io.foreshard.servers.EtcdMember;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.HealthCheck;
import io.foreshard.servers.HealthChecks;
import io.foreshard.servers.KafkaOptions;
import io.foreshard.servers.KafkaSecurity;
import io.foreshard.servers.KafkaServer;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.Server;
import io.foreshard.stack.proxy.LatencyProxyProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Makes the components of a plan.
 *
 * @param installed what services run, asked at each start
 */
record Components(StackPlan plan, Supplier<Release> installed) {

    static final String EXECUTOR = "io.foreshard.executor.MigrationExecutor";
    static final String SIDECAR = "io.foreshard.sidecar.CacheSidecar";

    /** The component and its folder. */
    static final String KAFKA = "kafka";

    /** Whom Kafka knows: commands, and services. */
    static final String KAFKA_OPERATOR = "operator";

    static final String KAFKA_SERVICES = "services";

    private static final long CACHE_BYTES = 64L << 20;

    /** A heartbeat takes about a round trip. With the pre-vote, a member that returns does not depose the leader. */
    private static final Map<String, String> DISTANT_ETCD_FLAGS =
            Map.of("heartbeat-interval", "200", "election-timeout", "2000", "pre-vote", "true");

    /** What everything else needs: Kafka first, since it takes longest. */
    List<Component> servers() {
        List<Component> components = new ArrayList<>(List.of(kafka()));
        plan.etcd.forEach(member -> components.add(etcd(member)));
        for (RegionPlan region : plan.regions) {
            components.add(region.storeKind() == Kind.POSTGRES ? postgres(region) : redisStore(region));
            components.add(cache(region));
        }
        // Members in different regions cannot elect a leader until the proxy runs.
        components.add(plan.options.etcdPerRegion ? 1 : components.size(), proxy());
        return components;
    }

    /** Flink, executors and sidecars. */
    List<Component> services() {
        List<Component> components = new ArrayList<>(flink());
        for (int i = 0; i < plan.executorPorts.size(); i++) {
            components.add(executor(i + 1, plan.executorPorts.get(i)));
        }
        if (plan.options.sidecars) {
            plan.regions.forEach(region -> components.add(sidecar(region)));
        }
        return components;
    }

    private Component kafka() {
        KafkaOptions options = KafkaOptions.single().withPort(plan.kafkaPort);
        for (var view : plan.kafkaViews.entrySet()) {
            options = options.withView(view.getKey().name(), view.getValue());
        }
        if (plan.options.kafkaOptimized) {
            options = options.withOptimization();
        }
        if (plan.options.kafkaReauthentication) {
            options = options.withReauthentication();
        }
        KafkaOptions complete =
                plan.options.kafkaLogin ? options.withLogin().with("allow.everyone.if.no.acl.found", "false") : options;
        return new Component(KAFKA, KAFKA, controlPlane(), () -> startKafka(complete));
    }

    private KafkaServer startKafka(KafkaOptions options) {
        KafkaServer kafka = KafkaServer.start(folder(KAFKA), options);
        if (options.login()) {
            kafka.putUser(KAFKA_OPERATOR, plan.kafkaPassword);
            kafka.putUser(KAFKA_SERVICES, plan.kafkaPassword);
            kafka.allow(KafkaRights.ofOperator(KAFKA_OPERATOR));
            kafka.allow(KafkaRights.ofOperator(KafkaSecurity.CERTIFIED));
            kafka.allow(KafkaRights.ofServices(KAFKA_SERVICES));
        }
        return kafka;
    }

    private Component etcd(EtcdMember member) {
        Map<String, String> flags = new HashMap<>(plan.options.etcdPerRegion ? DISTANT_ETCD_FLAGS : Map.of());
        flags.putAll(plan.options.etcdFlags);
        Supplier<Server> starter = () -> EtcdServer.startMember(folder(member.name()), member, plan.etcd, flags);
        return new Component(member.name(), "etcd", plan.regionOf(member).name(), starter);
    }

    private Component postgres(RegionPlan region) {
        PostgresOptions options = PostgresOptions.durable()
                .withPort(region.storePort())
                .withPassword(region.password())
                .with("max_wal_size", "256MB");
        String uri = "postgresql://" + options.user() + "@127.0.0.1:" + region.storePort() + "/" + options.database();
        Component store = region.replicaPorts().isEmpty()
                ? store(region, "postgres", () -> PostgresServer.start(folder(region.region() + "/store"), options))
                : replicated(region, options.replicated());
        return store.withUri(uri).withLogin(options.user(), options.password(), options.database());
    }

    private Component replicated(RegionPlan region, PostgresOptions options) {
        PostgresOptions first = options.withPort(region.replicaPorts().get(0));
        PostgresOptions second = options.withPort(region.replicaPorts().get(1));
        return new ReplicatedStore(
                region,
                () -> PostgresServer.start(folder(region.region() + "/store"), first),
                primary -> PostgresServer.startStandby(folder(region.region() + "/standby"), second, primary));
    }

    private Component redisStore(RegionPlan region) {
        RedisOptions options = RedisOptions.store().withPort(region.storePort()).withPassword(region.password());
        return store(region, "redis-store", () -> RedisServer.start(folder(region.region() + "/store"), options))
                .withUri("redis://127.0.0.1:" + region.storePort())
                .withLogin("", region.password(), "0");
    }

    private static Component store(RegionPlan region, String kind, Supplier<Server> starter) {
        return new Component(
                "store " + region.partition(), kind, region.region().name(), starter);
    }

    private Component cache(RegionPlan region) {
        String name = region.region().name();
        RedisOptions options = RedisOptions.cache(CACHE_BYTES).withPort(region.cachePort());
        Supplier<Server> starter = () -> RedisServer.start(folder(name + "/cache"), options);
        return new Component("cache " + name, "redis-cache", name, starter)
                .withUri("redis://127.0.0.1:" + region.cachePort());
    }

    private Component proxy() {
        Path links = Disk.write(plan.runFolder.resolve("links.json"), List.of(StackStateFile.toJson(plan.links)));
        int port = plan.proxyControlPort;
        JvmProgram program =
                JvmProgram.of(LatencyProxyProcess.class, "192m", "--links=" + links, "--control-port=" + port);
        return new JvmServer("proxy", plan.runFolder, program, HealthChecks.http(port, "/links"), port)
                .asComponent("proxy", "", Map.of("control", port))
                .withUri("http://127.0.0.1:" + port + "/links");
    }

    private List<Component> flink() {
        return switch (plan.options.flink) {
            case EMBEDDED -> List.of(embeddedFlink("flink", plan.flinkPort, FlinkJobs.JOBS));
            case CLUSTER -> StandaloneFlink.components(plan);
            case NONE -> List.of();
        };
    }

    /** @param jobs their main classes */
    Component embeddedFlink(String name, int port, List<String> jobs) {
        Path state = folder(name);
        List<String> arguments =
                new ArrayList<>(List.of("--config=" + plan.configurationFile, "--port=" + port, "--state=" + state));
        jobs.forEach(job -> arguments.add("--job=" + job));
        plan.options.flinkSettings.forEach((key, value) -> arguments.add("-D" + key + "=" + value));
        JvmProgram program = new JvmProgram(
                EmbeddedFlink.class.getName(),
                arguments,
                plan.options.flinkJvmOptions,
                () -> installed.get().embeddedFlinkClassPath(),
                Map.of());
        HealthCheck jobsRun = () -> new FlinkRest(port).run(jobs.size());
        return new JvmServer(name, plan.runFolder, program, jobsRun, port)
                .asComponent("flink", controlPlane(), Map.of("web", port));
    }

    private Component executor(int number, int port) {
        String name = "executor-" + number;
        String console = plan.options.settings.getOrDefault("console.port", Integer.toString(plan.consolePort));
        Map<String, String> environment =
                Map.of("FORESHARD_EXECUTOR_PORT", Integer.toString(port), "FORESHARD_CONSOLE_PORT", console);
        Map<String, Integer> ports = "false".equals(plan.options.settings.get("console.enabled"))
                ? Map.of("http", port)
                : Map.of("http", port, "console", Integer.parseInt(console));
        JvmProgram program = service(EXECUTOR, environment, "--id", name, "--region", controlPlane());
        return new JvmServer(name, plan.runFolder, program, HealthChecks.http(port, "/health"), port)
                .asComponent("executor", controlPlane(), ports);
    }

    private Component sidecar(RegionPlan region) {
        String name = region.region().name();
        int port = region.sidecarPort();
        int metrics = region.sidecarMetricsPort();
        String forwarding = plan.options.settings.getOrDefault(
                "sidecars." + name + ".forwardingPort", Integer.toString(region.sidecarForwardingPort()));
        Map<String, String> environment =
                Map.of("FORESHARD_SIDECARS_" + StatusText.variable(name) + "_FORWARDING_PORT", forwarding);
        Map<String, Integer> ports = Map.of("metrics", metrics, "forwarding", Integer.parseInt(forwarding));
        JvmProgram program = service(plan.options.sidecarProgram, environment, "--region", name);
        return new JvmServer("sidecar " + name, plan.runFolder, program, HealthChecks.redis(port, ""), port, metrics)
                .asComponent("sidecar", name, ports)
                .withUri("redis://127.0.0.1:" + port);
    }

    private JvmProgram service(String mainClass, Map<String, String> ownVariables, String... ownArguments) {
        List<String> arguments = new ArrayList<>(List.of("--config", plan.configurationFile.toString()));
        arguments.addAll(List.of(ownArguments));
        Map<String, String> variables = new HashMap<>(ownVariables);
        if (plan.options.kafkaLogin) {
            variables.put("FORESHARD_KAFKA_USERNAME", KAFKA_SERVICES);
        }
        // The services log as they do in production, where keys are hidden.
        String logging = mainClass.equals(EXECUTOR) ? "log4j2-executor.xml" : "log4j2-sidecar.xml";
        List<String> jvm = new ArrayList<>(List.of("-Xmx256m", "-Dlog4j2.configurationFile=classpath:" + logging));
        jvm.addAll(mainClass.equals(EXECUTOR) ? plan.options.executorJvmOptions : plan.options.sidecarJvmOptions);
        return new JvmProgram(mainClass, arguments, jvm, () -> installed.get().classPath(), variables);
    }

    private String controlPlane() {
        return plan.options.controlPlane().name();
    }

    private Path folder(String name) {
        return RunFolder.createPrivate(plan.runFolder.resolve(name));
    }
}
