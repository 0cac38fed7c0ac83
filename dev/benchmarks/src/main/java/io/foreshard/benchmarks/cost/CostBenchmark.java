package io.foreshard.benchmarks.cost;

import io.foreshard.benchmarks.measure.BenchmarkCommand;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.DirectStores;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Progress;
import io.foreshard.stack.Release;
import io.foreshard.stack.StackOptions;
import io.foreshard.stack.report.ProgressLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures what a request costs each process, beside an earlier release and beside doing without Foreshard. */
@Command(
        name = "cost",
        description = {
            "Measures the CPU time per request of every process, for one day of live traffic in compressed time. The items "
                    + "have six weeks of history, customers have 1 to 5,000 items, and nine in ten stay at home.",
            "It needs the machine for itself, and fails if requests were lost or a job did not keep up."
        },
        sortOptions = false)
public final class CostBenchmark extends BenchmarkCommand {
    private enum Part {
        CURRENT,
        RELEASED,
        PLAIN,
        BATCHES
    }

    @Option(
            names = "--parts",
            split = ",",
            paramLabel = "PART",
            description =
                    "current (this build), released (an earlier release), plain (PostgreSQL used directly, and a job "
                            + "that only counts), batches (writes beside a plain upsert); by default all, "
                            + "but released only with --released")
    private @Nullable Set<Part> chosenParts;

    @Option(names = "--requests-per-second", description = "the rate of the traffic; default ${DEFAULT-VALUE}")
    private int requestsPerSecond = 300;

    @Option(
            names = "--day-seconds",
            description = "how long a day takes; a longer one has more customers; default ${DEFAULT-VALUE}")
    private int daySeconds = 40;

    @Option(names = "--max-items", description = "the items of the largest customer; default ${DEFAULT-VALUE}")
    private int maxItems = 5_000;

    @Option(
            names = "--warm-up-seconds",
            description = "the traffic between history and measurement; default ${DEFAULT-VALUE}")
    private int warmUpSeconds = 60;

    @Option(
            names = "--lag-seconds",
            description = "how far the jobs may be behind when the day begins and ends; default ${DEFAULT-VALUE}")
    private int lagSeconds = 3;

    @Option(
            names = "--jfr",
            paramLabel = "FOLDER",
            description = "output: a flight recording of each JVM's measured day, which adds to its CPU time")
    private @Nullable Path recordings;

    @Option(
            names = "--released",
            paramLabel = "FOLDER",
            description =
                    "a built checkout of release 0.6 or later; for the part released, scripts/bench builds 0.6 by default")
    private @Nullable Path released;

    @Option(names = "--out", required = true, description = "output: the results as JSON")
    private Path out = Path.of("");

    /** The file is written after each part, so that a failure does not lose the parts before it. */
    @Override
    protected void run(ProgressLog progress) throws Exception {
        CostPlan plan = new CostPlan(requestsPerSecond, daySeconds, maxItems, warmUpSeconds, lagSeconds);
        CostReport report = new CostReport(plan);
        report.write(out);
        if (measures(Part.RELEASED)) {
            report.released = measure("released", earlierRelease(), plan, report, progress);
            report.write(out);
        }
        if (measures(Part.CURRENT)) {
            report.current = measure("current", Release.CURRENT, plan, report, progress);
            report.write(out);
        }
        if (measures(Part.PLAIN) || measures(Part.BATCHES)) {
            measureBaselines(plan, report, progress);
            report.write(out);
        }
        report.print(console().getOut());
        if (!report.doubts.isEmpty()) {
            throw new IllegalStateException("these figures are not valid:\n" + String.join("\n", report.doubts));
        }
    }

    private boolean measures(Part part) {
        return chosenParts != null ? chosenParts.contains(part) : part != Part.RELEASED || released != null;
    }

    private Release earlierRelease() {
        if (released == null || !Files.isDirectory(released.resolve("flink-jobs/target"))) {
            throw new IllegalArgumentException(
                    "--released: expected the folder of a built checkout of release 0.6 or later");
        }
        return Release.builtIn(released);
    }

    private SystemCost measure(String name, Release release, CostPlan plan, CostReport report, ProgressLog progress)
            throws Exception {
        progress.log("%s: starting a stack", name);
        try (TemporaryFolder folder = TemporaryFolder.create("cost");
                LocalStack stack = start(plan, folder, options -> CostStacks.useRelease(options, release));
                SystemRun run = new SystemRun(plan, stack, progress, doubt -> report.doubts.add(name + ": " + doubt))) {
            return run.measure(recordings == null ? null : recordings.resolve(name));
        }
    }

    private void measureBaselines(CostPlan plan, CostReport report, ProgressLog progress) throws Exception {
        progress.log("starting the servers alone");
        try (TemporaryFolder folder = TemporaryFolder.create("cost");
                LocalStack stack = start(plan, folder, CostBenchmark::removeServices);
                PlainTables tables = new PlainTables(stack, request -> {})) {
            tables.create(new RequestSequence(plan).creations());
            if (measures(Part.PLAIN)) {
                progress.log("plain: measuring PostgreSQL and the counting job");
                report.plain = PlainCost.measure(plan, stack, doubt -> report.doubts.add("plain: " + doubt));
            }
            if (measures(Part.BATCHES)) {
                progress.log("batches: measuring the store and a plain upsert");
                try (DirectStores stores = DirectStores.open(stack.configuration())) {
                    report.batches = new BatchedWrites(stack, stores, tables).measure();
                }
            }
        }
    }

    private static void removeServices(StackOptions options) {
        CostStacks.useRelease(options, Release.CURRENT);
        options.executors = 0;
        options.sidecars = false;
        options.kafkaOptimized = false; // It is not measured, and starts sooner this way.
    }

    private static LocalStack start(CostPlan plan, TemporaryFolder folder, Consumer<StackOptions> changes)
            throws InterruptedException {
        return LocalStack.start(CostStacks.options(plan, folder.path()).with(changes), Progress.SILENT);
    }
}
