package io.foreshard.whatif;

import io.foreshard.configuration.BoundedKeys;
import io.foreshard.configuration.ConfigurationException;
import io.foreshard.configuration.ConfigurationLoader;
import io.foreshard.configuration.PolicyConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.placement.PlacementSettings;
import io.foreshard.runtime.ExpectedFailures;
import io.foreshard.whatif.files.LogFile;
import io.foreshard.whatif.report.Report;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code foreshard whatif} and {@code scripts/whatif}: replays access logs, and answers whether Foreshard would have helped. One thread. */
@Command(
        name = "whatif",
        sortOptions = false,
        description = {
            "Replays your access logs and answers whether Foreshard would have helped. It needs no deployment.",
            "",
            LogInput.FORMATS,
            ""
        },
        footer = {
            "",
            "Examples:",
            "  foreshard whatif requests.jsonl --home us-east",
            "  foreshard whatif us-east=virginia.log eu-west=dublin.log.gz \\",
            "      --customer 'path ~ ^/shops/([^/]+)'"
        },
        mixinStandardHelpOptions = true)
public final class WhatIf implements Callable<Integer> {

    private static final int MAXIMUM_POLICIES = 8;
    private static final int TOP_CUSTOMERS = 10;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private LogArguments logs = new LogArguments();

    @Mixin
    private MappingOptions mapping = new MappingOptions();

    @Option(
            names = "--trace",
            paramLabel = "FILE",
            description =
                    "The same as a LOG. With --cost, the model is plain: equal distances, instant moves, no cache")
    private List<Path> traces = List.of();

    @Option(
            names = {"--config", "--policy-config"},
            paramLabel = "FILE",
            description = "A foreshard.yaml, or some of its sections planner, accessLogs, regions and roundTrips. Give"
                    + " up to 8 to compare them (default: the shipped settings)")
    private List<Path> policies = List.of();

    @Option(
            names = "--cost",
            paramLabel = "C",
            description =
                    "Price of a move in mean round trips, the same for all (default: planner.moveCostRoundTrips of the"
                            + " first policy)")
    private @Nullable Double cost;

    @Option(
            names = "--rtt",
            paramLabel = "FILE",
            description =
                    "CSV with a header and rows region,region,milliseconds (default: roundTrips of the first policy "
                            + "that has them, else estimated from the positions of the regions)")
    private @Nullable Path roundTrips;

    @Option(
            names = "--home",
            paramLabel = "REGION",
            description = "Where all data is today (default: each item starts in the region of its first access)")
    private @Nullable String home;

    @Mixin
    private ModelOptions model = new ModelOptions();

    @Option(
            names = "--html",
            paramLabel = "FILE",
            description = "Where to write the page with charts (default: ${DEFAULT-VALUE})")
    private Path html = Path.of("whatif.html");

    @Option(names = "--json", paramLabel = "FILE", description = "Also write the result as JSON")
    private @Nullable Path json;

    @Override
    public Integer call() throws IOException {
        logs.process(() -> report(spec.commandLine().getOut()));
        return CommandLine.ExitCode.OK;
    }

    private void report(PrintWriter out) throws IOException {
        WhatIfReport answer = answer();
        answer.print(out);
        out.flush();
        if (json != null) {
            Report.writeJson(answer, json);
        }
        Report.writeHtml(WhatIf.class, "whatif.html", answer, html);
        out.println("Charts: " + html.toAbsolutePath());
        out.flush();
    }

    private WhatIfReport answer() throws IOException {
        List<PolicyConfiguration> configurations = configurations();
        model.check();
        LogInput input = new LogInput(spec.commandLine(), mapping, configurations, roundTrips);
        AccessLog log = input.read(
                Stream.concat(logs.files(), traces.stream().map(path -> new LogFile(path, null)))
                        .toList(),
                outputs());
        Assumptions assumptions = model.assumptions(home == null ? null : input.home(home, log), isPlain());
        SortedSet<Region> regions = LogInput.regions(log, assumptions.home());
        Notes.Distances distances =
                isPlain() && input.distances() == Notes.Distances.ESTIMATED ? Notes.Distances.EQUAL : input.distances();
        Topology topology = distances == Notes.Distances.EQUAL
                ? RoundTrips.alike(regions)
                : input.topology(log, assumptions.home());
        double move = cost != null
                ? cost
                : configurations.get(0).planner().placement().moveCostRoundTrips();
        StrategyCosts strategies = new StrategyCosts(log, topology, move, assumptions, input::log);
        Caching caching = model.caching(log, tableGroups(), mayBeStale(), timeFactor());
        ThresholdReplay threshold = new ThresholdReplay(
                new StrategyCosts(log, topology, move, assumptions, input::log),
                settings(configurations.get(0)),
                caching);
        threshold.startIfThereIsRoom(log);
        List<StrategyCosts.Move> moves = plan(strategies, configurations, caching);
        List<WhatIfReport.Price> prices =
                curve(strategies, settings(configurations.get(0)), moves, model.prices(log, cost != null), caching);
        strategies.add(WhatIfResult.THRESHOLD, threshold.moves());
        List<Breakdown.Step> steps = strategies.breakdown(caching).steps(moves);
        Gains gains = strategies.gains(moves);
        WhatIfResult withThreshold = strategies.result(input.name(), false);
        WhatIfResult result = withThreshold.without(configurations.size());
        List<Gains.Customer> customers = gains.customers();
        List<Gains.Customer> top = customers.stream()
                .filter(customer -> customer.savedMs() > 0)
                .limit(TOP_CUSTOMERS)
                .toList();
        List<String> notes = new ArrayList<>(input.notes(log, assumptions.home(), distances));
        notes.addAll(Notes.ofModel(log, result, assumptions, !caching.equals(Caching.NONE)));
        if (moves.stream().anyMatch(StrategyCosts.Move::sharesMigration)) {
            notes.add(
                    "A customer that moves as a whole counts as one move. Only the comparison with simple rules charges a move for each of its"
                            + " keys, since those rules move single keys.");
        }
        return new WhatIfReport(
                WhatIfVerdict.of(result, steps, log.skippedShare()),
                result,
                withThreshold.placements().get(configurations.size()),
                steps,
                prices,
                log.startMillis(),
                log.endMillis(),
                customers.size(),
                regions.stream().map(Region::name).toList(),
                log.skipped().count(),
                log.skipped().excluded(),
                top,
                top.isEmpty() ? null : gains.example(top.get(0).customer()).orElseThrow(),
                List.copyOf(notes),
                input.mappings());
    }

