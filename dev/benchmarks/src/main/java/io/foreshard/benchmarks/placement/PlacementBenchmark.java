package io.foreshard.benchmarks.placement;

import io.foreshard.benchmarks.measure.BenchmarkCommand;
import io.foreshard.configuration.DurationText;
import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.forecast.ExpectedDemand;
import io.foreshard.core.forecast.series.SeriesFamily;
import io.foreshard.core.placement.PlacementSettings;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.whatif.AccessLog;
import io.foreshard.whatif.Assumptions;
import io.foreshard.whatif.EncodingOption;
import io.foreshard.whatif.RoundTrips;
import io.foreshard.whatif.StrategyCosts;
import io.foreshard.whatif.WhatIfResult;
import io.foreshard.whatif.report.Report;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What the planner's placement of a trace costs, beside sixteen fixed rules and the optimum. One thread. */
@Command(
        name = "placement",
        description = {
            "Replays a trace of accesses through the analyzer and the planner, and compares the cost of remote "
                    + "accesses and moves with sixteen fixed rules and with the optimum, which knows the future.",
            "The planner is shown with the default settings; without its threshold, cooldown and lead time; with "
                    + "each region's mean in place of the forecast, which shows what the forecast is worth; and with the policy threshold.",
            "An arrival is the first access after a change of region. It is served ahead if the data was moved there before it.",
            "Each item starts in the region of its first access."
        })
public final class PlacementBenchmark extends BenchmarkCommand {

    private static final int DAYS = 42;
    private static final String SHIPPED = "Foreshard";
    private static final String MEANS = "Foreshard, means in place of forecasts";
    private static final String THRESHOLD = "Foreshard with the policy threshold";
    private static final PlacementSettings DEFAULTS = SettingRecords.defaults(PlacementSettings.class);

    @Option(
            names = "--trace",
            description = "CSV with a header and columns timestamp_ms,customer_id,region,data_item, or another form "
                    + "that scripts/whatif reads; default: generated weeks in which demand moves between eight regions")
    private @Nullable Path trace;

    @Mixin
    private EncodingOption encoding = new EncodingOption();

    @Option(
            names = "--habit",
            description = "generate customers with this daily habit instead: ${COMPLETION-CANDIDATES}")
    private @Nullable DailyHabit habit;

    @Option(
            names = "--tenant",
            paramLabel = "USERS",
            description = "generate one tenant with so many users instead, whose demand leaves one region for another")
    private @Nullable Integer tenantUsers;

    @Option(
            names = "--move-duration",
            paramLabel = "DURATION",
            description = "how long a move of the planner or of a rule takes; default ${DEFAULT-VALUE}")
    private String moveDuration = "0s";

    @Option(
            names = "--log-delay",
            paramLabel = "DURATION",
            description = "how long after an access the planner and the rules learn of it; default ${DEFAULT-VALUE}")
    private String logDelay = "0s";

    @Option(
            names = "--model",
            description = "as analyzer.forecastFamily: ${COMPLETION-CANDIDATES}; default ${DEFAULT-VALUE}")
    private SeriesFamily model = Assumptions.DEFAULT.forecastFamily();

    @Option(names = "--seed", description = "of the generated trace; default ${DEFAULT-VALUE}")
    private long seed = 1;

    @Option(names = "--customers", description = "of the generated trace, with one item each; default ${DEFAULT-VALUE}")
    private int customers = 400;

    @Option(
            names = "--cost",
            description = "cost of a move in mean round trips between two regions, above 0; default: that of "
                    + "planner.moveCostRoundTrips")
    private double cost = DEFAULTS.moveCostRoundTrips();

    @Option(
            names = "--rtt",
            description = "CSV with a header and rows region,region,milliseconds; default: all regions are equally far "
                    + "apart")
    private @Nullable Path roundTrips;

    @Option(names = "--out", description = "output: the results as JSON")
    private @Nullable Path out;

    @Option(
            names = "--decisions",
            description = "output: the planner's moves without threshold, cooldown and lead time, as CSV "
                    + "timestamp_ms,customer_id,data_item,target_region; one with time t was decided from accesses up "
                    + "to t")
    private @Nullable Path decisions;

