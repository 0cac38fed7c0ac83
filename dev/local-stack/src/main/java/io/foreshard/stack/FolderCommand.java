package io.foreshard.stack;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Option;

/** A subcommand of {@code scripts/stack}: each is about the stack in one run folder. */
abstract class FolderCommand implements Callable<Integer> {

    @Option(
            names = "--run-folder",
            paramLabel = "FOLDER",
            description = "Where the stack keeps everything it writes (default: ${DEFAULT-VALUE}).")
    private Path folder = Launcher.defaultRunFolder();

    final Path folder() {
        return RunFolder.reachable(folder);
    }

    final Optional<StackState> state() {
        return new StackStateFile(folder()).read();
    }
}
