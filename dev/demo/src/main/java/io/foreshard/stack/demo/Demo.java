package io.foreshard.stack.demo;

import io.foreshard.core.Region;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.StoreKind;
import io.foreshard.stack.TerminalProgress;
import io.foreshard.stack.report.CommandLines;
import io.foreshard.whatif.report.Report;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Runs the whole loop on one machine and reports what it brought. */
@Command(
        name = "demo",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Starts the whole system on this machine, replays a workload through the sidecars with a real Redis client, or with "
                    + "--tables through a shop that uses SQL, compressed in time, and compares customers that Foreshard manages with a control group.",
            "Exit code 0 if no acknowledged write was lost and no item had two owners, 1 if so, 2 for a mistake in the options or a run that could not be completed."
        })
public final class Demo implements Callable<Integer> {

    @Mixin
    private final DemoOptions options = new DemoOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    private final PrintStream out = System.out;

    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        CommandLine line = CommandLines.of(new Demo(), CommandLine.ExitCode.USAGE);
        // The default for a defect is 1, which would stand for a lost write.
        line.getCommandSpec().exitCodeOnExecutionException(CommandLine.ExitCode.USAGE);
        return line.registerConverter(Duration.class, Demo::duration);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        checkOptions();
        List<DemoResult.Compared> compared = compared();
        DemoPlan plan = DemoPlan.of(options, options.policy, options.runFolder);
        out.println("Workload: " + plan.workload().description());
        out.printf(
                "Time: one second stands for %.1f hours; %d accesses in %d s%n",
                plan.factor() / 3600, plan.workload().accesses().size(), options.duration.toSeconds());
        try (LocalStack stack = LocalStack.start(plan.stack(), new TerminalProgress(out))) {
            stack.state().console().ifPresent(address -> out.println("Watch the moves in the console: " + address));
            DemoResult result = new DemoRun(plan, options, stack).run(compared);
            report(result, stack.runFolder());
            stayIfAsked(stack);
            DemoResult.Writes writes = result.writes();
            return writes.lost() == 0
                            && writes.doubled() == 0
                            && result.owners().doubled() == 0
                    ? 0
                    : 1;
        }
    }

    private List<DemoResult.Compared> compared() throws IOException, InterruptedException {
        if (options.compared.isEmpty()) {
            return List.of();
        }
        String policy = options.compared.get();
        DemoPlan plan = DemoPlan.of(options, policy, options.comparedRunFolder());
        out.println("For comparison, with the policy " + policy + ":");
        try (LocalStack stack = LocalStack.start(plan.stack(), new TerminalProgress(out))) {
            DemoResult run = new DemoRun(plan, options, stack).run(List.of());
            return List.of(
                    new DemoResult.Compared(policy, run.foreshard(), run.treated(), run.migrations(), run.wholeRun()));
        }
    }

    private void report(DemoResult result, Path runFolder) throws IOException {
        Path page = options.html.orElse(runFolder.resolve("report.html")).toAbsolutePath();
        DemoReport.writeHtml(result, page);
        if (options.json.isPresent()) {
            Report.writeJson(result, options.json.get());
        }
        out.println(DemoReport.terminal(result));
        out.println("Report: " + page);
    }

    private void stayIfAsked(LocalStack stack) throws InterruptedException {
        if (options.stay) {
            String ports = stack.configuration().regions().stream()
                    .map((Region region) -> region + " " + stack.sidecarPort(region))
                    .collect(Collectors.joining(", "));
            out.println("The stack keeps running; sidecars: " + ports + "; configuration " + stack.configurationFile()
                    + ". Ctrl-C stops it.");
            new CountDownLatch(1).await();
        }
    }

    private void checkOptions() {
        long seconds = options.duration.toSeconds();
        int history = options.historyDays;
        int customers = options.customers();
        double control = options.control;
        require(seconds >= 20, "--duration " + seconds + "s: expected 20s or more");
        require(options.regions >= 2 && options.regions <= 6, "--regions " + options.regions + ": expected 2 to 6");
        require(history >= 0 && history <= 60, "--history " + history + ": expected 0 to 60 days");
        require(!options.tables || options.store == StoreKind.POSTGRES, "--tables needs --store postgres");
        require(customers >= 10 && customers <= 1_000_000, "--customers " + customers + ": expected 10 to 1000000");
        require(
                options.rate() >= 1 && options.rate() <= 100_000,
                "--rate " + options.rate() + ": expected 1 to 100000");
        require(
                control > 0 && control < 1,
                "--control " + control + ": expected a share between 0 and 1, both excluded");
    }

    private void require(boolean holds, String mistake) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), mistake);
        }
    }

    static Duration duration(String text) {
        if (!text.matches("\\d{1,6}[smh]")) {
            throw new TypeConversionException("'" + text + "' is no duration; expected e.g. 90s, 3m or 1h");
        }
        return Duration.parse("PT" + text);
    }
}
