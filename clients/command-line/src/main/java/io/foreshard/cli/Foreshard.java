package io.foreshard.cli;

import static java.util.Objects.requireNonNull;

import io.foreshard.cli.erase.EraseCommand;
import io.foreshard.cli.inspect.CustomersCommand;
import io.foreshard.cli.inspect.ExplainCommand;
import io.foreshard.cli.inspect.HistoryCommand;
import io.foreshard.cli.inspect.LedgerCommand;
import io.foreshard.cli.inspect.ScoresCommand;
import io.foreshard.cli.inspect.StatusCommand;
import io.foreshard.cli.inspect.TailCommand;
import io.foreshard.cli.moves.CancelCommand;
import io.foreshard.cli.moves.ControlCommands;
import io.foreshard.cli.moves.DrainCommand;
import io.foreshard.cli.moves.MigrateCommand;
import io.foreshard.cli.moves.MigrationsCommand;
import io.foreshard.cli.moves.RetryCommand;
import io.foreshard.cli.moves.ReverseCommand;
import io.foreshard.cli.policy.PolicyCommand;
import io.foreshard.cli.recovery.ExportCommand;
import io.foreshard.cli.recovery.ImportCommand;
import io.foreshard.cli.recovery.ReconcileCommand;
import io.foreshard.cli.setup.Checkup;
import io.foreshard.cli.setup.EpochsCommand;
import io.foreshard.cli.setup.MapCommand;
import io.foreshard.cli.setup.ReloadCommand;
import io.foreshard.cli.tables.AdoptCommand;
import io.foreshard.cli.tables.TablesCommand;
import io.foreshard.runtime.Service;
import io.foreshard.runtime.VersionProvider;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.topics.MissingRight;
import io.foreshard.whatif.WhatIf;
import io.foreshard.whatif.analyze.Analyze;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/** Entry point of the command line; every error is one message on standard error and exit code 1 or 2. */
@Command(
        name = "foreshard",
        mixinStandardHelpOptions = true,
        description = "Sets up, inspects and controls a Foreshard deployment.",
        subcommands = {
            Analyze.class,
            WhatIf.class,
            Checkup.Init.class,
            Checkup.Check.class,
            StatusCommand.class,
            ExplainCommand.class,
            HistoryCommand.class,
            CustomersCommand.class,
            MapCommand.class,
            PolicyCommand.class,
            TablesCommand.class,
            AdoptCommand.class,
            MigrationsCommand.class,
            MigrateCommand.class,
            ReverseCommand.class,
            RetryCommand.class,
            CancelCommand.class,
            EraseCommand.class,
            ReconcileCommand.class,
            ExportCommand.class,
            ImportCommand.class,
            ControlCommands.Hold.class,
            ControlCommands.Pause.class,
            ControlCommands.Resume.class,
            DrainCommand.class,
            ControlCommands.Limit.class,
            ReloadCommand.class,
            EpochsCommand.class,
            LedgerCommand.class,
            ScoresCommand.class,
            TailCommand.class
        })
public final class Foreshard {

    private static final List<Class<?>> COMMANDS =
            List.of(declarationOf(Foreshard.class).subcommands());

    private static final Set<String> HELP_AND_VERSION = Set.of("-h", "--help", "-V", "--version");

    private Foreshard() {}

    public static void main(String[] arguments) {
        Service.logWith("log4j2-cli.xml");
        String[] normalized = TypedArguments.normalize(arguments, Foreshard::isGroup);
        System.exit(commandLineFor(normalized).execute(normalized));
    }

    /** Runs one command in this process, and writes all its output to one place; returns the exit code. */
    public static int run(PrintWriter out, String... arguments) {
        String[] normalized = TypedArguments.normalize(arguments, Foreshard::isGroup);
        return commandLineFor(normalized).setOut(out).setErr(out).execute(normalized);
    }

    /** For programs that need more than {@link #run}. */
    public static CommandLine commandLine() {
        return configured(new CommandLine(new Foreshard()));
    }

    /** To find a command's options, picocli loads every class that its fields and methods name. So only the command that is called is built. */
    private static CommandLine commandLineFor(String... arguments) {
        if (arguments.length == 0) {
            return commandLine();
        }
        if (HELP_AND_VERSION.containsAll(List.of(arguments))) {
            return withCommands(COMMANDS.stream().map(Foreshard::summaryOf).toList());
        }
        return named(arguments[0]).map(called -> withCommands(List.of(called))).orElseGet(Foreshard::commandLine);
    }

    private static Optional<Class<?>> named(String name) {
        return COMMANDS.stream()
                .filter(command -> declarationOf(command).name().equals(name))
                .findFirst();
    }

    private static boolean isGroup(String name) {
        return named(name).filter(CommandGroup.class::isAssignableFrom).isPresent();
    }

    /** Returns as much of a command as the list of commands shows. */
    private static CommandSpec summaryOf(Class<?> command) {
        Command declared = declarationOf(command);
        CommandSpec summary = CommandSpec.create().name(declared.name()).aliases(declared.aliases());
        summary.usageMessage().header(declared.header()).description(declared.description());
        return summary;
    }

    private static Command declarationOf(Class<?> command) {
        return requireNonNull(command.getAnnotation(Command.class));
    }

    private static CommandLine withCommands(List<?> commands) {
        CommandLine root = new CommandLine(summaryOf(Foreshard.class).mixinStandardHelpOptions(true));
        commands.forEach(root::addSubcommand);
        return configured(root);
    }

    private static CommandLine configured(CommandLine root) {
        return VersionProvider.on(GroupedHelp.on(root))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionExceptionHandler((failure, command, parsed) -> {
                    String text = describe(failure);
                    (text == null ? failure.toString() : text)
                            .lines()
                            .map(VisibleText::of)
                            .forEach(command.getErr()::println);
                    return 1;
                });
    }

    static @Nullable String describe(Exception failure) {
        if (failure instanceof TimeoutException) {
            return "Kafka does not answer (" + failure.getMessage()
                    + "); foreshard check shows its address and its state";
        }
        return failure instanceof KafkaException ? MissingRight.explain(failure, "Read") : failure.getMessage();
    }
}