    private OutputFiles outputs() throws IOException {
        OutputFiles outputs = new OutputFiles().add("--html", html);
        return (json == null ? outputs : outputs.add("--json", json)).requireApartFrom(policies);
    }

    private boolean isPlain() {
        return !traces.isEmpty() && cost != null;
    }

    private double timeFactor() {
        return policies.stream()
                .limit(1)
                .mapToDouble(file -> ConfigurationDocument.read(file).timeFactor())
                .findFirst()
                .orElse(1);
    }

    /** The first configuration decides for all replays, as it does for the time. */
    private Predicate<ItemId> mayBeStale() {
        if (policies.isEmpty()) {
            return item -> false;
        }
        BoundedKeys keys = ConfigurationDocument.read(policies.get(0)).boundedKeys();
        return item -> keys.of(item) == BoundedKeys.Caching.BY_DEFAULT;
    }

    private Set<String> tableGroups() {
        return policies.stream()
                .flatMap(file -> ConfigurationDocument.read(file).namesIn("tables").stream())
                .collect(Collectors.toSet());
    }

    /** @param moves those of these settings, which need not be replayed again */
    private static List<WhatIfReport.Price> curve(
            StrategyCosts strategies,
            PlacementSettings settings,
            List<StrategyCosts.Move> moves,
            List<Double> prices,
            Caching caching) {
        double own = settings.moveCostRoundTrips();
        return Stream.concat(Stream.of(own), prices.stream())
                .distinct()
                .sorted()
                .map(price -> {
                    List<StrategyCosts.Move> made = price == own
                            ? moves
                            : strategies.replay(
                                    "a move at " + price + " round trips",
                                    settings.withMoveCost(price),
                                    forecast -> forecast,
                                    caching);
                    return WhatIfReport.Price.of(
                            price, strategies.breakdown(caching).withAllMeans(made));
                })
                .toList();
    }

    private List<PolicyConfiguration> configurations() {
        if (policies.size() > MAXIMUM_POLICIES) {
            throw new IllegalArgumentException(
                    policies.size() + " policies; at most " + MAXIMUM_POLICIES + " can be compared");
        }
        return policies.isEmpty()
                ? List.of(ConfigurationLoader.defaultPolicy())
                : policies.stream().map(ConfigurationLoader::loadPolicy).toList();
    }

    /** Replays all policies, and returns the moves of the first. */
    private List<StrategyCosts.Move> plan(
            StrategyCosts strategies, List<PolicyConfiguration> configurations, Caching caching) {
        List<List<StrategyCosts.Move>> moves = new ArrayList<>();
        for (int i = 0; i < configurations.size(); i++) {
            String name = policies.isEmpty()
                    ? WhatIfResult.FORESHARD
                    : policies.get(i).toString();
            moves.add(strategies.replay(name, settings(configurations.get(i)), forecast -> forecast, caching));
            strategies.add(name, moves.get(i));
        }
        return moves.get(0);
    }

    /** A policy keeps its own price. Without one, the planner has to know what it is charged. */
    private PlacementSettings settings(PolicyConfiguration configuration) {
        PlacementSettings settings = configuration.planner().placement();
        return policies.isEmpty() && cost != null ? settings.withMoveCost(cost) : settings;
    }

    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        return new CommandLine(new WhatIf())
                .setExecutionExceptionHandler(
                        new ExpectedFailures(CommandLine.ExitCode.USAGE, List.of(ConfigurationException.class)));
    }
}
