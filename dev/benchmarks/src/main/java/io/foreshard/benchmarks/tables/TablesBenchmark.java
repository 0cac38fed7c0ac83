package io.foreshard.benchmarks.tables;

import io.foreshard.benchmarks.measure.BenchmarkCommand;
import io.foreshard.benchmarks.measure.Limits;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.StoreCommand.Activate;
import io.foreshard.core.store.StoreCommand.DeleteReleased;
import io.foreshard.core.store.StoreCommand.Drop;
import io.foreshard.core.store.StoreCommand.Freeze;
import io.foreshard.core.store.StoreCommand.InstallShadow;
import io.foreshard.core.store.StoreCommand.Prepare;
import io.foreshard.core.store.StoreCommand.Release;
import io.foreshard.core.store.StoreCommand.Thaw;
import io.foreshard.core.store.StoreException;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.report.Percentiles;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.whatif.report.Report;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** What table groups cost an application: pauses by the size of a customer, and throughput with the fence and without. */
@Command(
        name = "tables",
        description = {
            "Starts two PostgreSQL that write to disk before they answer, and migrates customers of a shop between them, each beside a writer that never rests.",
            "A pause is the longest time between two purchases of the customer while it is migrated. It has no decision in etcd, and no round trips between regions.",
            "It includes every stall of the machine during a long copy; the cutover is only the wait in which purchases are refused.",
            "A customer that has grown by half is replaced with a new one.",
            "The fence: purchases per second on tables with it and without, in turns."
        })
public final class TablesBenchmark extends BenchmarkCommand {

    private static final PartitionId ONE = new PartitionId("one");
    private static final PartitionId TWO = new PartitionId("two");
    private static final int WARM_UP_ROUNDS = 50;
    private static final int ROUNDS = 400;

    /** Short, so that both sides meet the same disturbances of a shared machine. */
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    private static final int ATTEMPTS = 20;

    @Option(names = "--out", required = true, description = "output: JSON")
    private Path out = Path.of("");

    @Option(
            names = "--rows",
            split = ",",
            defaultValue = "1000,100000",
            description = "rows of the customers; default ${DEFAULT-VALUE}")
    private List<Long> sizes = List.of();

    @Option(names = "--moves", description = "for each size; default ${DEFAULT-VALUE}")
    private int moves = 20;

    private long epoch = 1;
    private long customer;
    private int givenUp;
    private double copySeconds;

    private record Pause(double longestMillis, double cutoverMillis) {}

    @Override
    protected void run(ProgressLog progress) throws IOException, SQLException, InterruptedException {
        Limits.check("--moves", moves, 1, 10_000);
        sizes.forEach(size -> Limits.check("--rows", size, 10, 100_000_000));
        Map<String, Object> report = new LinkedHashMap<>();
        try (TemporaryFolder folder = TemporaryFolder.create("tables");
                Shop one = new Shop(ONE, folder.path(), List.of(ONE, TWO), ONE);
                Shop two = new Shop(TWO, folder.path(), List.of(ONE, TWO), ONE)) {
            double ratio = throughputRatio(one);
            report.put("throughput_with_fence", ratio);
            log("fence: %.3f of the purchases without it", ratio);
            List<Object> pauses = new ArrayList<>();
            for (long rows : sizes) {
                pauses.add(pauses(List.of(one, two), rows));
            }
            report.put("pauses", pauses);
        }
        Report.writeJson(report, out);
    }

    private void log(String text, Object... arguments) {
        console().getErr().printf(text + "%n", arguments);
        console().getErr().flush();
    }

