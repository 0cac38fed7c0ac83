package io.foreshard.benchmarks.cost;

import io.foreshard.runtime.TextTable;
import io.foreshard.whatif.report.Report;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the parts of a run, and derives the ratios for which it has both sides. For one thread. */
final class CostReport {
    private final CostPlan plan;

    /** Each of these is a reason for which the figures cannot be trusted. */
    final List<String> doubts = new ArrayList<>();

    @Nullable
    SystemCost current;

    @Nullable
    SystemCost released;

    @Nullable
    PlainCost plain;

    BatchedWrites.@Nullable Cost batches;

    record Ratio(String title, double measured, double withCompiler) {}

    CostReport(CostPlan plan) {
        this.plan = plan;
    }

    Map<String, Ratio> ratios() {
        Map<String, Ratio> ratios = new LinkedHashMap<>();
        if (current != null && released != null) {
            Micros jobs = Micros.of(current, SystemCost.ANALYZER, SystemCost.PLANNER);
            ratios.put(
                    "jobs",
                    jobs.over(
                            Micros.of(released, SystemCost.ANALYZER, SystemCost.PLANNER),
                            "both jobs, over the earlier release"));
            Micros all = Micros.of(current, StackMeter.ALL);
            ratios.put("all", all.over(Micros.of(released, StackMeter.ALL), "all processes, over the earlier release"));
        }
        if (current != null && plain != null) {
            Micros counting = new Micros(plain.countingMicros(), plain.countingMicrosWithCompiler());
            ratios.put(
                    "analyzer",
                    Micros.of(current, SystemCost.ANALYZER).over(counting, "the analyzer, over the counting job"));
        }
        if (batches != null) {
            double ratio = batches.storeMicrosPerWrite() / batches.plainMicrosPerWrite();
            ratios.put("batches", new Ratio("batched writes, over a plain upsert", ratio, ratio));
        }
        return ratios;
    }

    private record Micros(double withoutCompiler, double withCompiler) {
        static Micros of(SystemCost cost, String... parts) {
            return new Micros(
                    Stream.of(parts)
                            .map(cost::of)
                            .mapToDouble(SystemCost.Use::microsPerRequest)
                            .sum(),
                    Stream.of(parts)
                            .map(cost::of)
                            .mapToDouble(SystemCost.Use::microsWithCompiler)
                            .sum());
        }

        Ratio over(Micros baseline, String title) {
            return new Ratio(title, withoutCompiler / baseline.withoutCompiler, withCompiler / baseline.withCompiler);
        }
    }

    /** Extrapolates in proportion to 1,000 requests per second and a million customers. Kafka's gigabytes are those of one day and one replica. */
    Map<String, Double> sizing(SystemCost cost) {
        Map<String, Double> sizing = new TreeMap<>();
        cost.processes().forEach((part, use) -> sizing.put(part + "_cores", use.microsPerRequest() * 1_000 / 1e6));
        double items = 1e6 * plan.items() / plan.customers();
        cost.stateBytesPerItem().forEach((job, bytes) -> sizing.put(job + "_gigabytes", bytes * items / 1e9));
        sizing.put(
                "kafka_gigabytes",
                cost.kafkaBytesPerRequest() * 1_000 * Duration.ofDays(1).toSeconds() / 1e9);
        return sizing;
    }

    /** A part that was not measured is null. */
    void write(Path file) throws IOException {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("plan", plan);
        json.put("customers", plan.customers());
        json.put("items", plan.items());
        json.put("current", current);
        json.put("released", released);
        json.put("plain", plain);
        json.put("batches", batches);
        json.put("ratios", ratios());
        json.put("sizing", current == null ? null : sizing(current));
        json.put("doubts", doubts);
        Report.writeJson(json, file);
    }

    void print(PrintWriter out) {
        if (current != null) {
            printSystem("this build", current, out);
        }
        if (released != null) {
            printSystem("the earlier release", released, out);
        }
        if (plain != null) {
            out.printf(
                    "Per request, PostgreSQL alone takes %.0f us, and the counting job %.0f us.%n",
                    plain.postgresMicros(), plain.countingMicros());
        }
        if (batches != null) {
            out.printf(
                    "A write in a batch takes PostgreSQL %.0f us, and %.0f us as a plain upsert.%n",
                    batches.storeMicrosPerWrite(), batches.plainMicrosPerWrite());
        }
        if (!ratios().isEmpty()) {
            TextTable table = new TextTable("CPU time of", "measured", "with the JIT compiler");
            ratios().values()
                    .forEach(ratio -> table.add(row(ratio.title(), 2, ratio.measured(), ratio.withCompiler())));
            table.print(out);
        }
        out.flush();
    }

    private static void printSystem(String title, SystemCost cost, PrintWriter out) {
        TextTable table =
                new TextTable(title, "CPU us per request", "with the JIT compiler", "idle ms per second", "memory, MB");
        cost.processes()
                .forEach((part, use) -> table.add(row(
                        part,
                        0,
                        use.microsPerRequest(),
                        use.microsWithCompiler(),
                        use.idleMillisPerSecond(),
                        use.memoryMegabytes())));
        table.print(out);
        out.printf("Kafka gets %.0f bytes per request.%n%n", cost.kafkaBytesPerRequest());
    }

    private static String[] row(String title, int decimals, double... figures) {
        Stream<String> cells =
                Arrays.stream(figures).mapToObj(figure -> String.format(Locale.ROOT, "%,." + decimals + "f", figure));
        return Stream.concat(Stream.of(title), cells).toArray(String[]::new);
    }
}
