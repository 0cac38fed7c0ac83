package io.foreshard.benchmarks.pipeline;

import io.foreshard.benchmarks.measure.BenchmarkCommand;
import io.foreshard.benchmarks.measure.Limits;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.TimeScale;
import io.foreshard.flink.MigrationPlanner;
import io.foreshard.report.Report;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.KafkaOptions;
import io.foreshard.servers.KafkaServer;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.report.ProgressLog;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.flink.api.common.JobID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows which results stay the same when the jobs are spread over a cluster. */
@Command(
        name = "task-managers",
        description = {
            "Runs the analyzer and then the planner over one access log, first on one task manager and then on two, each with one slot.",
            "It fails unless both clusters count the same accesses, and request moves for exactly the customers who relocate. "
                    + "It also reports how far their scores, forecasts and anomalies agree."
        })
@SuppressWarnings("try") // closing a cluster may be interrupted, and then this process ends anyway
public final class TaskManagersBenchmark extends BenchmarkCommand {

    /** The other results depend on what an instance has learned from its share of the items, and on the batches in which it reads a backlog. */
    private static final List<String> MUST_AGREE = List.of("counts", "moves", "expected_moves");

    /** The records of both clusters are compared in memory. */
    private static final int MAX_CUSTOMERS = 10_000;

    @Option(names = "--customers", description = "each has one item; default ${DEFAULT-VALUE}")
    private int customers = 1_000;

    @Option(names = "--out", required = true, description = "output: the results as JSON")
    private Path out = Path.of("");

    record TaskManagersResult(
            int customers, long accesses, Map<String, OutputComparison> compared, double maxForecastDifference) {}

    @Override
    protected void run(ProgressLog progress) throws Exception {
        Limits.check("--customers", customers, 100, MAX_CUSTOMERS);
        Relocations log = new Relocations(customers);
        try (TemporaryFolder folder = TemporaryFolder.create("task-managers");
                KafkaServer kafka = KafkaServer.start(folder.resolve("kafka"), KafkaOptions.single())) {
            progress.log("%,d accesses on one task manager", log.accesses());
            JobOutput one = runJobs(log, 1, kafka, folder.resolve("one"));
            progress.log("the same on two task managers");
            JobOutput two = runJobs(log, 2, kafka, folder.resolve("two"));
            report(log, one, two);
            progress.log("the counts and the moves are equal");
        }
    }

    private void report(Relocations log, JobOutput one, JobOutput two) throws Exception {
        Map<String, OutputComparison> compared = new LinkedHashMap<>();
        compared.put("scores", OutputComparison.of(one.scores(), two.scores()));
        compared.put("final_scores", OutputComparison.of(one.finalScores(), two.finalScores()));
        compared.put("counts", OutputComparison.of(one.counts(), two.counts()));
        compared.put("anomalies", OutputComparison.of(one.anomalies(), two.anomalies()));
        compared.put("moves", OutputComparison.of(one.moves(), two.moves()));
        compared.put("expected_moves", OutputComparison.of(log.expectedMoves(), two.moves()));
        Report.writeJson(
                new TaskManagersResult(customers, log.accesses(), compared, one.maxForecastDifference(two)), out);
        List<String> failed = compared.entrySet().stream()
                .filter(kind ->
                        MUST_AGREE.contains(kind.getKey()) && !kind.getValue().agrees())
                .map(Map.Entry::getKey)
                .toList();
        if (!failed.isEmpty()) {
            throw new IllegalStateException("these results differ or are empty: " + failed + "; see " + out);
        }
    }

    /** The jobs take turns, so that each of them has to use every task manager. */
    private static JobOutput runJobs(Relocations log, int taskManagers, KafkaServer kafka, Path folder)
            throws Exception {
        try (Topics topics = new Topics(kafka.bootstrapServers(), "on-" + taskManagers + ".", Encoding.AVRO);
                Cluster cluster = Cluster.ofTaskManagers(folder, taskManagers)) {
            log.writeTo(topics);
            ForeshardConfiguration configuration = configuration(topics, taskManagers);
            analyze(cluster, configuration, topics, log);
            plan(cluster, configuration, topics);
            return JobOutput.readFrom(topics);
        }
    }

    /** No executor runs that would return credits. */
    private static ForeshardConfiguration configuration(Topics topics, int parallelism) {
        Map<String, String> settings = Map.of(
                "planner.parallelism", Integer.toString(parallelism),
                "planner.creditsPerPartition", Integer.toString(MAX_CUSTOMERS),
                "controlGroup.share", "0");
        return topics.configuration(parallelism, new TimeScale(Instant.now(), Relocations.PRESENT, 1), settings);
    }

    private static void analyze(Cluster cluster, ForeshardConfiguration configuration, Topics topics, Relocations log)
            throws Exception {
        JobID job = cluster.submit(PipelineJobs.ANALYZER, configuration);
        cluster.await(job, () -> count(job, JobMetrics.ANALYSIS, "accesses") >= log.accesses());
        cluster.await(job, () -> JobMetrics.watermark(job) >= Relocations.END.toEpochMilli() - 1);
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
        var unused = cluster.checkpoint(job);
        cluster.cancel(job);
    }
}