    @Override
    protected void run(ProgressLog progress) throws IOException {
        if (customers < 1 || customers > 10_000) {
            throw new IllegalArgumentException("--customers " + customers + ": expected 1 to 10,000");
        }
        if (tenantUsers != null && (tenantUsers < 1 || tenantUsers > 10_000)) {
            throw new IllegalArgumentException("--tenant " + tenantUsers + ": expected 1 to 10,000 users");
        }
        if (Stream.of(trace, habit, tenantUsers).filter(Objects::nonNull).count() > 1) {
            throw new IllegalArgumentException(
                    "--trace, --habit and --tenant each name the accesses: expected one of them");
        }
        Assumptions assumptions =
                new Assumptions(null, DurationText.parse(moveDuration), DurationText.parse(logDelay), model);
        AccessLog log = trace == null ? generate() : AccessLog.read(trace, encoding.charset(), progress::log);
        if (log.skipped().count() > 0) {
            progress.log("%s", log.skipped());
        }
        Topology topology = RoundTrips.read(roundTrips, log.regions());
        compare(log, new StrategyCosts(log, topology, cost, assumptions, progress::log));
    }

    private AccessLog generate() {
        if (tenantUsers != null) {
            return TenantLog.travelling(tenantUsers);
        }
        return habit == null ? Tides.generate(seed, DAYS, customers, 1) : habit.generate(seed, DAYS, customers);
    }

    private void compare(AccessLog log, StrategyCosts strategies) throws IOException {
        PlacementSettings shipped = DEFAULTS.withMoveCost(cost);
        TimedReplay replay = planTimed(log, strategies, shipped);
        List<StrategyCosts.Move> unhindered =
                strategies.plan("Foreshard without threshold, cooldown and lead time", settings(cost));
        if (decisions != null) {
            write(unhindered, decisions);
        }
        Map<String, ServedArrivals> served = new LinkedHashMap<>();
        served.put(SHIPPED, ServedArrivals.of(log, replay.moves()));
        served.put(MEANS, ServedArrivals.of(log, strategies.plan(MEANS, shipped, PlacementBenchmark::mean)));
        String name = trace == null ? "generated, seed " + seed : trace.toString();
        WhatIfResult result = strategies.result(name, true);
        strategies.plan(WhatIfResult.THRESHOLD, shipped.withRules(PlacementSettings.Rules.THRESHOLD));
        WhatIfResult all = strategies.result(name, true);
        report(all, replay, new PlacementFigures(result, PlacementFigures.named(THRESHOLD, all), served));
    }

    private void report(WhatIfResult all, TimedReplay replay, PlacementFigures figures) throws IOException {
        PrintWriter text = console().getOut();
        all.print(text);
        text.printf(
                Locale.ROOT,
                "Foreshard made %,d of its %,d moves ahead of demand. Its replay took %.1f s of CPU time.%n%n",
                replay.ahead(),
                replay.moves().size(),
                replay.cpuSeconds());
        figures.printArrivals(text);
        text.flush();
        if (out != null) {
            Report.writeJson(figures, out);
        }
    }

    private record TimedReplay(List<StrategyCosts.Move> moves, long ahead, double cpuSeconds) {}

    private static TimedReplay planTimed(AccessLog log, StrategyCosts strategies, PlacementSettings settings) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long startNanos = threads.getCurrentThreadCpuTime();
        List<StrategyCosts.Move> moves = strategies.plan(SHIPPED, settings);
        double cpuSeconds = (threads.getCurrentThreadCpuTime() - startNanos) / 1e9;
        return new TimedReplay(moves, MovesAhead.count(log, moves), cpuSeconds);
    }

    /** The planner's defaults, but only costs hold a move back. */
    static PlacementSettings settings(double cost) {
        return new PlacementSettings(
                DEFAULTS.rules(),
                0,
                DEFAULTS.benefitConfidence(),
                cost,
                DEFAULTS.moveCostPerMiB(),
                Duration.ZERO,
                Duration.ZERO,
                DEFAULTS.requestDeadline(),
                DEFAULTS.prefetchTimeToLive(),
                Duration.ofHours(1));
    }

    /** The same demand per hour, at any hour. */
    private static ExpectedDemand mean(ExpectedDemand forecast) {
        List<Region> regions = forecast.regions();
        float[][] means = new float[regions.size()][];
        float[] uncertainties = new float[regions.size()];
        for (int i = 0; i < means.length; i++) {
            means[i] = new float[] {(float) forecast.perHour(regions.get(i))};
            uncertainties[i] = (float) forecast.uncertainty(regions.get(i));
        }
        return new ExpectedDemand(0, Duration.ofHours(1).toMillis(), regions, means, uncertainties);
    }

    private static void write(List<StrategyCosts.Move> moves, Path decisions) throws IOException {
        try (PrintWriter file = new PrintWriter(Files.newBufferedWriter(decisions))) {
            file.println("timestamp_ms,customer_id,data_item,target_region");
            for (StrategyCosts.Move move : moves) {
                ItemId item = move.item();
                file.println(move.timeMillis() + "," + item.customerId() + "," + item.itemId() + ","
                        + move.target().name());
            }
            if (file.checkError()) {
                throw new IOException("cannot write " + decisions);
            }
        }
    }
}
