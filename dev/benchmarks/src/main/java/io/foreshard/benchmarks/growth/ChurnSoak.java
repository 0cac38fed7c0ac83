package io.foreshard.benchmarks.growth;

import io.foreshard.benchmarks.measure.BenchmarkCommand;
import io.foreshard.benchmarks.measure.Limits;
import io.foreshard.core.TimeScale;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Progress;
import io.foreshard.stack.StackException;
import io.foreshard.stack.StackOptions;
import io.foreshard.stack.Tasks;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.whatif.report.Report;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code scripts/soak churn}: what a deployment stores must follow its live data, and not its history. */
@Command(
        name = "churn-soak",
        description = {
            "Starts three regions with both jobs, and sends a steady stream of keys that end: sessions, locks, tokens, rate windows and deleted customers. "
                    + "The stores keep an ended key for a minute, and etcd its history. An hour of the jobs' time passes in ten seconds.",
            "Every minute it measures each store, etcd, the compacted topics, both jobs' state and each heap. It fails if one of them is over a tenth "
                    + "larger in the last third of the run than in the middle one."
        },
        sortOptions = false)
public final class ChurnSoak extends BenchmarkCommand {
    private static final int MIN_MINUTES = 3;
    private static final int MAX_MINUTES = 24 * 60;
    /** Otherwise three of four full collections leave up to a twentieth of the old generation as it is, and that counts as live. */
    private static final String COLLECTS_ALL_GARBAGE = "-XX:MarkSweepDeadRatio=0";

    @Option(names = "--minutes", description = "minutes under load; default ${DEFAULT-VALUE}")
    private int minutes = 60;

    @Option(
            names = "--no-moves",
            description =
                    "leaves out the sessions that start abroad and the customers, so that no key needs a move or an entry in etcd")
    private boolean withoutMoves;

    @Option(names = "--out", description = "output: the sizes of each minute as JSON")
    private @Nullable Path out;

    @Override
    protected void run(ProgressLog progress) throws Exception {
        Limits.check("--minutes", minutes, MIN_MINUTES, MAX_MINUTES);
        ChurnResult result;
        try (TemporaryFolder folder = TemporaryFolder.create("churn-soak")) {
            progress.log("starting a stack in %s", folder.path());
            try (LocalStack stack = LocalStack.start(options(folder.resolve("run")), Progress.SILENT)) {
                result = watch(stack, folder.resolve("savepoints"), progress);
            }
        }
        if (out != null) {
            Report.writeJson(result, out);
        }
        List<SizeTrend> trends = SizeTrend.of(result.samples());
        console().getOut().println(SizeTrend.table(trends) + System.lineSeparator() + result.summary());
        console().getOut().flush();
        List<String> grown = trends.stream()
                .filter(SizeTrend::keepsGrowing)
                .map(SizeTrend::name)
                .toList();
        if (!grown.isEmpty()) {
            throw new StackException("these keep growing: " + String.join(", ", grown));
        }
    }

    private static StackOptions options(Path runFolder) {
        Instant now = Instant.now();
        return StackOptions.defaults(runFolder).with(stack -> {
            stack.timeScale = new TimeScale(now, now, ShortLivedKeysRun.COMPRESSION);
            stack.settings.put("shardMap.forgetAfter", "1m");
            // With the usual hour, etcd's history would still be filling up when the run ends.
            stack.etcdFlags = Map.of("auto-compaction-retention", "1m");
            stack.sidecarJvmOptions = List.of(COLLECTS_ALL_GARBAGE);
            stack.executorJvmOptions = List.of(COLLECTS_ALL_GARBAGE);
            stack.flinkJvmOptions = List.of("-Xmx1g", COLLECTS_ALL_GARBAGE);
        });
    }

    private ChurnResult watch(LocalStack stack, Path savepoints, ProgressLog progress) throws Exception {
        List<Map<String, Long>> samples = new ArrayList<>();
        try (ChurnLoad load = new ChurnLoad(stack.sidecarPort(GrowthPlan.REGIONS.get(1)), !withoutMoves);
                StackSizes sizes = new StackSizes(stack, savepoints);
                Tasks clients = new Tasks("churn", 1)) {
            long start = System.nanoTime();
            clients.start(() -> load.run(Duration.ofMinutes(minutes)));
            for (int minute = 1; minute <= minutes; minute++) {
                TimeUnit.NANOSECONDS.sleep(start + TimeUnit.MINUTES.toNanos(minute) - System.nanoTime());
                samples.add(sizes.measure());
                progress.log("minute %d of %d, in bytes: %s", minute, minutes, samples.get(minute - 1));
            }
            // A load that has failed or fallen behind would leave the sizes flat.
            clients.awaitAll(Duration.ofSeconds(6L * minutes));
            return ChurnResult.of(load.keysUsedIn(Duration.ofMinutes(minutes)), load.liveSessions(), samples);
        }
    }
}
