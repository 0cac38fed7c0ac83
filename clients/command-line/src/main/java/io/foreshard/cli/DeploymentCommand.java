package io.foreshard.cli;

import io.foreshard.configuration.NeededServers;
import io.foreshard.runtime.VisibleText;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** What the commands that work on a deployment share: its options, {@code --help}, {@code --version} and the output. */
@Command(mixinStandardHelpOptions = true)
public abstract class DeploymentCommand implements Callable<Integer> {

    @Mixin
    protected Deployment deployment = new Deployment();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** Returns the exit code; what it has printed is flushed afterwards. */
    protected abstract int run() throws InterruptedException;

    /** A command that works with the analyzer alone overrides this. */
    protected NeededServers neededServers() {
        return NeededServers.ALL;
    }

    @Override
    public final Integer call() throws InterruptedException {
        deployment.begin(neededServers());
        try {
            return run();
        } finally {
            out().flush();
            deployment.finish(err());
            err().flush();
        }
    }

    protected final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    protected final PrintWriter err() {
        return spec.commandLine().getErr();
    }

    /** Prints a heading with indented lines after an empty line, unless there are no lines. */
    public final void printSection(String heading, List<String> lines) {
        if (!lines.isEmpty()) {
            out().println();
            out().println(VisibleText.of(heading));
            lines.forEach(line -> out().println("  " + VisibleText.of(line)));
        }
    }

    /** Ends the command with this message, its usage and code 2. */
    protected final ParameterException wrongUse(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
