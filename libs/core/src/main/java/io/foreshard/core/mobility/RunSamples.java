package io.foreshard.core.mobility;

import java.util.Optional;

/**
 * Publishes runs early for a customer that may move as a whole. A long run reaches its milestones hours apart, which hides two things from the planner.
 *
 * <ul>
 *   <li>The customer may still be used at home while accesses come from afar. Each published run from afar therefore lets two local runs be published. That
 *       costs nothing for a customer without remote accesses.
 *   <li>The customer's move may have taken a key away from its user. A run from afar is therefore published every five seconds while it has accesses.
 * </ul>
 *
 * <p>Not thread-safe.
 */
public final class RunSamples {

    private static final int PER_REMOTE_RUN = 2;
    private static final int MAX_DUE = 1024;

    /** An item is sampled at most once in this time, so that a hot one does not hide the others. */
    private static final long LOCAL_INTERVAL_MILLIS = 1_000;

    private static final long REMOTE_INTERVAL_MILLIS = 5_000;

    private int due;

    /** @param due what {@link #due} has returned; 0 for a new customer */
    public RunSamples(int due) {
        this.due = due;
    }

    /** Returns how many local runs may still be published. */
    public int due() {
        return due;
    }

    /**
     * Returns the run to publish for accesses that have been counted: the one that is published anyway, or else a sample if one is due.
     *
     * @param beforeMillis the event time of the item's access before these
     * @param remote whether the accesses came from another region than that of the item's home
     */
    public Optional<RunChange> complete(
            Optional<RunChange> published, ItemState item, Accesses accesses, long beforeMillis, boolean remote) {
        if (published.isPresent()) {
            due = remote ? Math.min(MAX_DUE, due + PER_REMOTE_RUN) : due;
            return published;
        }
        long interval = remote ? REMOTE_INTERVAL_MILLIS : LOCAL_INTERVAL_MILLIS;
        boolean isWanted = remote || due > 0;
        if (!isWanted || accesses.lastMillis() / interval <= beforeMillis / interval) {
            return Optional.empty();
        }
        Optional<RunChange> sample = item.currentRun()
                .filter(run -> run.region().equals(accesses.region()) && run.lastMillis() == accesses.lastMillis())
                .flatMap(run -> item.runAt("sample" + run.length()));
        if (sample.isPresent() && !remote) {
            due--;
        }
        return sample;
    }
}
