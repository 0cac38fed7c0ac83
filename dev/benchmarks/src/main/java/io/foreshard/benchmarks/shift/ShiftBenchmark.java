package io.foreshard.benchmarks.shift;

import io.foreshard.benchmarks.measure.BenchmarkCommand;
import io.foreshard.core.mobility.AnalyzerOptions;
import io.foreshard.core.mobility.ItemAnalyzer;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.whatif.report.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** False alarms per item and day of ordinary items at several configured rates, and how soon shifts, spikes and drops are found. One thread. */
@Command(
        name = "shift",
        description = {
            "Measures the alarms of items on generated demand (Poisson, negative binomial, bursts; daily "
                    + "curves; one to four regions; 0.2 to 100 accesses per hour).",
            "Delays are those of items with --rate accesses per hour, every third item, at one false alarm "
                    + "per item and 30 days."
        })
public final class ShiftBenchmark extends BenchmarkCommand {

    private static final int WARM_UP_DAYS = 30;
    private static final double[] RATES = {1.0 / 30, 1.0 / 7, 1};

    @Option(names = "--items", description = "items; default ${DEFAULT-VALUE}")
    private int items = 450;

    @Option(names = "--days", description = "days measured, after 30 days to learn; default ${DEFAULT-VALUE}")
    private int days = 30;

    @Option(names = "--rate", defaultValue = "20", description = "accesses per hour; default ${DEFAULT-VALUE}")
    private double rate = 1;

    @Option(names = "--seed", description = "default ${DEFAULT-VALUE}")
    private long seed = 11;

    @Option(names = "--json", description = "output: the results as JSON; default: standard output")
    private @Nullable Path json;

    @Override
    protected void run(ProgressLog progress) throws IOException {
        if (items < 9 || items > 100_000 || days < 1 || days > 1000 || !(rate >= 0.01 && rate <= 1000)) {
            throw new IllegalArgumentException("items " + items + ", days " + days + ", rate " + rate
                    + ": expected 9 to 100000, 1 to 1000, 0.01 to 1000");
        }
        Map<String, Object> report = new LinkedHashMap<>();
        report.put("items", items);
        report.put("days", days);
        report.put("rate", rate);
        report.put("seed", seed);
        report.put("foreshard", foreshard());
        String text = Report.toJson(report);
        if (json == null) {
            System.out.println(text);
        } else {
            Files.writeString(json, text + "\n");
        }
    }

    private Map<String, Object> foreshard() {
        Map<String, Object> report = new LinkedHashMap<>();
        for (double configured : RATES) {
            System.err.println("foreshard at " + configured + " false alarms per item and day ...");
            ItemAnalyzer analyzer = new ItemAnalyzer(options(configured));
            long start = System.nanoTime();
            Population population = new Population(items, rate, seed, analyzer);
            Map<String, Object> figures = falseAlarms(population, configured);
            figures.put("seconds", (System.nanoTime() - start) / 1e9);
            if (configured == RATES[0]) {
                figures.put("found", found(population));
            }
            report.put("one_in_" + Math.round(1 / configured) + "_days", figures);
        }
        return report;
    }

    private Map<String, Object> falseAlarms(Population population, double configured) {
        Tally learning = population.pass(WARM_UP_DAYS);
        Tally measured = population.pass(days);
        Map<String, Object> figures = new LinkedHashMap<>();
        figures.put("configured_per_item_day", configured);
        figures.put("while_learning_over_configured", learning.perItemDay() / configured);
        figures.put("groups", measured.report(configured));
        figures.put("kinds", measured.kinds());
        return figures;
    }

    private Map<String, Object> found(Population population) {
        System.err.println("injecting ...");
        Map<String, Object> report = new LinkedHashMap<>();
        for (Injection injection : Injection.values()) {
            Delays delays = population.inject(injection, rate, new SplittableRandom(seed + 1));
            report.put(injection.label(), delays.report());
        }
        return report;
    }

    private static AnalyzerOptions options(double falseAlarmsPerDay) {
        AnalyzerOptions d = AnalyzerOptions.defaults();
        return new AnalyzerOptions(
                d.windowSize(),
                d.historyWindows(),
                d.horizonWindows(),
                d.fit(),
                d.readWeight(),
                d.writeWeight(),
                d.demandFloorPerHour(),
                falseAlarmsPerDay,
                d.newRegionThreshold(),
                d.moveCost());
    }
}
