package io.foreshard.benchmarks.pipeline;

import io.foreshard.benchmarks.measure.BenchmarkCommand;
import io.foreshard.benchmarks.measure.Limits;
import io.foreshard.servers.KafkaOptions;
import io.foreshard.servers.KafkaServer;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.whatif.report.Report;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The analyzer on a real Kafka, beside a job that only decodes the same topic, in one run. */
@Command(
        name = "pipeline",
        description = {
            "Writes the accesses of --windows hours to its own Kafka. Backlog: the analyzer's job reads them at full "
                    + "speed, and so does a job that only decodes the same topic, the ceiling. Accesses of a backlog "
                    + "cost less than those of live load.",
            "Live: accesses arrive in real time at a part of that speed, and latencies are measured: of scores from the "
                    + "end of their window in the log, which comes analyzer.lateness after the window's time, and of "
                    + "scores after an unexpected access from that access. If kept_up is false, the job was behind, and "
                    + "the latencies are those of its queue: lower --live-percent.",
            "Both jobs run in this process, after a warm-up; CPU time is that of the whole process, without "
                    + "Kafka. With --parallelism above 1 the backlog is also read with one instance: events_per_s_1, "
                    + "parallel_speedup."
        },
        sortOptions = false)
public final class PipelineBenchmark extends BenchmarkCommand {

    @Option(names = "--events", description = "accesses; default ${DEFAULT-VALUE}")
    private long events = 2_400_000;

    @Option(names = "--keys", description = "items, one per customer; default ${DEFAULT-VALUE}")
    private int keys = 20_000;

    @Option(names = "--windows", description = "hours of event time; default ${DEFAULT-VALUE}")
    private int windows = 24;

    @Option(
            names = "--session-length",
            description = "accesses of one item that follow each other within seconds; default ${DEFAULT-VALUE}")
    private int sessionLength = 1;

    @Option(
            names = "--encoding",
            defaultValue = "avro",
            description = "${COMPLETION-CANDIDATES}; default ${DEFAULT-VALUE}")
    private Encoding encoding = Encoding.AVRO;

    @Option(
            names = "--state",
            defaultValue = "heap",
            description = "${COMPLETION-CANDIDATES}; default ${DEFAULT-VALUE}")
    private Cluster.StateKind state = Cluster.StateKind.HEAP;

    @Option(names = "--parallelism", description = "parallel instances of both jobs; default ${DEFAULT-VALUE}")
    private int parallelism = 1;

    @Option(
            names = "--live-percent",
            description = "rate of the live accesses, in percent of the backlog's; 0 leaves them out; default "
                    + "${DEFAULT-VALUE}")
    private int livePercent = 50;

    @Option(names = "--seed", description = "seed of the accesses; default ${DEFAULT-VALUE}")
    private long seed = 1;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "an option of foreshard.yaml for both jobs; may be repeated")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(names = "--out", required = true, description = "output: the results as JSON")
    private Path out = Path.of("");

    @Override
    @SuppressWarnings("try") // nothing is lost when the folder stays
    protected void run(ProgressLog progress) throws Exception {
        LoadShape shape = new LoadShape(events, keys, windows, sessionLength);
        Limits.check("--parallelism", parallelism, 1, 64);
        Limits.check("--live-percent", livePercent, 0, 100);
        PipelinePlan plan = new PipelinePlan(shape, encoding, state, parallelism, livePercent / 100.0, seed, settings);
        try (TemporaryFolder folder = TemporaryFolder.create("pipeline");
                KafkaServer kafka = KafkaServer.start(
                        folder.resolve("kafka"),
                        KafkaOptions.single().withHeap("768m").withOptimization());
                Cluster cluster = new Cluster(folder.resolve("flink"), state, parallelism)) {
            Report.writeJson(new PipelineRun(plan, cluster, progress).measure(kafka.bootstrapServers()), out);
        }
    }
}
