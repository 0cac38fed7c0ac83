package io.foreshard.stack;

import io.foreshard.servers.Disk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.configuration.Configuration;

/** The configuration of Flink. Stateless. */
final class FlinkSettings {

    private static final String LOOPBACK = "127.0.0.1";

    private FlinkSettings() {}

    /** What the processes of the standalone cluster take as {@code --configDir}. */
    static Path folder(StackPlan plan) {
        return plan.runFolder.resolve("flink/conf");
    }

    /** Writes the {@code config.yaml} of the standalone cluster. */
    static Configuration write(StackPlan plan) {
        Path state = RunFolder.createPrivate(plan.runFolder.resolve("flink"));
        RunFolder.createPrivate(state.resolve("tmp"));
        Map<String, String> settings = standalone(plan, state);
        List<String> lines = new ArrayList<>();
        settings.forEach((key, value) -> lines.add(key + ": \"" + value + "\""));
        Disk.write(RunFolder.createPrivate(folder(plan)).resolve("config.yaml"), lines);
        return Configuration.fromMap(settings);
    }

    /** Of every cluster; the parameters are those of {@link EmbeddedFlink#miniCluster}. */
    static Map<String, String> common(Path state, int port) {
        Map<String, String> settings = new TreeMap<>();
        settings.put("jobmanager.bind-host", LOOPBACK); // also of the BLOB server
        settings.put("taskmanager.bind-host", LOOPBACK);
        settings.put("rest.address", LOOPBACK);
        settings.put("rest.bind-address", LOOPBACK);
        settings.put("rest.port", Integer.toString(port));
        settings.put("rest.bind-port", Integer.toString(port));
        settings.put("io.tmp.dirs", state.resolve("tmp").toString());
        // By default all embedded clusters upload to /tmp/flink-web-upload, which only its first user may write.
        settings.put("web.tmpdir", state.resolve("tmp").toString());
        settings.put("execution.checkpointing.storage", "filesystem");
        settings.put("execution.checkpointing.dir", flinkPath(state.resolve("checkpoints")));
        settings.put("taskmanager.memory.network.max", "64mb");
        return settings;
    }

    /** Flink does not decode a URI, so it would write to a folder with {@code %20} in place of each space. */
    private static String flinkPath(Path folder) {
        return "file://" + folder.toAbsolutePath();
    }

    private static Map<String, String> standalone(StackPlan plan, Path state) {
        Map<String, String> settings = common(state, plan.flinkPort);
        settings.put("jobmanager.rpc.address", LOOPBACK);
        settings.put("jobmanager.rpc.port", Integer.toString(plan.flinkRpcPort));
        settings.put("taskmanager.host", LOOPBACK);
        settings.putAll(MEMORY);
        settings.putAll(RECOVERY);
        settings.putAll(TIMEOUTS);
        settings.put("execution.checkpointing.savepoint-dir", flinkPath(state.resolve("savepoints")));
        settings.put("metrics.reporters", "prometheus");
        settings.put(
                "metrics.reporter.prometheus.factory.class",
                "org.apache.flink.metrics.prometheus.PrometheusReporterFactory");
        // Else a TaskManager's id would be written differently from how the JobManager writes it.
        settings.put("metrics.reporter.prometheus.filterLabelValueCharacters", "false");
        return settings;
    }

    /** Little overhead and few buffers, so that most of it is heap for the state of the jobs. */
    private static final Map<String, String> MEMORY = Map.of(
            "jobmanager.memory.process.size", "896m",
            // Flink's own default: each job that was submitted leaves classes there.
            "jobmanager.memory.jvm-metaspace.size", "256m",
            "jobmanager.memory.jvm-overhead.max", "192m",
            "taskmanager.memory.process.size", "1536m",
            "taskmanager.memory.jvm-metaspace.size", "192m",
            "taskmanager.memory.jvm-overhead.max", "192m",
            "taskmanager.memory.managed.size", "128m",
            "taskmanager.numberOfTaskSlots", "4");

    /** A lost TaskManager is noticed after two missed heartbeats; jobs restart without a limit. */
    private static final Map<String, String> RECOVERY = Map.of(
            "heartbeat.interval", "2 s",
            "execution.checkpointing.externalized-checkpoint-retention", "RETAIN_ON_CANCELLATION",
            "restart-strategy.type", "exponential-delay",
            "restart-strategy.exponential-delay.initial-backoff", "500 ms",
            "restart-strategy.exponential-delay.max-backoff", "10 s",
            "restart-strategy.exponential-delay.reset-backoff-threshold", "1 min");

    /**
     * Flink's own ten seconds are too few on a machine that starts a dozen other processes at the same time. The client also waits for savepoints, which
     * queue behind the records of a job that is catching up.
     */
    private static final Map<String, String> TIMEOUTS = Map.of(
            "pekko.startup-timeout", "2 min",
            "pekko.ask.timeout", "1 min",
            "client.timeout", "6 min");
}
