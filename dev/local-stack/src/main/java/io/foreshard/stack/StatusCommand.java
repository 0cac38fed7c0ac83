package io.foreshard.stack;

import java.util.Optional;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code scripts/stack status}. */
@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        description = "Shows the components and their addresses; exits with 0 if the stack runs and 3 if not.")
final class StatusCommand extends FolderCommand {

    private static final int NOT_RUNNING = 3;
    private static final String NO_STACK = "{\"phase\":\"NONE\",\"components\":[]}";

    @ArgGroup
    private Form form = new Form();

    /** How to print it. */
    private static final class Form {
        @Option(names = "--json", description = "Every endpoint, user, password, folder and process as JSON.")
        private boolean json;

        @Option(
                names = "--shell",
                description =
                        "Shell variables KAFKA, ETCD, CONFIG, FLINK, SIDECAR_REGION, FORWARDING_REGION, ...: pass the output to eval.")
        private boolean shell;
    }

    @Override
    public Integer call() {
        Optional<StackState> state = state();
        boolean running = state.filter(StackState::isRunning).isPresent();
        if (form.shell && !running) {
            // On standard error: standard output is for a shell to evaluate.
            String what = state.map(StatusText::phase).orElse("there is none");
            System.err.println("No stack runs in " + folder() + " (" + what
                    + "); wait if it is starting, or start one with: " + Launcher.command("up", folder()));
        } else {
            System.out.println(state.map(this::text).orElse(form.json ? NO_STACK : "No stack in " + folder()));
        }
        return running ? 0 : NOT_RUNNING;
    }

    private String text(StackState state) {
        if (form.json) {
            return StackStateFile.toStatusJson(state);
        }
        return form.shell ? StatusText.shell(state) : StatusText.table(state);
    }
}
