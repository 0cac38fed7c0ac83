package io.foreshard.stack.chaos;

import io.foreshard.stack.LocalStack;
import io.foreshard.stack.TerminalProgress;
import io.foreshard.stack.report.CommandLines;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.whatif.report.Report;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** {@code scripts/chaos}. */
@Command(
        name = "chaos",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Starts etcd with three members, Kafka, a PostgreSQL and a Redis partition in two regions, a cache and a sidecar in each,",
            "and two executors; kills, pauses and disconnects them on a seeded schedule while clients write "
                    + "and read, items migrate,",
            "policies change, customers are erased and a partition is evacuated;",
            "then lets it converge and checks what the clients saw (docs/development/testing.md).",
            "Exit code 0 if every guarantee held, 3 if not, 2 for a mistake in the options, 1 if the run "
                    + "itself failed."
        })
public final class Chaos implements Callable<Integer> {

    private static final int KEPT = 0;
    private static final int FAILED = 1;
    private static final int VIOLATED = 3;
    private static final int MAX_MINUTES = 240;

    @Option(
            names = "--minutes",
            paramLabel = "M",
            description = "Minutes in which faults become due, 1 to 240; the run takes longer (default: 10)")
    private int minutes = 10;

    @Option(names = "--out", paramLabel = "FILE", description = "Write the result as JSON")
    private @Nullable Path out;

    @Option(
            names = "--history",
            paramLabel = "FILE",
            description = "Write the history, one JSON object per line (default: history.jsonl in the run folder)")
    private @Nullable Path history;

    @Option(names = "--seed", paramLabel = "S", description = "Seed of the schedule of faults (default: random)")
    private @Nullable Long seed;

    @Option(
            names = "--faults",
            paramLabel = "NAME",
            split = ",",
            converter = FaultNames.class,
            description = "Only these kinds of faults, e.g. etcd-full,store-kill (default: all)")
    private List<FaultKind> faults = List.of(FaultKind.values());

    @Option(
            names = "--tables",
            description =
                    "Customers buy in a shop, too, whose rows migrate between two PostgreSQL partitions; then no partition is a Redis")
    private boolean tables;

    @Option(
            names = "--game-day",
            description =
                    "Instead of short faults, measure what three distant regions serve during silent outages of a minute")
    private boolean gameDay;

    @Option(
            names = "--outages",
            paramLabel = "NAME",
            split = ",",
            description = "Only these outages of the game day: ${COMPLETION-CANDIDATES} (default: all)")
    private List<RegionalOutage> outages = List.of(RegionalOutage.values());

    @Option(
            names = "--run-folder",
            paramLabel = "FOLDER",
            description = "Folder for the data and logs of all processes (default: /tmp/foreshard-chaos)")
    private Path runFolder = Path.of("/tmp/foreshard-chaos");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** Reads one name. */
    static final class FaultNames implements ITypeConverter<FaultKind> {
        @Override
        public FaultKind convert(String label) {
            try {
                return FaultKind.parse(label);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }

    public static void main(String[] arguments) {
        System.exit(CommandLines.of(new Chaos(), FAILED).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (minutes < 1 || minutes > MAX_MINUTES) {
            throw mistake("--minutes " + minutes + ": expected 1 to " + MAX_MINUTES);
        }
        requireFolder("--out", out);
        requireFolder("--history", history);
        return gameDay ? runGameDay() : runFaults();
    }

    private int runGameDay() throws IOException, InterruptedException {
        refuse("cannot be combined with --game-day", "--minutes", "--seed", "--faults", "--tables");
        System.err.println("Game day with the outages " + outages + ". "
                + ExpectedDuration.ofGameDay(outages.size()).inWords());
        PrintWriter printed = spec.commandLine().getOut();
        TerminalProgress starting = new TerminalProgress(System.err);
        try (LocalStack stack = LocalStack.start(GameDay.stack(runFolder), starting)) {
            ProgressLog progress = new ProgressLog(spec.commandLine().getErr());
            GameDayResult result = new GameDay(stack, outages, progress).run(historyFile(stack), printed);
            result.printVerdict(printed);
            if (out != null) {
                Report.writeJson(result, out);
            }
            return result.passed() ? KEPT : VIOLATED;
        }
    }

    private int runFaults() throws IOException, InterruptedException {
        refuse("needs --game-day", "--outages");
        long chosen = seed == null ? ThreadLocalRandom.current().nextLong(1, 1_000_000) : seed;
        ChaosPlan plan = ChaosPlan.of(runFolder, Duration.ofMinutes(minutes), chosen, faults, tables);
        if (plan.kinds().isEmpty()) {
            throw mistake("--tables: there is no Redis partition for " + faults);
        }
        System.err.println("Seed " + chosen + ": " + plan.faults().size() + " faults in " + minutes + " min, "
                + plan.rounds() + " of each kind. " + ExpectedDuration.of(plan).inWords());
        ChaosResult result;
        TerminalProgress starting = new TerminalProgress(System.err);
        try (LocalStack stack = LocalStack.start(plan.stack(), starting)) {
            ProgressLog progress = new ProgressLog(spec.commandLine().getErr());
            result = new ChaosRun(plan, stack, historyFile(stack), progress).run();
        }
        if (out != null) {
            Report.writeJson(result.report(), out);
        }
        System.out.println(LoadResult.inWords(result.report()));
        return result.load().isClean() ? KEPT : VIOLATED;
    }

    private Path historyFile(LocalStack stack) {
        return history == null ? stack.runFolder().resolve("history.jsonl") : history;
    }

    private void refuse(String reason, String... options) {
        for (String option : options) {
            if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw mistake(option + " " + reason);
            }
        }
    }

    private void requireFolder(String option, @Nullable Path file) {
        Path folder = file == null ? null : file.toAbsolutePath().getParent();
        if (folder != null && !Files.isDirectory(folder)) {
            throw mistake(option + " " + file + ": there is no folder " + folder);
        }
    }

    private ParameterException mistake(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
