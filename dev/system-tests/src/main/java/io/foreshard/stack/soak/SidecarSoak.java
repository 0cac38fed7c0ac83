package io.foreshard.stack.soak;

import io.foreshard.core.Region;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.FlinkMode;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Progress;
import io.foreshard.stack.RegionDistances;
import io.foreshard.stack.StackOptions;
import io.foreshard.stack.StoreKind;
import io.foreshard.stack.report.CommandLines;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.whatif.report.Report;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Loads a sidecar for half an hour; its use of resources must not grow. */
@Command(
        name = "sidecar-soak",
        description = {
            "Starts two regions with a Redis partition and a sidecar each. One sidecar gets half of the "
                    + "GETs that it can answer, with Zipf-distributed keys. Other clients write, read and list items "
                    + "in both regions; they connect and disconnect, some in the middle of a request.",
            "Every minute it measures that sidecar's heap after a garbage collection, resident memory, "
                    + "threads and open files. Exits with 1 if one of them grew between the middle third of the run "
                    + "and the last one."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class SidecarSoak implements Callable<Integer> {

    private static final Region HERE = new Region("eu-west");
    private static final Region THERE = new Region("us-east");
    private static final Duration ROUND_TRIP = Duration.ofMillis(5);
    private static final int KEYS = 20_000;
    private static final int CONNECTIONS = 50;
    private static final int WARM_UP_REQUESTS = 100_000;
    private static final int MIN_MINUTES = 3;
    private static final int MAX_MINUTES = 24 * 60;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Option(names = "--minutes", defaultValue = "30", description = "minutes under load; default ${DEFAULT-VALUE}")
    private int minutes;

    @Option(names = "--out", description = "output: the results as JSON")
    private Optional<Path> out = Optional.empty();

    public static void main(String[] arguments) {
        System.exit(
                CommandLines.of(new SidecarSoak(), CommandLine.ExitCode.USAGE).execute(arguments));
    }

    @Override
    @SuppressWarnings("try") // nothing is lost when the folder stays
    public Integer call() throws Exception {
        if (minutes < MIN_MINUTES || minutes > MAX_MINUTES) {
            throw new IllegalArgumentException(
                    "--minutes " + minutes + ": expected " + MIN_MINUTES + " to " + MAX_MINUTES);
        }
        Cores.require();
        ProgressLog progress = new ProgressLog(spec.commandLine().getErr());
        progress.log("starting two regions");
        try (TemporaryFolder folder = TemporaryFolder.create("sidecar-soak");
                LocalStack stack = LocalStack.start(options(folder), Progress.SILENT)) {
            return soak(stack, folder.path(), progress) ? 0 : 1;
        }
    }

    /** Whether what the sidecar takes has stayed flat. */
    private boolean soak(LocalStack stack, Path folder, ProgressLog progress) throws Exception {
        long process = stack.component("sidecar " + HERE).describe().process().pid();
        int port = stack.sidecarPort(HERE);
        progress.log("writing " + KEYS + " keys");
        new Keys(port, KEYS).write();
        RedisBenchmark client = new RedisBenchmark(KEYS, CONNECTIONS);
        var _ = client.get(port, 1, WARM_UP_REQUESTS);
        double half = client.get(port, 1, WARM_UP_REQUESTS) / 2;
        progress.log("%.0f requests per second for %d minutes", half, minutes);
        OpenLoop openLoop = new OpenLoop(folder, KEYS, CONNECTIONS, half, 60 * minutes);
        ExecutorService clients = Executors.newCachedThreadPool();
        try (Visitors visitors = new Visitors(List.of(port, stack.sidecarPort(THERE)), KEYS, clients)) {
            Future<Map<String, Object>> load = clients.submit(() -> openLoop.run(port));
            List<Footprint> footprints = watch(process, load, progress);
            return report(half, load.get(), visitors, footprints, progress);
        } finally {
            clients.shutdownNow();
        }
    }

    private static List<Footprint> watch(long process, Future<?> load, ProgressLog progress) throws Exception {
        List<Footprint> footprints = new ArrayList<>();
        while (!load.isDone()) {
            try {
                var _ = load.get(1, TimeUnit.MINUTES);
            } catch (TimeoutException oneMinuteOn) {
                footprints.add(Footprint.of(process));
                progress.log(footprints.getLast().toString());
            }
        }
        return footprints;
    }

    /** @return whether it has stayed flat */
    private boolean report(
            double perSecond,
            Map<String, Object> load,
            Visitors visitors,
            List<Footprint> footprints,
            ProgressLog progress)
            throws IOException {
        // In the first third caches fill.
        int count = footprints.size();
        Footprint middle = Footprint.median(footprints.subList(count / 3, count * 2 / 3));
        Footprint last = Footprint.median(footprints.subList(count * 2 / 3, count));
        boolean flat = !last.hasGrownSince(middle);
        Map<String, Object> report = new LinkedHashMap<>();
        report.put("requests_per_s", perSecond);
        report.put("load", load);
        report.put("visits", visitors.visits());
        report.put("failed_visits", visitors.failures());
        report.put("middle", middle);
        report.put("last", last);
        report.put("flat", flat);
        report.put("every_minute", footprints);
        progress.log(
                "%s: %s in the middle third, %s in the last; %d visits, %d of them failed; GETs: %s",
                flat ? "flat" : "GROWN", middle, last, visitors.visits(), visitors.failures(), load);
        if (out.isPresent()) {
            Report.writeJson(report, out.get());
        }
        return flat;
    }

    private static StackOptions options(TemporaryFolder folder) {
        List<Region> regions = List.of(HERE, THERE);
        return StackOptions.defaults(folder.resolve("run")).with(stack -> {
            stack.regions = regions;
            stack.roundTrips = RegionDistances.between(regions, Map.of(HERE + ":" + THERE, ROUND_TRIP));
            stack.store = StoreKind.REDIS;
            stack.flink = FlinkMode.NONE;
            stack.executors = 0;
        });
    }
}
