package io.foreshard.benchmarks.tables;

import io.foreshard.benchmarks.measure.BenchmarkCommand;
import io.foreshard.benchmarks.measure.Limits;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.servers.Await;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.FlinkMode;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Progress;
import io.foreshard.stack.StackOptions;
import io.foreshard.stack.chaos.EtcdCluster;
import io.foreshard.stack.report.Percentiles;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.stack.shop.Shop;
import io.foreshard.stack.shop.ShopCustomer;
import io.foreshard.whatif.report.Report;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** How long a customer's rows are frozen while they move between regions, in round trips. */
@Command(
        name = "pause",
        description = {
            "Starts three regions without the jobs, and moves customers of the shop in every direction, one at a time.",
            "A pause is the longest time in which neither database admits a transaction of the customer, as seen from beside each of them.",
            "It then times the first writes of new customers in each region."
        })
public final class PauseBenchmark extends BenchmarkCommand {

    private static final int PURCHASES = 20;
    private static final long PROBE_MILLIS = 3;

    /** These positions of regions, after the first region, cover all six directions. */
    private static final int[] TOUR = {1, 2, 0, 2, 1, 0};

    @Option(names = "--out", required = true, description = "output: JSON")
    private Path out = Path.of("");

    @Option(names = "--tours", description = "rounds of six moves, after one to warm up; default ${DEFAULT-VALUE}")
    private int tours = 4;

    @Option(
            names = "--etcd-per-region",
            description = "runs an etcd member in each region, with the leader beside the executor")
    private boolean etcdPerRegion;

    /** @param roundTrips the pause over the round trip between source and target */
    private record Move(String from, String to, double millis, double roundTrips) {}

    @Override
    protected void run(ProgressLog progress) throws IOException, InterruptedException, SQLException {
        Limits.check("--tours", tours, 1, 1_000);
        try (TemporaryFolder folder = TemporaryFolder.create("pause");
                LocalStack stack = LocalStack.start(options(folder.resolve("run")), Progress.SILENT)) {
            if (etcdPerRegion) {
                new EtcdCluster(stack)
                        .elect("etcd-"
                                + stack.configuration().controlPlaneRegions().get(0));
            }
            List<Move> moves = tour(stack, newCustomer(stack), progress).stream()
                    .skip(TOUR.length)
                    .toList();
            Map<String, Object> result = new LinkedHashMap<>();
            result.put("moves", moves);
            result.put("count", moves.size());
            result.put("millis", percentiles(moves, Move::millis));
            result.put("round_trips", percentiles(moves, Move::roundTrips));
            result.put("first_write_millis", new FirstWrites(stack).medianMillisByRegion(progress));
            Report.writeJson(result, out);
        }
    }

    private StackOptions options(Path runFolder) {
        return StackOptions.defaults(runFolder).with(options -> {
            options.flink = FlinkMode.NONE;
            options.executors = 1;
            options.etcdPerRegion = etcdPerRegion;
            options.settings.putAll(Shop.SETTINGS);
        });
    }

    private static ItemId newCustomer(LocalStack stack) {
        try (ForeshardDataSource shop =
                Shop.open(stack).dataSource(stack.configuration().regions().get(0))) {
            ShopCustomer customer = new ShopCustomer("traveller", shop);
            Await.atMost(Duration.ofMinutes(1))
                    .until(customer::failure, () -> customer.open(true).isPresent());
            for (int i = 0; i < PURCHASES; i++) {
                if (customer.buy(before -> {}) != ShopCustomer.Outcome.ACKNOWLEDGED) {
                    throw new IllegalStateException(customer.failure());
                }
            }
            return customer.item();
        }
    }

    private List<Move> tour(LocalStack stack, ItemId item, ProgressLog progress)
            throws InterruptedException, SQLException {
        ForeshardConfiguration configuration = stack.configuration();
        List<Move> moves = new ArrayList<>();
        Region from = configuration.regions().get(0);
        for (int i = 0; i < (tours + 1) * TOUR.length; i++) {
            Region to = configuration.regions().get(TOUR[i % TOUR.length]);
            double millis = pauseMillis(stack, item, from, to);
            moves.add(new Move(
                    from.name(),
                    to.name(),
                    millis,
                    millis / configuration.toTopology().roundTripMillis(from, to)));
            progress.log("%s to %s: %.0f ms", from, to, millis);
            from = to;
        }
        return moves;
    }

    /** The executor's own figure ends at the commit, but the target admits transactions only after its activation. */
    private static double pauseMillis(LocalStack stack, ItemId item, Region from, Region to)
            throws InterruptedException, SQLException {
        try (Connection source = connect(stack, from);
                Connection target = connect(stack, to)) {
            if (!admits(source, item) || admits(target, item)) {
                throw new IllegalStateException(item + " is not at home in " + from);
            }
            var move = CompletableFuture.supplyAsync(
                    () -> stack.installed()
                            .foreshard(stack.configurationFile(), "migrate", item.key(), "--to", to.name(), "--wait"),
                    Thread::startVirtualThread);
            long lastAdmitted = System.nanoTime();
            while (!move.isDone() && admits(source, item)) {
                lastAdmitted = System.nanoTime();
                Thread.sleep(PROBE_MILLIS);
            }
            while (!move.isDone() && !admits(target, item)) {
                Thread.sleep(PROBE_MILLIS);
            }
            double millis = (System.nanoTime() - lastAdmitted) / 1e6;
            if (move.join().exitCode() != 0 || !admits(target, item)) {
                throw new IllegalStateException(
                        "no move to " + to + ": " + move.join().output());
            }
            return millis;
        }
    }

    private static Connection connect(LocalStack stack, Region region) throws SQLException {
        return Shop.connect(stack.configuration().partitions().values().stream()
                .filter(partition -> partition.region().equals(region))
                .findAny()
                .orElseThrow());
    }

    private static boolean admits(Connection database, ItemId item) throws SQLException {
        try (PreparedStatement enter = database.prepareStatement("SELECT foreshard_tables.enter(?, ?)")) {
            enter.setString(1, item.itemId());
            enter.setString(2, item.customerId());
            return enter.execute();
        } catch (SQLException e) {
            if (RestlessWriter.ELSEWHERE.contains(e.getSQLState())) {
                return false;
            }
            throw e;
        }
    }

    private static Map<String, Double> percentiles(List<Move> moves, ToDoubleFunction<Move> figure) {
        double[] values = moves.stream().mapToDouble(figure).toArray();
        return Map.of("p50", Percentiles.nearestRank(values, 50), "p95", Percentiles.nearestRank(values, 95));
    }
}
