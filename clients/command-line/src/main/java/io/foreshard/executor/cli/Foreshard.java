package io.foreshard.executor.cli;

import java.io.PrintWriter;

/** Runs the commands of {@code foreshard} from a Java program. */
public final class Foreshard {

    private Foreshard() {}

    /** Runs one command as {@code bin/foreshard} does, and ends the process with its exit code. */
    public static void main(String[] arguments) {
        io.foreshard.cli.Foreshard.main(arguments);
    }

    /** Runs one command in this process, writes all its output to {@code out}, and returns the exit code. */
    public static int run(PrintWriter out, String... arguments) {
        return io.foreshard.cli.Foreshard.run(out, arguments);
    }
}
