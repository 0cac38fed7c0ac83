package io.foreshard.whatif.analyze;

import io.foreshard.analysis.AnalyzerSettings;
import io.foreshard.configuration.AnalyzerConfiguration;
import io.foreshard.configuration.ConfigurationException;
import io.foreshard.configuration.ConfigurationLoader;
import io.foreshard.configuration.DurationText;
import io.foreshard.configuration.ForecastModel;
import io.foreshard.configuration.LiveParameters;
import io.foreshard.configuration.PolicyConfiguration;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Region;
import io.foreshard.core.TimeScale;
import io.foreshard.core.Topology;
import io.foreshard.runtime.ExpectedFailures;
import io.foreshard.runtime.VersionProvider;
import io.foreshard.whatif.AccessLog;
import io.foreshard.whatif.LogArguments;
import io.foreshard.whatif.LogInput;
import io.foreshard.whatif.MappingOptions;
import io.foreshard.whatif.OutputFiles;
import io.foreshard.whatif.report.Report;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code foreshard analyze}: runs the analyzer over access logs, and shows its scores, forecasts and anomalies. One thread. */
@Command(
        name = "analyze",
        sortOptions = false,
        description = {
            "Shows the mobility scores, forecasts and anomalies in your access logs. It needs no deployment.",
            "",
            LogInput.FORMATS,
            ""
        },
        footer = {
            "",
            "Examples:",
            "  foreshard analyze examples/analyze/access.csv",
            "  foreshard analyze requests.jsonl --show alice --model arima --csv results"
        },
        mixinStandardHelpOptions = true)
public final class Analyze implements Callable<Integer> {

    private static final int MAX_TOP = 100;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private LogArguments logs = new LogArguments();

    @Option(
            names = "--show",
            paramLabel = "CUSTOMER",
            description = "Print and plot this customer instead of the leading ones; may be repeated")
    private List<String> customers = List.of();

    @Option(
            names = "--top",
            paramLabel = "N",
            description = "How many scores and anomalies to print and plot, up to " + MAX_TOP
                    + " (default: ${DEFAULT-VALUE})")
    private int top = 5;

    @Option(
            names = "--rank",
            paramLabel = "ORDER",
            description =
                    "Which anomalies come first: latest, or excess for those with the most accesses above or below"
                            + " the expected ones (default: latest)")
    private AnomalyRanking ranking = AnomalyRanking.LATEST;

    @Option(
            names = "--model",
            paramLabel = "MODEL",
            description = "best lets the models compete; arima, or harmonic (like Prophet), forecasts every series"
                    + " that is long enough (default: analyzer.forecastModel, which is best)")
    private @Nullable ForecastModel model;

    @Option(
            names = "--html",
            paramLabel = "FILE",
            description = "Where to write the page with charts (default: ${DEFAULT-VALUE})")
    private Path html = Path.of("analyze.html");

    @Option(
            names = "--jsonl",
            paramLabel = "FOLDER",
            description = "Write all scores, forecasts and anomalies there as JSON lines")
    private @Nullable Path jsonLines;

