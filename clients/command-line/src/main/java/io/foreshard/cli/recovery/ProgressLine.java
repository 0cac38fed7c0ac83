package io.foreshard.cli.recovery;

import io.foreshard.operations.Words;
import java.io.PrintWriter;
import java.time.Duration;

/** Prints a growing count every few seconds, so that long work shows that it advances. For one thread. */
final class ProgressLine {

    private static final Duration EVERY = Duration.ofSeconds(5);

    private final PrintWriter err;
    private final String what;
    private long count;
    private long printedNanos = System.nanoTime();

    ProgressLine(PrintWriter err, String what) {
        this.err = err;
        this.what = what;
    }

    void add(long more) {
        count += more;
        if (System.nanoTime() - printedNanos >= EVERY.toNanos()) {
            printedNanos = System.nanoTime();
            err.println(Words.number(count) + " " + what + " so far");
            err.flush();
        }
    }

    long count() {
        return count;
    }
}
