package io.foreshard.benchmarks.strict;

import io.foreshard.benchmarks.measure.BenchmarkCommand;
import io.foreshard.benchmarks.measure.Limits;
import io.foreshard.benchmarks.measure.Servers;
import io.foreshard.benchmarks.strict.ElementLoad.Operation;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.Release;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.stack.soak.Cores;
import io.foreshard.whatif.report.Report;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import redis.clients.jedis.Jedis;

/** Measures how the cost of a small command grows with the size of its collection. */
@Command(
        name = "elements",
        description =
                "Measures the CPU time of small commands on collections of 100 and of 100,000 elements: in a plain Redis, and through a sidecar "
                        + "on each kind of partition. One client sends one command after the other, and all stores sync every write to disk.",
        sortOptions = false)
public final class ElementsBenchmark extends BenchmarkCommand {
    private static final int SMALL = 100;
    private static final int LARGE = 100_000;
    private static final int TIMEOUT_MILLIS = 30_000;

    @Option(names = "--requests", description = "requests per command, size and round; default ${DEFAULT-VALUE}")
    private int requests = 500;

    @Option(
            names = "--rounds",
            description = "rounds that are measured, after two that are not; default ${DEFAULT-VALUE}")
    private int rounds = 4;

    @Option(names = "--out", required = true, description = "output: the results as JSON")
    private Path out = Path.of("");

    /** The CPU time of one command in all processes, without the JIT compiler. */
    record Cost(double smallMicros, double largeMicros, double growth) {}

    @Override
    protected void run(ProgressLog progress) throws Exception {
        Limits.check("--requests", requests, 10, 100_000);
        Limits.check("--rounds", rounds, 1, 1_000);
        Cores.require();
        Map<String, Cost> costs = new LinkedHashMap<>();
        try (TemporaryFolder folder = TemporaryFolder.create("elements");
                Servers servers = new Servers(folder.path())) {
            Ways ways = new Ways(servers, folder.path(), 1);
            for (Way way : List.of(
                    ways.redis("direct"),
                    ways.sidecarWithRedis("sidecar", Release.CURRENT),
                    ways.sidecarWithPostgres("postgres_sidecar", Release.CURRENT))) {
                progress.log("measuring %s", way.name());
                measure(way)
                        .forEach((operation, cost) ->
                                costs.put(operation.name().toLowerCase(Locale.ROOT) + "_" + way.name(), cost));
            }
        }
        Report.writeJson(costs, out);
        costs.forEach((name, cost) -> console()
                .getOut()
                .printf(
                        Locale.ROOT,
                        "%-30s %7.0f µs %7.0f µs %5.2f%n",
                        name,
                        cost.smallMicros(),
                        cost.largeMicros(),
                        cost.growth()));
    }

    private Map<Operation, Cost> measure(Way way) throws IOException {
        Map<Operation, Double> small = new EnumMap<>(Operation.class);
        Map<Operation, Double> large = new EnumMap<>(Operation.class);
        try (Jedis jedis =
                new Jedis("127.0.0.1", ((RedisClients) way.clients()).keys().port(), TIMEOUT_MILLIS)) {
            ElementLoad few = new ElementLoad(jedis, SMALL);
            ElementLoad many = new ElementLoad(jedis, LARGE);
            for (int round = -2; round < rounds; round++) {
                for (Operation operation : Operation.values()) {
                    double share = round < 0 ? 0 : 1.0 / rounds;
                    small.merge(operation, share * micros(way, few, operation), Double::sum);
                    large.merge(operation, share * micros(way, many, operation), Double::sum);
                }
                few.restore(requests);
                many.restore(requests);
            }
        }
        Map<Operation, Cost> costs = new EnumMap<>(Operation.class);
        small.forEach((operation, micros) -> {
            double ofLarge = Objects.requireNonNull(large.get(operation));
            costs.put(operation, new Cost(micros, ofLarge, micros == 0 ? 0 : ofLarge / micros));
        });
        return costs;
    }

    private double micros(Way way, ElementLoad load, Operation operation) throws IOException {
        Way.Cpu before = way.cpu();
        load.send(operation, requests);
        Way.Cpu used = way.cpu().since(before);
        return (used.proxy() + used.redis() + used.postgres()) * 1e6 / requests;
    }
}
