package io.foreshard.whatif;

import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.configuration.ConfigurationException;
import io.foreshard.configuration.PolicyConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.placement.PlacementSettings;
import io.foreshard.logs.RegionNames;
import io.foreshard.report.Report;
import io.foreshard.runtime.ExpectedFailures;
import io.foreshard.runtime.VisibleText;
import io.foreshard.whatif.files.LogFile;
import io.foreshard.whatif.files.ReadOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code foreshard whatif} and {@code scripts/whatif}: replays access logs, and answers whether Foreshard would have helped. One thread. */
@Command(
        name = "whatif",
        sortOptions = false,
        description = {
            "Replays your access logs and answers whether Foreshard would have helped. It needs no deployment.",
            "",
            "A log is JSON, CSV, TSV, logfmt, or the text of nginx, Apache, ALB or CloudFront, in any order, packed with gzip or"
                    + " not. Fields with obvious names are found automatically. A FIELD is a name, a.b in nested JSON,"
                    + " or 'NAME ~ PATTERN' for the part that a regular expression's first group matches.",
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

    @Parameters(
            paramLabel = "LOG",
            description = "A file, a folder or a pattern, or REGION=FILE if all its accesses come from that region")
    private List<String> logs = List.of();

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
        PrintWriter out = spec.commandLine().getOut();
        try {
            Answer answer = answer();
            answer.print(out);
            out.flush();
            if (json != null) {
                Report.writeJson(answer, json);
            }
            Report.writeHtml(WhatIf.class, "whatif.html", answer, html);
            out.println("Charts: " + html.toAbsolutePath());
            out.flush();
            return CommandLine.ExitCode.OK;
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException("no file " + e.getMessage(), e);
        } catch (OutOfMemoryError e) {
            throw new IllegalArgumentException(
                    (Runtime.getRuntime().maxMemory() >> 20) + " MB of memory are not enough for this log. Set"
                            + " JAVA_OPTS=-Xmx4g for example, or replay fewer customers",
                    e);
        }
    }

    private Answer answer() throws IOException {
        List<PolicyConfiguration> configurations = configurations();
        model.check();
        List<LogFile> files = files();
        Set<String> mappings = new LinkedHashSet<>();
        ReadOptions options = mapping.over(configuredMapping(configurations), namedRegions(configurations));
        LogReading reading = new LogReading(this::log);
        AccessLog log = reading.read(files, options, used -> show(used, mappings));
        if (log.skipped().count() + log.skipped().files() > 0) {
            log(log.skipped() + "\nskipped " + Verdict.count(log.skipped().count(), "row") + ", read "
                    + log.accesses().size());
        }
        showFirst(log.accesses().get(0));
        SortedSet<Region> regions = log.regions();
        Assumptions assumptions = model.assumptions(home == null ? null : home(home, regions, options), isPlain());
        List<String> notes = new ArrayList<>(Notes.ofHome(assumptions.home(), knownRegions(regions, options)));
        notes.addAll(Notes.ofGuesses(reading.warnings()));
        notes.addAll(Notes.ofCountries(reading.countryCodes()));
        if (assumptions.home() != null) {
            regions.add(assumptions.home());
        }
        double move = cost != null
                ? cost
                : configurations.get(0).planner().placement().moveCostRoundTrips();
        Comparison comparison =
                new Comparison(log, topology(configurations, regions, log), move, assumptions, this::log);
        Caching caching = model.caching(log, tableGroups(), timeFactor(), isPlain());
        List<Comparison.Move> moves = plan(comparison, configurations, caching);
        List<Breakdown.Step> steps = comparison.breakdown(caching).steps(moves);
        Gains gains = comparison.gains(moves);
        WhatIfResult result = comparison.result(nameOf(files), false);
        List<Gains.Customer> customers = gains.customers();
        List<Gains.Customer> top = customers.stream()
                .filter(customer -> customer.savedMs() > 0)
                .limit(TOP_CUSTOMERS)
                .toList();
        notes.addAll(Notes.ofLog(log));
        notes.addAll(Notes.ofDistances(log.regions(), regions, distances(configurations)));
        notes.addAll(Notes.ofModel(log, result, assumptions, !caching.equals(Caching.NONE)));
        return new Answer(
                Verdict.of(result, steps, log.skippedShare()),
                result,
                steps,
                curve(comparison, settings(configurations.get(0)), moves, model.prices(log, cost != null), caching),
                log.startMillis(),
                log.endMillis(),
                customers.size(),
                regions.stream().map(Region::name).toList(),
                log.skipped().count(),
                log.skipped().excluded(),
                top,
                top.isEmpty() ? null : gains.example(top.get(0).customer()).orElseThrow(),
                List.copyOf(notes),
                List.copyOf(mappings));
    }

    private boolean isPlain() {
        return !traces.isEmpty() && cost != null;
    }

    private Notes.Distances distances(List<PolicyConfiguration> configurations) {
        if (roundTrips != null
                || configurations.stream().anyMatch(one -> !one.roundTrips().isEmpty())) {
            return Notes.Distances.GIVEN;
        }
        return isPlain() ? Notes.Distances.EQUAL : Notes.Distances.ESTIMATED;
    }

    private double timeFactor() {
        return policies.stream()
                .limit(1)
                .mapToDouble(file -> ConfigurationDocument.read(file).timeFactor())
                .findFirst()
                .orElse(1);
    }

    private Set<String> tableGroups() {
        return policies.stream()
                .flatMap(file -> ConfigurationDocument.read(file).namesIn("tables").stream())
                .collect(Collectors.toSet());
    }

    /** @param moves those of these settings, which need not be replayed again */
    private static List<Answer.Price> curve(
            Comparison comparison,
            PlacementSettings settings,
            List<Comparison.Move> moves,
            List<Double> prices,
            Caching caching) {
        double own = settings.moveCostRoundTrips();
        return Stream.concat(Stream.of(own), prices.stream())
                .distinct()
                .sorted()
                .map(price -> {
                    List<Comparison.Move> made = price == own
                            ? moves
                            : comparison.replay(
                                    "a move at " + price + " round trips",
                                    settings.withMoveCost(price),
                                    forecast -> forecast,
                                    caching);
                    return Answer.Price.of(price, comparison.breakdown(caching).withAllMeans(made));
                })
                .toList();
    }

    private List<PolicyConfiguration> configurations() {
        if (policies.size() > MAXIMUM_POLICIES) {
            throw new IllegalArgumentException(
                    policies.size() + " policies; at most " + MAXIMUM_POLICIES + " can be compared");
        }
        return policies.isEmpty()
                ? List.of(PolicyConfiguration.defaults())
                : policies.stream().map(PolicyConfiguration::load).toList();
    }

    private List<LogFile> files() throws IOException {
        List<LogFile> named = Stream.concat(
                        logs.stream().map(LogFile::parse), traces.stream().map(path -> new LogFile(path, null)))
                .toList();
        List<LogFile> files = new ArrayList<>();
        for (LogFile one : named) {
            files.addAll(one.expand());
        }
        if (files.isEmpty()) {
            throw new CommandLine.ParameterException(spec.commandLine(), "Name at least one log.");
        }
        return files;
    }

    private static String nameOf(List<LogFile> files) {
        return files.get(0).path() + (files.size() == 1 ? "" : " and " + Verdict.count(files.size() - 1, "other file"));
    }

    private static AccessLogConfiguration configuredMapping(List<PolicyConfiguration> configurations) {
        return configurations.stream()
                .map(PolicyConfiguration::accessLogs)
                .filter(one -> !one.equals(AccessLogConfiguration.NONE))
                .findFirst()
                .orElse(AccessLogConfiguration.NONE);
    }

    /** The regions of the round trips that will be used, or else of the first policy that has any. */
    private List<Region> namedRegions(List<PolicyConfiguration> configurations) throws IOException {
        if (roundTrips != null) {
            return RoundTrips.read(roundTrips, List.of()).regions();
        }
        return Stream.concat(
                        configurations.stream().filter(one -> !one.roundTrips().isEmpty()), configurations.stream())
                .map(PolicyConfiguration::regions)
                .filter(regions -> !regions.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    /** Prints a mapping before the replay begins, so that the user can stop a replay whose guess is wrong. */
    private void show(AccessLogConfiguration used, Set<String> shown) {
        String yaml = used.toYaml();
        if (shown.add(yaml)) {
            PrintWriter out = spec.commandLine().getOut();
            out.println("# The log is read by this mapping, which you can paste into foreshard.yaml:");
            yaml.lines().map(VisibleText::of).forEach(out::println);
            out.flush();
        }
    }

    private void showFirst(Access access) {
        PrintWriter out = spec.commandLine().getOut();
        out.println("# The first access " + (access.isWrite() ? "writes " : "reads ") + VisibleText.of(access.item())
                + " from " + access.region() + " at " + Instant.ofEpochMilli(access.timestampMillis()) + ".");
        out.println();
        out.flush();
    }

    /** The home may be spelled differently than in the log, as any region may. */
    private static Region home(String name, SortedSet<Region> used, ReadOptions options) {
        List<Region> known = Stream.concat(used.stream(), options.regions().stream())
                .distinct()
                .toList();
        return RegionNames.open(known, options.mapping().aliases())
                .find(name)
                .orElseThrow(() -> new IllegalArgumentException(
                        "--home " + VisibleText.of(name) + ": expected a region, such as one of " + known));
    }

    private static SortedSet<Region> knownRegions(SortedSet<Region> used, ReadOptions options) {
        SortedSet<Region> known = new TreeSet<>(used);
        known.addAll(options.regions());
        known.addAll(options.mapping().aliases().keySet());
        return known;
    }

    /** Replays all policies, and returns the moves of the first. */
    private List<Comparison.Move> plan(
            Comparison comparison, List<PolicyConfiguration> configurations, Caching caching) {
        List<List<Comparison.Move>> moves = new ArrayList<>();
        for (int i = 0; i < configurations.size(); i++) {
            String name = policies.isEmpty()
                    ? WhatIfResult.FORESHARD
                    : policies.get(i).toString();
            moves.add(comparison.replay(name, settings(configurations.get(i)), forecast -> forecast, caching));
            comparison.add(name, moves.get(i));
        }
        return moves.get(0);
    }

    /** A policy keeps its own price. Without one, the planner has to know what it is charged. */
    private PlacementSettings settings(PolicyConfiguration configuration) {
        PlacementSettings settings = configuration.planner().placement();
        return policies.isEmpty() && cost != null ? settings.withMoveCost(cost) : settings;
    }

    private Topology topology(List<PolicyConfiguration> configurations, SortedSet<Region> used, AccessLog log)
            throws IOException {
        Optional<PolicyConfiguration> first = configurations.stream()
                .filter(one -> !one.roundTrips().isEmpty())
                .findFirst();
        if (distances(configurations) == Notes.Distances.ESTIMATED) {
            return RoundTrips.estimated(used);
        }
        if (roundTrips != null || first.isEmpty()) {
            return RoundTrips.read(roundTrips, used);
        }
        List<Region> known = first.get().regions();
        for (Region region : used) {
            if (!known.contains(region) && !log.regions().contains(region)) {
                throw new IllegalArgumentException(
                        "--home " + region + ": expected one of the policy's 'regions' " + known);
            } else if (!known.contains(region)) {
                throw new IllegalArgumentException("the log has accesses from region " + VisibleText.of(region.name())
                        + ", which the policy's 'regions' " + known
                        + " do not name; add it there and to 'roundTrips', or assign it to one of them with --alias");
            }
        }
        return RoundTrips.topology(known, first.get().roundTrips());
    }

    private void log(String line) {
        PrintWriter console = spec.commandLine().getErr();
        console.println(line);
        console.flush();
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
