package io.foreshard.benchmarks.growth;

import io.foreshard.benchmarks.measure.BenchmarkCommand;
import io.foreshard.benchmarks.measure.Limits;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.whatif.report.Report;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the whole system at several sizes, each on a stack of its own. */
@Command(
        name = "growth",
        description = {
            "Starts a stack with three regions for each number of customers, creates the customers, and plays their "
                    + "sessions in compressed time. A customer has one item, and a session of five accesses every three "
                    + "hours. A tenth of the customers have every second session in another region.",
            "It reports CPU per access, state per active customer, the size of etcd and its load when idle, the memory of "
                    + "each process, moves per second, and how long explain takes.",
            "A million customers need 12 GB of memory and about 45 minutes."
        },
        sortOptions = false)
public final class GrowthBenchmark extends BenchmarkCommand {
    private static final int MAX_CUSTOMERS = 10_000_000;

    @Option(
            names = "--customers",
            split = ",",
            paramLabel = "N",
            defaultValue = "10000,100000,1000000",
            description = "the sizes; default ${DEFAULT-VALUE}")
    private List<Integer> customers = List.of();

    @Option(
            names = "--active",
            description = "at most so many customers have sessions, which shortens a run that is to show only what "
                    + "the size of the map costs; by default all")
    private int active = MAX_CUSTOMERS;

    @Option(names = "--sessions", description = "sessions of each customer; default ${DEFAULT-VALUE}")
    private int sessions = 2;

    @Option(
            names = "--accesses-per-second",
            description = "the rate of the traffic, unless it would then be over within a minute; "
                    + "default ${DEFAULT-VALUE}")
    private int accessesPerSecond = 6_000;

    @Option(names = "--idle-seconds", description = "how long the idle deployment is watched; default ${DEFAULT-VALUE}")
    private int idleSeconds = 300;

    @Option(
            names = "--short-lived-keys",
            paramLabel = "N",
            description =
                    "instead, send N locks, tokens, rate windows and misses per second through a sidecar for "
                            + "16 hours of compressed time, and show the sizes of etcd, the stores and the jobs' state over time")
    private @Nullable Integer shortLivedKeys;

    @Option(names = "--out", required = true, description = "output: the results as JSON")
    private Path out = Path.of("");

    @Override
    protected void run(ProgressLog progress) throws Exception {
        if (shortLivedKeys != null) {
            runShortLivedKeys(shortLivedKeys, progress);
            return;
        }
        customers.forEach(size -> Limits.check("--customers", size, 100, MAX_CUSTOMERS));
        Limits.check("--active", active, 100, MAX_CUSTOMERS);
        Limits.check("--sessions", sessions, 2, 1000);
        Limits.check("--accesses-per-second", accessesPerSecond, 1, 1_000_000);
        Limits.check("--idle-seconds", idleSeconds, 1, 86_400);
        List<GrowthResult> results = new ArrayList<>();
        for (int size : customers) {
            GrowthPlan plan = new GrowthPlan(
                    size, Math.min(size, active), sessions, accessesPerSecond, Duration.ofSeconds(idleSeconds));
            try (TemporaryFolder folder = TemporaryFolder.create("growth")) {
                results.add(GrowthRun.measure(plan, folder.path(), progress));
            }
            results.sort(Comparator.comparingInt(GrowthResult::customers));
            Report.writeJson(results, out);
        }
        console().getOut().print(GrowthTable.of(results));
    }

    private void runShortLivedKeys(int perSecond, ProgressLog progress) throws Exception {
        Limits.check("--short-lived-keys", perSecond, 1, 10_000);
        try (TemporaryFolder folder = TemporaryFolder.create("growth")) {
            List<ShortLivedKeysRun.Sample> samples = ShortLivedKeysRun.measure(perSecond, folder.path(), progress);
            Report.writeJson(samples, out);
            console().getOut().print(ShortLivedKeysRun.table(samples));
        }
    }
}
