package io.foreshard.benchmarks.sidecar;

import io.foreshard.benchmarks.measure.BenchmarkCommand;
import io.foreshard.benchmarks.measure.Servers;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.stack.soak.Cores;
import io.foreshard.whatif.report.Report;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Reads through a sidecar, from each tier that may answer, beside the same reads of a Redis, in one run. */
@Command(
        name = "sidecar",
        description = {
            "Starts its own etcd, Kafka, Redis and sidecar, and measures reads and writes of 512-byte strings under "
                    + "keys custN:x. Needs two cores: servers run on core 0, clients on core 1; etcd and, at a low "
                    + "priority, Kafka may use both.",
            "Groups: direct, a Redis alone; local, hits in the sidecar's own cache; redis, hits in the region's Redis, by a sidecar"
                    + " without a cache of its own; home, reads of a Redis partition in this region, by a sidecar without any cache."
                    + " The Redis behind a sidecar shares its core.",
            "get_p1 and get_p16 are requests per second by redis-benchmark (uniform keys) with pipelines of "
                    + "1 and 16, the median of all rounds; cpu_s_per_million_* is the CPU time of the server process. "
                    + "Each measurement of a sidecar follows one of direct, and ratios are medians over such pairs.",
            "p99_added_ms: an open-loop client (Zipf keys, latency from the moment a request was due) runs "
                    + "against direct and local in turn, at half of the slower one's rate with a pipeline of 1: the "
                    + "median difference of their p99. p99_added_median_window_ms compares the p99 of the median 50 ms "
                    + "instead, which stalls of the machine do not reach.",
            "writes_near, writes_far and writes_direct, with the group home: the median time of one client's pipeline of 1, 16 "
                    + "and 500 SETs, to a Redis partition nearby, to the same behind a proxy with a round trip of 80 ms, and "
                    + "to a Redis alone. set_p* create a customer each, and set_existing_p* overwrite items. Neither Redis writes to disk, "
                    + "and the sidecar has not compiled its code for writes yet. writes_*_warm are measured after it has, and "
                    + "writes_*_durable then with appendfsync always in both Redis servers."
        },
        sortOptions = false)
public final class SidecarBenchmark extends BenchmarkCommand {

    @Option(
            names = "--requests",
            description = "requests per measurement with a pipeline of 1; five times as many with 16; default "
                    + "${DEFAULT-VALUE}")
    private int requests = 200_000;

    @Option(names = "--keys", description = "number of keys; default ${DEFAULT-VALUE}")
    private int keys = 50_000;

    @Option(
            names = "--groups",
            split = ",",
            defaultValue = "local,redis,home",
            description = "measured beside direct: ${COMPLETION-CANDIDATES}; default ${DEFAULT-VALUE}")
    private Set<Group> groups = EnumSet.allOf(Group.class);

    @Option(names = "--connections", description = "connections of each client; default ${DEFAULT-VALUE}")
    private int connections = 50;

    @Option(names = "--rounds", description = "measurements of each; default ${DEFAULT-VALUE}")
    private int rounds = 5;

    @Option(
            names = "--short",
            description = "warm up for about 15 s instead of up to 90 s, measure at half load for 2 s instead of 10 s, "
                    + "and time half as many writes")
    private boolean shortened;

    @Option(
            names = "--quick",
            description = "few requests and keys, one round: a smoke test without meaningful figures")
    private boolean quick;

    @Option(names = "--out", required = true, description = "output: the results as JSON")
    private Path out = Path.of("");

    @Override
    protected void run(ProgressLog progress) throws Exception {
        SidecarPlan plan = plan();
        Cores.require();
        try (TemporaryFolder folder = TemporaryFolder.create("sidecar");
                Servers servers = new Servers(folder.path())) {
            SidecarDeployment deployment = new SidecarDeployment(servers, folder.path());
            Report.writeJson(new SidecarRun(plan, deployment, progress).measure(EnumSet.copyOf(groups)), out);
        }
    }

    private SidecarPlan plan() {
        if (quick) {
            return SidecarPlan.quick(connections);
        }
        SidecarPlan full = SidecarPlan.full(keys, requests, connections, rounds);
        return shortened ? full.shortened() : full;
    }
}