    /** Median over the rounds. */
    private static double throughputRatio(Shop shop) throws SQLException {
        shop.execute(
                "INSERT INTO customers (id, name) VALUES (0, 'Ann'); INSERT INTO plain.customers (id, name) VALUES (0, 'Ann')");
        try (Connection fenced = shop.connect();
                Connection plain = shop.connect();
                Statement statement = plain.createStatement()) {
            statement.execute("SET search_path = plain");
            fenced.setAutoCommit(false);
            plain.setAutoCommit(false);
            double[] ratios = new double[ROUNDS];
            for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
                boolean fencedFirst = round % 2 == 0;
                double first = perSecond(fencedFirst ? fenced : plain);
                double second = perSecond(fencedFirst ? plain : fenced);
                if (round >= 0) {
                    ratios[round] = fencedFirst ? first / second : second / first;
                }
            }
            return Percentiles.nearestRank(ratios, 50);
        }
    }

    private static double perSecond(Connection connection) throws SQLException {
        long start = System.nanoTime();
        int count = 0;
        while (System.nanoTime() - start < ROUND_NANOS) {
            Shop.purchase(connection, 0);
            count++;
        }
        return count * (double) TimeUnit.SECONDS.toNanos(1) / (System.nanoTime() - start);
    }

    private Map<String, Object> pauses(List<Shop> shops, long rows) throws InterruptedException, SQLException {
        List<Pause> all = new ArrayList<>();
        givenUp = 0;
        long largest = 0;
        try (Connection first = shops.get(0).connect();
                Connection second = shops.get(1).connect()) {
            first.setAutoCommit(false);
            second.setAutoCommit(false);
            while (all.size() < moves) {
                shops.get(0).addCustomer(++customer, rows);
                RestlessWriter writer = new RestlessWriter(List.of(first, second), customer);
                largest = Math.max(largest, moveUntilGrown(shops, writer, rows, all));
            }
        }
        double[] pauses = all.stream().mapToDouble(Pause::longestMillis).toArray();
        double cutoverP95 = Percentiles.nearestRank(
                all.stream().mapToDouble(Pause::cutoverMillis).toArray(), 95);
        double p50 = Percentiles.nearestRank(pauses, 50);
        double p95 = Percentiles.nearestRank(pauses, 95);
        log(
                "%,d rows, up to %,d in the end: pause p50 %.0f ms, p95 %.0f ms; cutover p95 %.0f ms; %d moves, %d given up",
                rows, largest, p50, p95, cutoverP95, moves, givenUp);
        Map<String, Object> report = new LinkedHashMap<>();
        report.put("rows", rows);
        report.put("rows_at_end", largest);
        report.put("moves", moves);
        report.put("given_up", givenUp);
        report.put("p50_ms", p50);
        report.put("p95_ms", p95);
        report.put("cutover_p95_ms", cutoverP95);
        report.put("max_ms", Percentiles.nearestRank(pauses, 100));
        return report;
    }

    /**
     * Moves the customer to and fro until the writer has added half to its size: a small one would soon be copied as a large one is.
     *
     * @return its rows in the end
     */
    private long moveUntilGrown(List<Shop> shops, RestlessWriter writer, long rows, List<Pause> pauses)
            throws InterruptedException, SQLException {
        Thread thread = new Thread(writer, "writer");
        thread.start();
        ItemId item = new ItemId(Long.toString(customer), Shop.GROUP);
        int home = 0;
        do {
            awaitPurchases(writer, thread);
            var _ = takePause(writer);
            if (move(shops.get(home), shops.get(1 - home), item)) {
                awaitPurchases(writer, thread);
                Pause pause = takePause(writer);
                pauses.add(pause);
                home = 1 - home;
                log(
                        "  move %d of %d: copied in %.1f s, pause %.0f ms, cutover %.0f ms",
                        pauses.size(), moves, copySeconds, pause.longestMillis(), pause.cutoverMillis());
            } else if (++givenUp > ATTEMPTS * moves) {
                throw new IllegalStateException("customer " + customer + " cannot be migrated");
            }
        } while (pauses.size() < moves && Shop.PURCHASE_ROWS * writer.purchases() < rows / 2);
        writer.stop();
        thread.join();
        long written = Shop.PURCHASE_ROWS * (rows / Shop.PURCHASE_ROWS + writer.purchases());
        long found = shops.get(home).ordersAndLines(customer);
        if (found != written) {
            throw new IllegalStateException("customer " + customer + " has " + found + " rows of " + written);
        }
        return found;
    }

    private static Pause takePause(RestlessWriter writer) {
        return new Pause(writer.takeLongestMillis(), writer.takeRefusedMillis());
    }

    /** Some, so that the writer is back in its rhythm. */
    private static void awaitPurchases(RestlessWriter writer, Thread thread) throws InterruptedException {
        long enough = writer.purchases() + 5;
        while (writer.purchases() < enough) {
            if (!thread.isAlive()) {
                throw new IllegalStateException("the writer has stopped");
            }
            TimeUnit.MILLISECONDS.sleep(1);
        }
    }

    /** The commands that an executor sends. */
    private boolean move(Shop source, Shop target, ItemId item) {
        Fence fence = new Fence(++epoch, 1);
        try {
            var copy = source.store().inspect(item).snapshot().orElseThrow();
            long start = System.nanoTime();
            target.obey(item, new InstallShadow(fence, copy, 1));
            copySeconds = (System.nanoTime() - start) / 1e9;
            CommandOutcome frozen = source.obey(item, new Freeze(fence));
            target.obey(item, new Prepare(fence, frozen.finalCopy().orElseThrow()));
        } catch (StoreException busy) {
            log("  given up: %s", String.valueOf(busy.getMessage()));
            source.obey(item, new Thaw(fence));
            target.obey(item, new Drop(fence));
            return false;
        }
        target.obey(item, new Activate(fence));
        source.obey(item, new Release(fence, target.id()));
        source.obey(item, new DeleteReleased(fence));
        return true;
    }
}
