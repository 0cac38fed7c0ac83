package io.foreshard.stack.upgrade;

import io.foreshard.core.Region;
import io.foreshard.stack.FlinkMode;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Release;
import io.foreshard.stack.StackOptions;
import io.foreshard.stack.StoreKind;
import io.foreshard.stack.TerminalProgress;
import io.foreshard.stack.chaos.LoadResult;
import io.foreshard.stack.report.CommandLines;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.stack.shop.Shop;
import io.foreshard.whatif.report.Report;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code scripts/upgrade-test}. */
@Command(
        name = "upgrade",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Starts a deployment of release 0.6 in two regions, with a table group, a policy, and clients that write and read while items migrate.",
            "Upgrades it to this build, goes back, and upgrades it again with sidecars before executors, as docs/operations/upgrade.md says.",
            "The stores forget ended keys from the first upgrade on.",
            "Exit code 0 if nothing was lost, doubled or stuck, 3 if something was, 1 if the run itself failed."
        })
public final class Upgrade implements Callable<Integer> {

    private static final int FAILED = 1;
    private static final int VIOLATED = 3;
    private static final Region NEAR = new Region("us-east");
    private static final Region FAR = new Region("eu-west");

    @Option(
            names = "--released",
            required = true,
            paramLabel = "FOLDER",
            description = "A built checkout of release 0.6; without this option, scripts/upgrade-test builds one")
    private Path released = Path.of("target", "released");

    @Option(names = "--json", description = "Print the result as JSON")
    private boolean json;

    @Option(names = "--seed", paramLabel = "S", description = "Seed of clients and migrations (default: 1)")
    private long seed = 1;

    @Option(
            names = "--run-folder",
            paramLabel = "FOLDER",
            description = "Folder for the data and logs of all processes (default: /tmp/foreshard-upgrade)")
    private Path runFolder = Path.of("/tmp/foreshard-upgrade");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    public static void main(String[] arguments) {
        System.exit(CommandLines.of(new Upgrade(), FAILED).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        long start = System.nanoTime();
        Release previous = Release.builtIn(released);
        LoadResult result;
        TerminalProgress starting = new TerminalProgress(System.err);
        try (LocalStack stack = LocalStack.start(options(previous), starting)) {
            ProgressLog progress = new ProgressLog(spec.commandLine().getErr());
            result = new UpgradeRun(stack, previous, progress).run(seed);
        }
        Map<String, Object> run = new LinkedHashMap<>();
        run.put("seconds", Duration.ofNanos(System.nanoTime() - start).toSeconds());
        Map<String, Object> report = result.report(run);
        System.out.println(json ? Report.toJson(report) : LoadResult.inWords(report));
        return result.isClean() ? 0 : VIOLATED;
    }

    /** Two partitions, a Flink cluster, and windows that end during the run. */
    private StackOptions options(Release previous) {
        return StackOptions.defaults(runFolder).with(stack -> {
            stack.regions = List.of(NEAR, FAR);
            stack.roundTrips = Map.of(NEAR, Map.of(FAR, Duration.ofMillis(12)));
            stack.store = StoreKind.POSTGRES;
            stack.settings.putAll(Shop.SETTINGS);
            stack.flink = FlinkMode.CLUSTER;
            stack.release = previous;
            stack.beforeInit = Forgetting::leaveOff;
            stack.settings.put("controlGroup.share", "0");
            stack.settings.put("shardMap.forgetAfter", "1m");
            stack.settings.put("executor.cooldown", "1s");
            stack.settings.put("executor.migrationDeadline", "30s");
            // With this deadline, most moves on probation end by themselves before the final audit would cancel them.
            stack.settings.put("planner.requestDeadline", "45s");
            stack.settings.put("sidecar.stalenessBound", UpgradeRun.STALENESS_BOUND.toMillis() + "ms");
            stack.settings.put("analyzer.window", ScoreWatch.WINDOW.toSeconds() + "s");
            stack.settings.put(
                    "analyzer.horizon", ScoreWatch.WINDOW.multipliedBy(12).toSeconds() + "s");
            stack.settings.put("analyzer.lateness", ScoreWatch.LATENESS.toSeconds() + "s");
        });
    }
}
