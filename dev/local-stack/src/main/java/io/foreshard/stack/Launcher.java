package io.foreshard.stack;

import java.nio.file.Path;
import java.util.Optional;

/** What the script that has started this JVM says about itself. It is {@code scripts/stack} in a checkout, and {@code bin/foreshard-sandbox} in the sandbox. */
final class Launcher {

    private Launcher() {}

    /** Returns the folder of the unpacked sandbox archive, unless this process runs from a checkout. */
    static Optional<Path> sandbox() {
        return Optional.ofNullable(System.getProperty("foreshard.sandbox")).map(Path::of);
    }

    static Path defaultRunFolder() {
        return Path.of(System.getProperty("foreshard.runFolder", "run/stack"));
    }

    /** Returns what the user has to type for a subcommand, such as {@code down}, on the stack in this folder. */
    static String command(String subcommand, Path runFolder) {
        String command = shellWord(System.getProperty("foreshard.launcher", "scripts/stack")) + " " + subcommand;
        return runFolder.equals(RunFolder.reachable(defaultRunFolder()))
                ? command
                : command + " --run-folder " + shellWord(runFolder.toString());
    }

    /** Returns what the user has to type for {@code foreshard}, which need not be on the path. */
    static String foreshard() {
        Path project = Release.CURRENT.project();
        Path program = Path.of(sandbox().isPresent() ? "bin" : "scripts", "foreshard");
        boolean inProject = Path.of("").toAbsolutePath().equals(project);
        return shellWord((inProject ? program : project.resolve(program)).toString());
    }

    static String quoted(String value) {
        return "'" + value.replace("'", "'\\''") + "'";
    }

    static String shellWord(String value) {
        return value.matches("[\\w./-]+") ? value : quoted(value);
    }
}
