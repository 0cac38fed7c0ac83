package io.foreshard.stack;

import io.foreshard.configuration.ConfigurationLoader;
import io.foreshard.core.Region;
import io.foreshard.core.TimeScale;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code scripts/stack up}. */
@Command(
        name = "up",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Starts the stack and stays in the foreground until Ctrl-C, or leaves it running with --detach.")
final class UpCommand extends FolderCommand {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--regions",
            split = ",",
            paramLabel = "REGION",
            description = "Regions, the control plane's first (default: us-east,eu-west,ap-northeast).")
    private List<String> regions =
            RegionDistances.DEFAULT_REGIONS.stream().map(Region::name).toList();

    @Mixin
    private RoundTripOption roundTrips = new RoundTripOption();

    @Option(names = "--store", description = "What keeps the data: postgres, redis or mixed (default: postgres).")
    private StoreKind store = StoreKind.POSTGRES;

    @Option(names = "--flink", description = "Where the jobs run: embedded, cluster or none (default: embedded).")
    private FlinkMode flink = FlinkMode.EMBEDDED;

    @Option(names = "--no-jobs", description = "With --flink cluster: submit no jobs, so that you can do it yourself.")
    private boolean withoutJobs;

    @Option(names = "--executors", paramLabel = "COUNT", description = "Migration executors, 0 to 9 (default: 2).")
    private int executors = 2;

    @Option(
            names = "--etcd-per-region",
            description = "Run an etcd member in each region, as far apart as the regions are.")
    private boolean etcdPerRegion;

    @Option(names = "--no-sidecars", negatable = true, description = "Leave the sidecars out.")
    private boolean withoutSidecars;

    @Option(
            names = "--time-scale",
            paramLabel = "FACTOR",
            description = "Event seconds for each second of the clock (default: 1).")
    private double timeScale = 1;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "An option of foreshard.yaml, e.g. planner.cooldown=5m.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "--log-mapping",
            paramLabel = "FILE",
            description =
                    "A YAML file with the section accessLogs, as 'foreshard whatif' prints it: the analyzer then reads that log.")
    private @Nullable Path logMapping;

    @Option(names = "--keep-data", description = "Continue with the data of the stack that ran in this folder before.")
    private boolean keepData;

    @Option(names = "--detach", description = "Return as soon as the stack is healthy and leave it running.")
    private boolean detach;

    /** For the supervisor that --detach starts: the starting process shows the components. */
    static final String DETACHED = "--detached";

    @Option(names = DETACHED, hidden = true)
    private boolean detached;

    @Override
    public Integer call() throws InterruptedException {
        if (detach) {
            return Detached.start(
                    folder(), spec.root().commandLine().getParseResult().originalArgs(), this::show);
        }
        Progress progress = new TerminalProgress(System.out);
        try (LocalStack stack = LocalStack.start(options(), progress)) {
            if (!detached) {
                show(stack.state());
                System.out.println(
                        "Running. Stop it with Ctrl-C, or from elsewhere with: " + Launcher.command("down", folder()));
            }
            new CountDownLatch(1).await();
        }
        return 0;
    }

    private void show(StackState state) {
        boolean complete = flink != FlinkMode.NONE && !withoutJobs && executors > 0 && !withoutSidecars;
        System.out.println(StatusText.table(state));
        System.out.println(StatusText.nextSteps(state.configuration(), complete));
    }

    private StackOptions options() {
        List<Region> all = regions.stream().map(Region::new).toList();
        return StackOptions.defaults(folder()).with(stack -> {
            stack.regions = all;
            stack.roundTrips = RegionDistances.between(all, roundTrips.given());
            stack.startsWithoutDelays = true;
            stack.store = store;
            stack.flink = flink;
            stack.submitsJobs = !withoutJobs;
            stack.executors = executors;
            stack.etcdPerRegion = etcdPerRegion;
            stack.sidecars = !withoutSidecars;
            stack.timeScale = scale();
            if (logMapping != null) {
                stack.accessLogs = ConfigurationLoader.loadPolicy(logMapping).accessLogs();
            }
            stack.settings.putAll(settings);
            stack.keepData = keepData;
        });
    }

    private TimeScale scale() {
        Instant now = Instant.now();
        return timeScale == 1 ? TimeScale.REAL : new TimeScale(now, now, timeScale);
    }
}
