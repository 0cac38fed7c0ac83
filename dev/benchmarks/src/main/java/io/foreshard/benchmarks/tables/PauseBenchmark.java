package io.foreshard.benchmarks.tables;

import io.foreshard.benchmarks.measure.BenchmarkCommand;
import io.foreshard.benchmarks.measure.Limits;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.report.Report;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.Await;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.FlinkMode;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Progress;
import io.foreshard.stack.StackOptions;
import io.foreshard.stack.TopicTail;
import io.foreshard.stack.report.Percentiles;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.stack.shop.Shop;
import io.foreshard.stack.shop.ShopCustomer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** How long a customer's rows are frozen while they move between regions, in round trips. */
@Command(
        name = "pause",
        description = {
            "Starts three regions without the jobs, and moves customers of the shop in every direction, one at a time.",
            "A pause is what the executor reports: from sending the freeze until the target's activation is answered."
        })
public final class PauseBenchmark extends BenchmarkCommand {

    private static final int PURCHASES = 20;

    /** These positions of regions, after the first region, cover all six directions. */
    private static final int[] TOUR = {1, 2, 0, 2, 1, 0};

    @Option(names = "--out", required = true, description = "output: JSON")
    private Path out = Path.of("");

    @Option(names = "--tours", description = "rounds of six moves, after one to warm up; default ${DEFAULT-VALUE}")
    private int tours = 4;

    /** @param roundTrips the pause over the round trip between source and target */
    private record Move(String from, String to, double millis, double roundTrips) {}

    @Override
    protected void run(ProgressLog progress) throws IOException, InterruptedException {
        Limits.check("--tours", tours, 1, 1_000);
        try (TemporaryFolder folder = TemporaryFolder.create("pause");
                LocalStack stack = LocalStack.start(
                        StackOptions.defaults(folder.resolve("run")).with(options -> {
                            options.flink = FlinkMode.NONE;
                            options.executors = 1;
                            options.settings.putAll(Shop.SETTINGS);
                        }),
                        Progress.SILENT)) {
            List<Move> moves = tour(stack, newCustomer(stack), progress).stream()
                    .skip(TOUR.length)
                    .toList();
            Report.writeJson(
                    Map.of(
                            "moves",
                            moves,
                            "count",
                            moves.size(),
                            "millis",
                            percentiles(moves, Move::millis),
                            "round_trips",
                            percentiles(moves, Move::roundTrips)),
                    out);
        }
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

    @SuppressWarnings("try") // the tail only has to run
    private List<Move> tour(LocalStack stack, ItemId item, ProgressLog progress) throws InterruptedException {
        ForeshardConfiguration configuration = stack.configuration();
        BlockingQueue<MigrationEvent> pauses = new LinkedBlockingQueue<>();
        Set<String> reported = new HashSet<>();
        List<Move> moves = new ArrayList<>();
        try (var tail = new TopicTail<>(configuration, Topic.MIGRATION_EVENTS, MigrationEvent.class, event -> {
            if (event.getPauseMicros() > 0 && reported.add(event.getMigrationId())) {
                pauses.add(event);
            }
        })) {
            Region from = configuration.regions().get(0);
            for (int i = 0; i < (tours + 1) * TOUR.length; i++) {
                Region to = configuration.regions().get(TOUR[i % TOUR.length]);
                var result = stack.installed()
                        .foreshard(stack.configurationFile(), "migrate", item.key(), "--to", to + "-1");
                MigrationEvent event = result.exitCode() == 0 ? pauses.poll(1, TimeUnit.MINUTES) : null;
                if (event == null) {
                    throw new IllegalStateException("no move to " + to + ": " + result.output());
                }
                double millis = event.getPauseMicros() / 1e3;
                moves.add(new Move(
                        from.name(),
                        to.name(),
                        millis,
                        millis / configuration.toTopology().roundTripMillis(from, to)));
                progress.log("%s to %s: %.0f ms", from, to, millis);
                from = to;
            }
        }
        return moves;
    }

    private static Map<String, Double> percentiles(List<Move> moves, ToDoubleFunction<Move> figure) {
        double[] values = moves.stream().mapToDouble(figure).toArray();
        return Map.of("p50", Percentiles.nearestRank(values, 50), "p95", Percentiles.nearestRank(values, 95));
    }
}
