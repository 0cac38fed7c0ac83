package io.foreshard.stack.demo;

import io.foreshard.runtime.VersionProvider;
import io.foreshard.stack.StackCommand;
import java.util.Arrays;
import picocli.CommandLine;

/** {@code bin/foreshard-sandbox}: the commands of the local stack and the demo under one name. */
public final class Sandbox {

    private static final String NAME = "foreshard-sandbox";

    private Sandbox() {}

    public static void main(String[] arguments) {
        System.exit(run(arguments));
    }

    private static int run(String[] arguments) {
        // The demo handles its own failures, because its exit code 1 stands for a lost write.
        if (arguments.length > 0 && arguments[0].equals("demo")) {
            return Demo.commandLine()
                    .setCommandName(NAME + " demo")
                    .execute(Arrays.copyOfRange(arguments, 1, arguments.length));
        }
        CommandLine sandbox = commandLine();
        if (arguments.length == 0) {
            sandbox.usage(System.err);
            return CommandLine.ExitCode.USAGE;
        }
        return sandbox.execute(arguments);
    }

    static CommandLine commandLine() {
        CommandLine sandbox = StackCommand.commandLine().setCommandName(NAME).addSubcommand(Demo.commandLine());
        sandbox.getCommandSpec().versionProvider(new VersionProvider());
        return sandbox;
    }
}
