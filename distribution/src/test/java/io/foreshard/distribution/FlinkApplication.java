package io.foreshard.distribution;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.foreshard.runtime.Resources;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.Disk;
import io.foreshard.servers.HealthChecks;
import io.foreshard.servers.JavaProgram;
import io.foreshard.servers.PortLease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.clusterframework.TaskExecutorProcessUtils;

/** One job in Flink's application mode, started as {@code standalone-job.sh} and {@code taskmanager.sh} do. For one thread. */
final class FlinkApplication implements AutoCloseable {

    private final PortLease rest = PortLease.take();
    private final List<ChildProcess> processes = new ArrayList<>();
    private final Map<String, String> settings = new TreeMap<>();
    private final Map<String, String> environment;
    private final Path folder;

    FlinkApplication(Path folder, Map<String, String> given, Map<String, String> variables) throws IOException {
        this.folder = folder;
        this.environment = new HashMap<>(variables);
        // Flink looks for usrlib beside this folder.
        environment.put(
                "FLINK_LIB_DIR", Files.createDirectories(folder.resolve("lib")).toString());
        Files.copy(
                Disk.list(Tool.ARCHIVE.resolve("flink"), "*.jar").get(0),
                Files.createDirectory(folder.resolve("usrlib")).resolve("jobs.jar"));
        Stream.of(
                        "jobmanager.bind-host",
                        "jobmanager.rpc.address",
                        "taskmanager.bind-host",
                        "taskmanager.host",
                        "rest.address",
                        "rest.bind-address")
                .forEach(option -> settings.put(option, "127.0.0.1"));
        Stream.of("pekko.startup-timeout", "pekko.ask.timeout", "client.timeout")
                .forEach(option -> settings.put(option, "2 min"));
        Stream.of("io.tmp.dirs", "web.tmpdir").forEach(option -> settings.put(option, folder.toString()));
        settings.put("rest.port", Integer.toString(rest.port()));
        settings.put("taskmanager.memory.process.size", "1536m");
        settings.put("taskmanager.memory.network.max", "64m");
        settings.putAll(given);
        Chart.YAML.writeValue(folder.resolve("config.yaml").toFile(), settings);
    }

    /** Starts the ZooKeeper that Flink brings, and returns the settings of high availability with it. */
    static Map<String, String> startZooKeeper(Path folder, Resources resources) throws IOException {
        int port = resources.add(PortLease.take()).port();
        Files.writeString(
                Files.createDirectories(folder).resolve("zoo.cfg"),
                "dataDir=data\ntickTime=1000\nclientPortAddress=127.0.0.1\nadmin.enableServer=false\nclientPort="
                        + port);
        List<String> command = java(
                "org.apache.flink.shaded.zookeeper3.org.apache.zookeeper.server.ZooKeeperServerMain",
                List.of("zoo.cfg"));
        resources.add(ChildProcess.start(ChildProcess.Spec.of("zookeeper", command, folder, folder.resolve("log"))));
        return Map.of("high-availability.type", "zookeeper", "high-availability.zookeeper.quorum", "127.0.0.1:" + port);
    }

    ChildProcess startJobManager(List<String> arguments) throws IOException {
        return start("org.apache.flink.container.entrypoint.StandaloneApplicationClusterEntryPoint", arguments);
    }

    ChildProcess startTaskManager() throws IOException {
        String sizes = TaskExecutorProcessUtils.generateDynamicConfigsStr(
                TaskExecutorProcessUtils.processSpecFromConfig(Configuration.fromMap(settings)));
        return start(
                "org.apache.flink.runtime.taskexecutor.TaskManagerRunner",
                List.of(sizes.strip().split(" +", -1)));
    }

    /** Returns a page of the REST API below the job, or a missing node while there is no job or no answer. */
    JsonNode job(String path) {
        try {
            String id = page("/jobs").at("/jobs/0/id").asText();
            return id.isEmpty() ? MissingNode.getInstance() : page("/jobs/" + id + path);
        } catch (IOException e) {
            return MissingNode.getInstance();
        }
    }

    private JsonNode page(String path) throws IOException {
        return new ObjectMapper().readTree(HealthChecks.page(rest.port(), path));
    }

    private ChildProcess start(String mainClass, List<String> arguments) throws IOException {
        List<String> command = java(
                mainClass,
                Stream.concat(Stream.of("--configDir", folder.toString()), arguments.stream())
                        .toList());
        ChildProcess process = ChildProcess.start(
                ChildProcess.Spec.of(mainClass, command, folder, folder.resolve(processes.size() + ".log"))
                        .withEnvironment(environment));
        processes.add(process);
        return process;
    }

    private static List<String> java(String mainClass, List<String> arguments) throws IOException {
        List<String> options = new ArrayList<>(JavaProgram.SHORT_LIVED);
        options.addAll(List.of(
                "-Xmx768m",
                "-Dlog4j2.level=WARN",
                "--add-opens=java.base/java.lang=ALL-UNNAMED",
                "--add-opens=java.base/java.util=ALL-UNNAMED"));
        return JavaProgram.command(
                options,
                Files.readString(Tool.PROJECT.resolve("dev/flink-runtime/target/classpath.txt"))
                        .strip(),
                mainClass,
                arguments);
    }

    @Override
    public void close() {
        processes.forEach(ChildProcess::kill);
        rest.close();
    }
}
