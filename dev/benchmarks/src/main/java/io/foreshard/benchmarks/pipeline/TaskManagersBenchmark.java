package io.foreshard.benchmarks.pipeline;

import io.foreshard.benchmarks.measure.BenchmarkCommand;
import io.foreshard.benchmarks.measure.Limits;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.TimeScale;
import io.foreshard.flink.MigrationPlanner;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.KafkaOptions;
import io.foreshard.servers.KafkaServer;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.whatif.report.Report;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.flink.api.common.JobID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Checks that the results stay the same when the jobs are spread over a cluster. */
@Command(
        name = "task-managers",
        description = {
            "Runs the analyzer and then the planner over one access log, with two instances on one task manager and then on two.",
            "It fails unless counts, runs, scores and anomalies are equal, and moves are requested for exactly the customers who relocate. "
                    + "A third run has one instance, and must give the same counts, runs and moves."
        })
@SuppressWarnings("try") // closing a cluster may be interrupted, and then this process ends anyway
public final class TaskManagersBenchmark extends BenchmarkCommand {

    /** Scores and anomalies depend on the parallelism, because each instance learns priors and thresholds from its own share of the items. */
    private static final Set<String> EQUAL_AT_ANY_PARALLELISM = Set.of("counts", "runs", "moves");

    /** The whole log is a backlog by then. Nearer to its end, the moving clock would decide which accesses are still recent. */
    private static final Instant ANALYZER_CLOCK = Relocations.END.plus(Duration.ofHours(3));

    /** The last scores are fresh then. */
    private static final Instant PLANNER_CLOCK = Relocations.END.plus(Relocations.OVERDUE);

    /** The records of all runs are compared in memory. */
    private static final int MAX_CUSTOMERS = 10_000;

    @Option(names = "--customers", description = "each has one item; default ${DEFAULT-VALUE}")
    private int customers = 1_000;

    @Option(names = "--out", required = true, description = "output: the results as JSON")
    private Path out = Path.of("");

    /**
     * @param compared two instances on one task manager, and on two
     * @param rescaled one instance, and two on two task managers
     */
    record TaskManagersResult(
            int customers,
            long accesses,
            Map<String, OutputComparison> compared,
            Map<String, OutputComparison> rescaled) {}

    private enum ClusterShape {
        ONE_TASK_MANAGER(1, 2),
        TWO_TASK_MANAGERS(2, 1),
        ONE_INSTANCE(1, 1);

        final int taskManagers;
        final int slotsEach;

        ClusterShape(int taskManagers, int slotsEach) {
            this.taskManagers = taskManagers;
            this.slotsEach = slotsEach;
        }

        int parallelism() {
            return taskManagers * slotsEach;
        }
    }

    @Override
    protected void run(ProgressLog progress) throws Exception {
        Limits.check("--customers", customers, 100, MAX_CUSTOMERS);
        Relocations log = new Relocations(customers);
        try (TemporaryFolder folder = TemporaryFolder.create("task-managers");
                KafkaServer kafka = KafkaServer.start(folder.resolve("kafka"), KafkaOptions.single())) {
            progress.log("%,d accesses on one task manager", log.accesses());
            JobOutput one = runJobs(log, ClusterShape.ONE_TASK_MANAGER, kafka, folder.resolve("one"));
            progress.log("the same on two task managers");
            JobOutput two = runJobs(log, ClusterShape.TWO_TASK_MANAGERS, kafka, folder.resolve("two"));
            progress.log("the same with one instance");
            JobOutput single = runJobs(log, ClusterShape.ONE_INSTANCE, kafka, folder.resolve("single"));
            report(log, one, two, single);
            progress.log("one and two task managers give equal results");
        }
    }

    private void report(Relocations log, JobOutput one, JobOutput two, JobOutput single) throws Exception {
        Map<String, OutputComparison> compared = new LinkedHashMap<>(one.compareWith(two));
        compared.put("expected_moves", OutputComparison.of(log.expectedMoves(), two.moves()));
        Map<String, OutputComparison> rescaled = single.compareWith(two);
        Report.writeJson(new TaskManagersResult(customers, log.accesses(), compared, rescaled), out);
        requireAgreement("on one and two task managers", compared, compared.keySet());
        requireAgreement("with one and two instances", rescaled, EQUAL_AT_ANY_PARALLELISM);
    }

