package io.foreshard.stack;

import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.Disk;
import io.foreshard.servers.HealthCheck;
import io.foreshard.servers.LogTail;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Submits the jobs to a standalone cluster and stops them, by Flink's own command line. Not thread-safe. */
public final class FlinkJobs {

    /** Analyzer and planner, in the order of submission. */
    public static final List<String> JOBS =
            List.of("io.foreshard.flink.AccessPatternAnalyzer", "io.foreshard.flink.MigrationPlanner");

    private static final String CLI = "org.apache.flink.client.cli.CliFrontend";
    private static final Duration CLI_TIMEOUT = Duration.ofMinutes(7);
    private static final Duration JOBS_TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern JOB_ID = Pattern.compile("JobID ([0-9a-f]{32})");
    private static final Pattern SAVEPOINT = Pattern.compile("Savepoint completed. Path: (\\S+)");

    private final StackPlan plan;
    private final Map<String, String> running = new LinkedHashMap<>();

    FlinkJobs(StackPlan plan) {
        this.plan = plan;
    }

    /**
     * Once the cluster runs and all services too.
     *
     * @param savepoints to start from, by job
     */
    void submit(Path jar, Map<String, String> savepoints, Progress progress) throws InterruptedException {
        for (String job : JOBS) {
            List<String> words = new ArrayList<>(List.of("run", "-d", "-c", job));
            if (savepoints.containsKey(job)) {
                words.addAll(List.of("-s", savepoints.get(job)));
            }
            words.addAll(List.of(jar.toString(), "--config", plan.configurationFile.toString()));
            if (plan.options.kafkaLogin) {
                words.addAll(List.of("--set", "kafka.username=" + Components.KAFKA_SERVICES));
            }
            String id = perform("submit", job, words, JOB_ID);
            running.put(job, id);
            progress.note("Flink took " + job + " of " + jar.getFileName() + " as job " + id);
        }
        HealthCheck check = this::requireRunning;
        check.poll(JOBS_TIMEOUT).ifPresent(last -> {
            throw new StackException("the jobs do not run " + JOBS_TIMEOUT.toSeconds()
                    + " s after they were submitted: " + last + "; http://127.0.0.1:" + plan.flinkPort
                    + " shows why, as do the logs in " + plan.runFolder.resolve("logs"));
        });
    }

    private boolean requireRunning() throws IOException {
        List<FlinkRest.Job> jobs = new FlinkRest(plan.flinkPort).jobs();
        if (jobs.stream().filter(FlinkRest.Job::allTasksRun).count() < JOBS.size()) {
            throw new IOException(jobs.toString());
        }
        return true;
    }

    /** Stops both; their savepoints. */
    Map<String, String> stop() {
        Map<String, String> savepoints = new LinkedHashMap<>();
        running.forEach((job, id) -> savepoints.put(job, perform("stop", job, List.of("stop", id), SAVEPOINT)));
        running.clear();
        return savepoints;
    }

    /** Runs {@code flink WORDS}; the latest result, since earlier output of the same command is in the same log. */
    private String perform(String verb, String job, List<String> words, Pattern result) {
        String what = verb + "-" + job.substring(job.lastIndexOf('.') + 1);
        List<String> options = new ArrayList<>(StandaloneFlink.OPENED);
        options.add("-Xmx256m");
        Map<String, String> environment =
                Map.of("FLINK_CONF_DIR", FlinkSettings.folder(plan).toString());
        ChildProcess.Spec spec =
                new JvmProgram(CLI, words, options, Release::flinkClassPath, environment).spec(what, plan.runFolder);
        ChildProcess.run(spec, CLI_TIMEOUT);
        return result.matcher(Disk.attempt("read " + spec.log(), () -> Files.readString(spec.log())))
                .results()
                .reduce((earlier, later) -> later)
                .orElseThrow(() -> new StackException(what + " did not print " + result + LogTail.quote(spec.log())))
                .group(1);
    }
}