    @Option(names = "--csv", paramLabel = "FOLDER", description = "Write the same as CSV")
    private @Nullable Path csv;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "A foreshard.yaml, or some of its sections analyzer, accessLogs, regions, roundTrips and"
                    + " timeZones (default: the shipped settings)")
    private @Nullable Path configurationFile;

    @Option(
            names = "--rtt",
            paramLabel = "FILE",
            description = "CSV with a header and rows region,region,milliseconds (default: the configured roundTrips,"
                    + " else estimated from the positions of the regions)")
    private @Nullable Path roundTrips;

    @Option(
            names = "--home",
            paramLabel = "REGION",
            description = "Where all data is today (default: each item lives in the region of its first access)")
    private @Nullable String homeName;

    @Mixin
    private MappingOptions mapping = new MappingOptions();

    @Override
    public Integer call() throws IOException {
        checkOptions();
        PrintWriter out = spec.commandLine().getOut();
        try {
            logs.process(() -> report(out));
            return CommandLine.ExitCode.OK;
        } finally {
            out.flush();
        }
    }

    private void report(PrintWriter out) throws IOException {
        AnalysisReport report = analyze();
        new AnalysisText(report, top, out).print();
        Report.writeHtml(Analyze.class, "page.html", report, html);
        out.println("Charts: " + html.toAbsolutePath());
        folders()
                .forEach((format, folder) ->
                        out.println("All results as " + format.title() + ": " + folder.toAbsolutePath()));
    }

    /** Refuses wrong flags before a long log is read. */
    private void checkOptions() {
        if (top < 1 || top > MAX_TOP) {
            throw new IllegalArgumentException(
                    "--top " + top + ": expected 1 to " + MAX_TOP + "; --csv and --jsonl write all results");
        }
        folders().forEach((format, folder) -> {
            if (Files.exists(folder) && !Files.isDirectory(folder)) {
                throw new IllegalArgumentException("--" + format.extension() + " " + folder
                        + ": expected a folder for the results, but that is a file");
            }
        });
    }

    private AnalysisReport analyze() throws IOException {
        PolicyConfiguration configuration = configurationFile == null
                ? ConfigurationLoader.defaultPolicy()
                : ConfigurationLoader.loadPolicy(configurationFile);
        AnalyzerConfiguration options = analyzerOptions(configuration);
        LogInput input = new LogInput(spec.commandLine(), mapping, List.of(configuration), roundTrips);
        AccessLog log = input.read(logs.files().toList(), outputs());
        Selection selection = Selection.of(customers, top, log);
        Region home = homeName == null ? null : input.home(homeName, log);
        AnalyzerSettings settings = settings(configuration, options, input.topology(log, home));
        try (ResultFiles files = new ResultFiles(folders())) {
            AnalysisReport report = new AnalysisRun(input, log, settings, home).report(selection, ranking, files);
            files.commit();
            return report;
        }
    }

    private OutputFiles outputs() throws IOException {
        OutputFiles outputs = new OutputFiles().add("--html", html);
        for (Map.Entry<RowFormat, Path> folder : folders().entrySet()) {
            for (Path file : ResultFiles.in(folder.getValue(), folder.getKey())) {
                outputs.add("--" + folder.getKey().extension(), file);
            }
        }
        return outputs.requireApartFrom(configurationFile == null ? List.of() : List.of(configurationFile));
    }

    private AnalyzerConfiguration analyzerOptions(PolicyConfiguration configuration) {
        AnalyzerConfiguration options = configuration.analyzer();
        if (options.horizon().toMillis() % options.window().toMillis() != 0) {
            throw new IllegalArgumentException("analyzer.horizon " + DurationText.format(options.horizon())
                    + ": expected a multiple of analyzer.window, " + DurationText.format(options.window()));
        }
        return model == null ? options : options.withForecastModel(model);
    }

    private static AnalyzerSettings settings(
            PolicyConfiguration configuration, AnalyzerConfiguration options, Topology topology) {
        return new AnalyzerSettings(
                options,
                new LiveParameters(
                        topology,
                        configuration.timeZones(),
                        options.readWeight(),
                        options.writeWeight(),
                        options.demandFloor()),
                TimeScale.REAL,
                new DefaultRule(topology.partitions().keySet(), 1),
                configuration.planner().placement().moveCostRoundTrips(),
                /* assumesHomes= */ false);
    }

    private Map<RowFormat, Path> folders() {
        Map<RowFormat, Path> folders = new EnumMap<>(RowFormat.class);
        if (jsonLines != null) {
            folders.put(RowFormat.JSON_LINES, jsonLines);
        }
        if (csv != null) {
            folders.put(RowFormat.CSV, csv);
        }
        return folders;
    }

    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    /** Returns this command alone, as a checkout runs it without building the other ones. */
    public static CommandLine commandLine() {
        return VersionProvider.on(new CommandLine(new Analyze()))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionExceptionHandler(
                        new ExpectedFailures(CommandLine.ExitCode.SOFTWARE, List.of(ConfigurationException.class)));
    }
}
