package io.foreshard.benchmarks.strict;

import io.foreshard.benchmarks.measure.BenchmarkCommand;
import io.foreshard.benchmarks.measure.Limits;
import io.foreshard.benchmarks.measure.Servers;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.Release;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.stack.soak.Cores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the requests that no cache can answer: through a sidecar, through a plain proxy, and at the store itself. */
@Command(
        name = "strict",
        description = {
            "Measures strict reads and writes of 512-byte strings through a sidecar. With a Redis partition it stands beside a plain "
                    + "Redis and the proxy nutcracker, and with a PostgreSQL partition beside a plain table. All stores sync every write to disk.",
            "It needs two cores: one for the servers, and one for the clients."
        },
        sortOptions = false)
public final class StrictBenchmark extends BenchmarkCommand {
    private enum Part {
        REDIS,
        POSTGRES,
        RELEASED
    }

    @Option(
            names = "--parts",
            split = ",",
            paramLabel = "PART",
            description = "redis, postgres, and released (the same sidecars of an earlier release); by default the "
                    + "first two, and released with --released")
    private Set<Part> parts = EnumSet.of(Part.REDIS, Part.POSTGRES);

    @Option(
            names = "--loads",
            split = ",",
            paramLabel = "LOAD",
            description = "get and set (50 connections), pipelined_set (16 at a time on each), single_get and "
                    + "single_set (one client, whose latency is measured); by default all")
    private Set<Load> loads = EnumSet.allOf(Load.class);

    @Option(
            names = "--requests",
            description =
                    "requests per measurement, of which a single client sends a quarter; default ${DEFAULT-VALUE}")
    private int requests = 20_000;

    @Option(names = "--keys", description = "number of keys; default ${DEFAULT-VALUE}")
    private int keys = 5_000;

    @Option(names = "--rounds", description = "measurements of which the median counts; default ${DEFAULT-VALUE}")
    private int rounds = 5;

    @Option(
            names = "--warm-up-seconds",
            description =
                    "how long the writes of many connections run between the compilers' work and the measurement; release 0.6 trims what a "
                            + "write has left after a minute; default ${DEFAULT-VALUE}")
    private int warmUpSeconds = 70;

    @Option(
            names = "--released",
            paramLabel = "FOLDER",
            description = "a built checkout of release 0.6 or later; for the part released, scripts/bench builds 0.6")
    private @Nullable Path released;

    @Option(names = "--out", required = true, description = "output: the results as JSON")
    private Path out = Path.of("");

    @Override
    protected void run(ProgressLog progress) throws Exception {
        Limits.check("--requests", requests, 100, 100_000_000);
        Limits.check("--keys", keys, 1, 500_000);
        Limits.check("--rounds", rounds, 1, 1_000);
        Limits.check("--warm-up-seconds", warmUpSeconds, 0, 3_600);
        if (!parts.contains(Part.REDIS) && !parts.contains(Part.POSTGRES)) {
            throw new IllegalArgumentException("--parts: expected redis, postgres or both among them");
        }
        Optional<Release> earlier = earlierRelease();
        Cores.require();
        StrictReport report = new StrictReport();
        // One kind of store runs at a time, so that the processes of the other do not take the core.
        for (Part store : EnumSet.of(Part.REDIS, Part.POSTGRES)) {
            if (parts.contains(store)) {
                measure(store, earlier, report, progress);
            }
        }
        report.print(console().getOut());
    }

    private Optional<Release> earlierRelease() {
        if (released == null && !parts.contains(Part.RELEASED)) {
            return Optional.empty();
        }
        if (released == null || !Files.isDirectory(released.resolve("cache-sidecar/target"))) {
            throw new IllegalArgumentException(
                    "--released: expected the folder of a built checkout of release 0.6 or later");
        }
        return Optional.of(Release.builtIn(released));
    }

    private void measure(Part store, Optional<Release> earlier, StrictReport report, ProgressLog progress)
            throws IOException, InterruptedException, SQLException {
        progress.log("starting the servers for %s", store.name().toLowerCase(Locale.ROOT));
        long self = ProcessHandle.current().pid();
        Cores.release(self);
        try (TemporaryFolder folder = TemporaryFolder.create("strict");
                Servers servers = new Servers(folder.path())) {
            Ways starter = new Ways(servers, folder.path(), keys);
            List<Way> ways = store == Part.REDIS ? toRedis(starter, earlier) : toPostgres(starter, earlier);
            Cores.putBehind(servers.kafka().processId());
            Cores.pin(self, Cores.CLIENT);
            for (Load load : EnumSet.copyOf(loads)) {
                Rounds taken = new Rounds(ways, load, load.requests(requests), progress);
                progress.log("%s: warming up", load.title());
                taken.warmUp(load.writes && !load.isSingle() ? warmUpSeconds : 0);
                progress.log("%s: measuring", load.title());
                report.add(load, taken.measure(rounds));
                report.write(out);
            }
        }
    }

    private static List<Way> toRedis(Ways ways, Optional<Release> earlier) throws IOException, InterruptedException {
        List<Way> all = new ArrayList<>(List.of(
                ways.redis("direct"),
                ways.nutcracker("nutcracker"),
                ways.sidecarWithRedis("sidecar", Release.CURRENT)));
        if (earlier.isPresent()) {
            all.add(ways.sidecarWithRedis("sidecar" + StrictReport.RELEASED, earlier.get()));
        }
        return all;
    }

    private static List<Way> toPostgres(Ways ways, Optional<Release> earlier)
            throws IOException, InterruptedException, SQLException {
        List<Way> all = new ArrayList<>(List.of(
                ways.postgres("postgres_direct"), ways.sidecarWithPostgres("postgres_sidecar", Release.CURRENT)));
        if (earlier.isPresent()) {
            all.add(ways.sidecarWithPostgres("postgres_sidecar" + StrictReport.RELEASED, earlier.get()));
        }
        return all;
    }
}
