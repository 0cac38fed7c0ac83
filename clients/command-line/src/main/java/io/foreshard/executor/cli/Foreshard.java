package io.foreshard.executor.cli;

import java.io.PrintWriter;

/** The command line under the name that it has in release 0.1. Both methods call {@link io.foreshard.cli.Foreshard}. */
public final class Foreshard {

    private Foreshard() {}

    public static void main(String[] arguments) {
        io.foreshard.cli.Foreshard.main(arguments);
    }

    /** Runs one command in this process, writes all its output to {@code out}, and returns the exit code. */
    public static int run(PrintWriter out, String... arguments) {
        return io.foreshard.cli.Foreshard.run(out, arguments);
    }
}
