package io.foreshard.benchmarks.sidecar;

import io.foreshard.benchmarks.measure.BenchmarkCommand;
import io.foreshard.benchmarks.measure.Limits;
import io.foreshard.benchmarks.measure.ProcessCpu;
import io.foreshard.benchmarks.measure.Program;
import io.foreshard.benchmarks.measure.Servers;
import io.foreshard.benchmarks.measure.Stopwatch;
import io.foreshard.runtime.TextTable;
import io.foreshard.servers.Programs;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.stack.soak.Cores;
import io.foreshard.stack.soak.Keys;
import io.foreshard.stack.soak.RedisBenchmark;
import io.foreshard.whatif.report.Report;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the requests that no cache can answer: through a sidecar, through a plain proxy, and at the store itself. */
@Command(
        name = "strict",
        description = {
            "Measures strict reads and writes of 512-byte strings through a sidecar with a Redis partition, beside a plain "
                    + "Redis and beside the proxy nutcracker in front of it. Both stores sync every write to disk.",
            "It needs two cores: one for the servers, and one for 50 connections of redis-benchmark without pipelining."
        },
        sortOptions = false)
public final class StrictBenchmark extends BenchmarkCommand {
    private static final int CONNECTIONS = 50;
    private static final int ROUNDS = 3;

    @Option(names = "--requests", description = "requests per measurement; default ${DEFAULT-VALUE}")
    private int requests = 20_000;

    @Option(names = "--keys", description = "number of keys; default ${DEFAULT-VALUE}")
    private int keys = 5_000;

    @Option(names = "--warm-up-seconds", description = "how long the sidecar warms up; default ${DEFAULT-VALUE}")
    private int warmUpSeconds = 40;

    @Option(names = "--out", required = true, description = "output: the results as JSON")
    private Path out = Path.of("");

    /** A way to the data, with the processes in front of Redis and those of Redis. */
    private record Way(String name, int port, List<Long> proxies, List<Long> stores) {}

    /** The CPU times are per request, and without the JIT compiler. */
    record Figures(double perSecond, double proxyMicros, double redisMicros) {}

    private interface Load {
        double perSecond(int port, int pipeline, int requests) throws IOException, InterruptedException;
    }

    @Override
    protected void run(ProgressLog progress) throws Exception {
        Limits.check("--requests", requests, 100, 100_000_000);
        Limits.check("--keys", keys, 1, 500_000);
        Limits.check("--warm-up-seconds", warmUpSeconds, 0, 3_600);
        Cores.require();
        Path nutcracker = Programs.require("nutcracker", "nutcracker");
        progress.log("starting the servers");
        try (TemporaryFolder folder = TemporaryFolder.create("strict");
                Servers servers = new Servers(folder.path())) {
            SidecarDeployment deployment = new SidecarDeployment(servers, folder.path());
            Program proxy = deployment.startProxy(nutcracker);
            Program sidecar = servers.opened(deployment.startStrictSidecar());
            progress.log("warming up");
            prepare(deployment, sidecar);
            progress.log("measuring");
            report(measure(ways(deployment, proxy, sidecar), sidecar));
        }
    }

    private static List<Way> ways(SidecarDeployment deployment, Program proxy, Program sidecar) {
        List<Long> direct = List.of(deployment.direct().processId());
        List<Long> homeAndCache =
                List.of(deployment.backingProcess(Group.HOME), deployment.backingProcess(Group.REDIS));
        return List.of(
                new Way("direct", deployment.direct().port(), List.of(), direct),
                new Way("nutcracker", proxy.port(), List.of(proxy.processId()), direct),
                new Way("sidecar", sidecar.port(), List.of(sidecar.processId()), homeAndCache));
    }

    private void prepare(SidecarDeployment deployment, Program sidecar) throws IOException, InterruptedException {
        Cores.release(sidecar.processId());
        new Keys(deployment.direct().port(), keys).write();
        new Keys(sidecar.port(), keys).write();
        deployment.syncEveryWrite(true);
        for (Stopwatch since = new Stopwatch(); since.seconds() < warmUpSeconds; ) {
            for (Load load : loads().values()) {
                var unused = load.perSecond(sidecar.port(), 1, requests / 2);
            }
        }
        Cores.pin(sidecar.processId(), Cores.SERVER);
    }

    private Map<String, Load> loads() {
        RedisBenchmark client = new RedisBenchmark(keys, CONNECTIONS);
        return new TreeMap<>(Map.<String, Load>of("get", client::get, "set", client::set));
    }

    /** The ways take turns, and each is reported with its round of median throughput. */
    private Map<String, Figures> measure(List<Way> ways, Program sidecar) throws IOException, InterruptedException {
        Served before = Served.of(sidecar.port(), Group.HOME);
        Map<String, List<Figures>> rounds = new TreeMap<>();
        for (Map.Entry<String, Load> load : loads().entrySet()) {
            for (int round = 0; round < ROUNDS; round++) {
                for (Way way : ways) {
                    rounds.computeIfAbsent(load.getKey() + "_" + way.name(), name -> new ArrayList<>())
                            .add(sample(way, load.getValue()));
                }
            }
        }
        if (Served.of(sidecar.port(), Group.HOME).shareSince(before) < 1) {
            throw new IllegalStateException("not all of the sidecar's strict reads were answered by the home");
        }
        Map<String, Figures> medians = new TreeMap<>();
        rounds.values().forEach(all -> all.sort(Comparator.comparingDouble(Figures::perSecond)));
        rounds.forEach((name, sorted) -> medians.put(name, sorted.get(ROUNDS / 2)));
        return medians;
    }

    private Figures sample(Way way, Load load) throws IOException, InterruptedException {
        double proxies = micros(way.proxies());
        double stores = micros(way.stores());
        double perSecond = load.perSecond(way.port(), 1, requests);
        return new Figures(
                perSecond, (micros(way.proxies()) - proxies) / requests, (micros(way.stores()) - stores) / requests);
    }

    private static double micros(List<Long> processIds) throws IOException {
        double seconds = 0;
        for (long id : processIds) {
            seconds += ProcessCpu.seconds(id) - ProcessCpu.compilerSeconds(id);
        }
        return seconds * 1e6;
    }

    private void report(Map<String, Figures> results) throws IOException {
        TextTable table = new TextTable("request", "per second", "CPU us in the proxy", "CPU us in Redis");
        results.forEach((name, figures) -> table.add(
                name, whole(figures.perSecond()), whole(figures.proxyMicros()), whole(figures.redisMicros())));
        table.print(console().getOut());
        Report.writeJson(results, out);
    }

    private static String whole(double figure) {
        return String.format(Locale.ROOT, "%,.0f", figure);
    }
}
