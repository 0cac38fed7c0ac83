package io.foreshard.stack;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.DeploymentOptions;
import org.apache.flink.configuration.JobManagerOptions;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** One JVM with a whole Flink in it, its web page, and the jobs: their own main methods, as Flink's CLI calls them. */
@Command(
        name = "embedded-flink",
        mixinStandardHelpOptions = true,
        description = "Runs the Flink jobs in a MiniCluster with its web page.")
// Closing a MiniCluster may be interrupted: then this process ends all the same.
@SuppressWarnings("try")
public final class EmbeddedFlink implements Callable<Integer> {

    private static final int SLOTS = 4;
    private static final String LOOPBACK = "127.0.0.1";

    /** Flink's own ten seconds are too few while a dozen other processes start. */
    private static final Map<String, String> SETTINGS =
            Map.of("pekko.ask.timeout", "1 min", "taskmanager.memory.managed.size", "64mb");

    @Option(names = "--config", required = true, description = "foreshard.yaml")
    private Path configuration = Path.of("foreshard.yaml");

    @Option(names = "--port", required = true, description = "Loopback port of the web page")
    private int port;

    @Option(names = "--state", required = true, description = "Folder of checkpoints and temporary files")
    private Path state = Path.of("flink");

    @Option(names = "-D", paramLabel = "KEY=VALUE", description = "A further setting of Flink")
    private Map<String, String> further = new HashMap<>();

    @Option(names = "--job", paramLabel = "CLASS", description = "Main class of a job; by default analyzer and planner")
    private List<String> jobs = new ArrayList<>(FlinkJobs.JOBS);

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new EmbeddedFlink()).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        CountDownLatch stop = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(stop::countDown, "stop"));
        Map<String, String> settings = FlinkSettings.common(state, port);
        settings.putAll(SETTINGS);
        settings.putAll(further);
        try (MiniCluster cluster = miniCluster(state, port, SLOTS, settings)) {
            cluster.start();
            JobEnvironment.sendJobsTo(settings);
            submitAll();
            stop.await();
        }
        return 0;
    }

    /**
     * One that listens on loopback only, and is not started yet.
     *
     * @param state folder of checkpoints and temporary files
     * @param port of the web page, 0 for any
     * @param further settings of Flink
     */
    public static MiniCluster miniCluster(Path state, int port, int slots, Map<String, String> further) {
        Map<String, String> settings = FlinkSettings.common(state, port);
        settings.putAll(further);
        return new MiniCluster(new MiniClusterConfiguration.Builder()
                .setConfiguration(Configuration.fromMap(settings))
                .setNumTaskManagers(1)
                .setNumSlotsPerTaskManager(slots)
                .build());
    }

    /** In a thread of its own: a job that finds itself at the bottom of the main thread ends the process. */
    private void submitAll() throws InterruptedException {
        try (Tasks submitter = new Tasks("submitter", 1)) {
            for (String job : jobs) {
                submitter.run(() -> submit(job));
            }
        }
    }

    private void submit(String job) {
        String[] arguments = {"--config", configuration.toString()};
        try {
            Class.forName(job).getMethod("main", String[].class).invoke(null, (Object) arguments);
        } catch (ReflectiveOperationException e) {
            throw new StackException("the job " + job + " was not accepted: " + e.getCause(), e);
        }
    }

    /** What the jobs get as their execution environment: the cluster of this JVM, by its own REST port. They see its settings, as in Flink's CLI. */
    private static final class JobEnvironment extends StreamExecutionEnvironment {

        static void sendJobsTo(Map<String, String> cluster) {
            initializeContextEnvironment(given -> {
                Configuration remote = Configuration.fromMap(cluster);
                remote.addAll(given);
                remote.set(DeploymentOptions.TARGET, "remote");
                remote.set(DeploymentOptions.ATTACHED, false);
                remote.set(JobManagerOptions.ADDRESS, LOOPBACK);
                return new StreamExecutionEnvironment(remote);
            });
        }
    }
}
