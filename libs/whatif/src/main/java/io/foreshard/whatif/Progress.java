package io.foreshard.whatif;

import java.time.Duration;
import java.util.function.Consumer;

/** Shows that a long loop is alive, with a line every few seconds. A short loop prints nothing. Not thread-safe. */
public final class Progress {

    private static final Duration INTERVAL = Duration.ofSeconds(3);
    private static final int STEPS_PER_LOOK = 256;

    private final Consumer<String> lines;
    private long lastNanos = System.nanoTime();
    private long steps;

    public Progress(Consumer<String> lines) {
        this.lines = lines;
    }

    /** Counts a step of the loop, and returns whether it is time for a line. */
    public boolean isDue() {
        return ++steps % STEPS_PER_LOOK == 0 && System.nanoTime() - lastNanos >= INTERVAL.toNanos();
    }

    public void report(String line) {
        lastNanos = System.nanoTime();
        lines.accept(line);
    }
}