    private void requireAgreement(String where, Map<String, OutputComparison> compared, Set<String> kinds) {
        List<String> failed = compared.entrySet().stream()
                .filter(kind -> !kind.getValue().agrees())
                .map(Map.Entry::getKey)
                .filter(kinds::contains)
                .toList();
        if (!failed.isEmpty()) {
            throw new IllegalStateException(where + ", these results differ or are empty: " + failed + "; see " + out);
        }
    }

    /** The jobs take turns, so that each of them has to use every task manager. */
    private static JobOutput runJobs(Relocations log, ClusterShape shape, KafkaServer kafka, Path folder)
            throws Exception {
        String prefix = "on-" + shape.taskManagers + "x" + shape.slotsEach + ".";
        try (Topics topics = new Topics(kafka.bootstrapServers(), prefix, Encoding.AVRO);
                Cluster cluster = Cluster.ofTaskManagers(folder, shape.taskManagers, shape.slotsEach)) {
            analyze(cluster, analyzerConfiguration(topics, shape.parallelism()), topics, log);
            plan(cluster, plannerConfiguration(topics, shape.parallelism()), topics);
            return JobOutput.readFrom(topics);
        }
    }

    /** A checkpoint rounds what an instance has learned to the stored precision, so none may fall at a chance place in the log. */
    private static ForeshardConfiguration analyzerConfiguration(Topics topics, int parallelism) {
        Map<String, String> settings = new HashMap<>(LockstepFeed.SETTINGS);
        settings.put("analyzer.checkpointInterval", "1h");
        return topics.configuration(parallelism, new TimeScale(Instant.now(), ANALYZER_CLOCK, 1), settings);
    }

    /** No executor runs that would return credits. */
    private static ForeshardConfiguration plannerConfiguration(Topics topics, int parallelism) {
        Map<String, String> settings = Map.of(
                "planner.parallelism", Integer.toString(parallelism),
                "planner.creditsPerPartition", Integer.toString(MAX_CUSTOMERS),
                "controlGroup.share", "0");
        return topics.configuration(parallelism, new TimeScale(Instant.now(), PLANNER_CLOCK, 1), settings);
    }

    private static void analyze(Cluster cluster, ForeshardConfiguration configuration, Topics topics, Relocations log)
            throws Exception {
        JobID job = cluster.submit(PipelineJobs.ANALYZER, configuration);
        log.writeTo(new LockstepFeed(topics, cluster, job));
        IntStream.range(0, log.customers()).mapToObj(AccessLoad::customerOf).forEach(topics::sendQuery);
        topics.flush();
        cluster.await(job, () -> JobOutput.readDemands(topics).size() >= log.customers());
        flushAndCancel(cluster, job);
    }

    private static void plan(Cluster cluster, ForeshardConfiguration configuration, Topics topics) throws Exception {
        long records = topics.records(Topic.MOBILITY_SCORES)
                + topics.records(Topic.ACCESS_RUNS)
                + topics.records(Topic.ACCESS_ANOMALIES)
                + topics.records(Topic.CUSTOMER_QUERIES);
        JobID job = cluster.submit(MigrationPlanner.JOB, configuration);
        cluster.await(job, () -> count(job, "placement", "numRecordsIn") >= records);
        cluster.await(job, () -> hasAnsweredAllMoves(job));
        flushAndCancel(cluster, job);
    }

    private static boolean hasAnsweredAllMoves(JobID job) {
        return count(job, "admission", "plannerRequestsAdmitted") + count(job, "admission", "plannerRequestsRefused")
                >= count(job, "placement", "plannerMovesDecided");
    }

    /** An operator that is still starting has no counters, and has taken nothing. */
    private static long count(JobID job, String operator, String counter) {
        return JobMetrics.count(job, operator, counter).orElse(0);
    }

    /** A checkpoint completes only when Kafka has everything that the sinks have written. */
    private static void flushAndCancel(Cluster cluster, JobID job) throws Exception {
        var _ = cluster.checkpoint(job);
        cluster.cancel(job);
    }
}
