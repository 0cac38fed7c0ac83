package io.foreshard.core.mobility;

import io.foreshard.core.anomaly.Anomaly;
import java.util.List;
import java.util.Optional;

/**
 * What an access revealed. Immutable.
 *
 * @param newItem it is the item's first
 * @param tooLate its window has left the history: it was not counted and changed nothing
 * @param runs what to publish about runs, oldest first. If accesses arrive in the order of time, that is at most one change, of the current run.
 * @param anomalies that it showed; if any, the item should be assessed immediately
 */
public record AccessFacts(boolean newItem, boolean tooLate, List<RunChange> runs, List<Anomaly> anomalies) {

    static final AccessFacts TOO_LATE = new AccessFacts(false, true, List.of(), List.of());

    public AccessFacts {
        runs = List.copyOf(runs);
        anomalies = List.copyOf(anomalies);
    }

    /** The facts of an access that has changed one run at most. */
    public AccessFacts(boolean newItem, boolean tooLate, Optional<RunChange> run, List<Anomaly> anomalies) {
        this(newItem, tooLate, run.stream().toList(), anomalies);
    }

    /** Returns what to publish about the current run, if anything. */
    public Optional<RunChange> run() {
        return runs.isEmpty() ? Optional.empty() : Optional.of(runs.get(runs.size() - 1));
    }
}
