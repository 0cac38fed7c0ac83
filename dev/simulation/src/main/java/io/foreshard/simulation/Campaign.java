package io.foreshard.simulation;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Runs a stretch of seeds on all cores, each seed on one thread; stops soon after the first violation. To be run once.
 */
final class Campaign {

    private static final long PROGRESS_EVERY_NANOS = 5_000_000_000L;

    private final long first;
    private final long seeds;
    private final Optional<Bug> bug;
    private final PrintWriter progress;
    private final AtomicLong next;
    private final Tally tally = new Tally();
    private final long startedNanos = System.nanoTime();
    private volatile boolean stopped;
    private long reportedNanos = startedNanos;
    private Optional<Seed.Outcome> broken = Optional.empty();

    /** @param broken the lowest seed among those that were run in which an invariant broke */
    record Report(Tally tally, long nanos, Optional<Seed.Outcome> broken) {}

    Campaign(long first, long seeds, Optional<Bug> bug, PrintWriter progress) {
        this.first = first;
        this.seeds = seeds;
        this.bug = bug;
        this.progress = progress;
        this.next = new AtomicLong(first);
    }

    Report run() {
        int cores = Runtime.getRuntime().availableProcessors();
        IntStream.range(0, cores).parallel().forEach(core -> work());
        return new Report(tally, System.nanoTime() - startedNanos, broken);
    }

    /** Seeds are taken in their order, so none below a violation is left out. */
    private void work() {
        while (!stopped) {
            long seed = next.getAndIncrement();
            if (seed - first >= seeds) {
                return;
            }
            try {
                add(Seed.run(seed, bug, false));
            } catch (RuntimeException e) {
                stopped = true;
                throw new IllegalStateException("the simulation itself failed with seed " + seed, e);
            }
        }
    }

    private synchronized void add(Seed.Outcome outcome) {
        tally.add(outcome.tally());
        if (outcome.violation().isPresent()) {
            stopped = true;
            broken = broken.filter(other -> other.seed() < outcome.seed()).or(() -> Optional.of(outcome));
        }
        long now = System.nanoTime();
        if (now - reportedNanos > PROGRESS_EVERY_NANOS) {
            reportedNanos = now;
            progress.printf(
                    Locale.ROOT,
                    "%d of %d seeds, %d events, %.0f seeds/s%n",
                    tally.seeds,
                    seeds,
                    tally.events,
                    tally.seeds * 1e9 / (now - startedNanos));
            progress.flush();
        }
    }
}
