package io.foreshard.stack;

import io.foreshard.stack.report.CommandLines;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code scripts/stack}: the whole system on this machine, up, shown, repaired, and down. */
@Command(
        name = "stack",
        mixinStandardHelpOptions = true,
        description = "Starts, shows and stops the whole system on this machine, with real components.",
        subcommands = {UpCommand.class, StatusCommand.class, RestartCommand.class, DownCommand.class})
public final class StackCommand {

    /** Operating failure: the message names the remedy. */
    static final int FAILED = 1;

    public static void main(String[] arguments) {
        System.exit(run(arguments));
    }

    static int run(String... arguments) {
        return commandLine().execute(arguments);
    }

    /** Returns these commands, to which the sandbox adds the demo. */
    public static CommandLine commandLine() {
        return CommandLines.of(new StackCommand(), FAILED).setParameterExceptionHandler((e, given) -> {
            e.getCommandLine().getErr().println(e.getMessage() + " (--help shows the options)");
            return CommandLine.ExitCode.USAGE;
        });
    }
}
