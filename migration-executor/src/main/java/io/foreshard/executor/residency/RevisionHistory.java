package io.foreshard.executor.residency;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/** Remembers when etcd had which revision, since its keys carry no time. It goes by this process's monotonic clock alone. Thread-safe. */
final class RevisionHistory {
    private final Duration kept;
    private final Deque<Sighting> sightings = new ArrayDeque<>();

    private record Sighting(long revision, long atNanos) {}

    /** @param kept the greatest age that will be asked for */
    RevisionHistory(Duration kept) {
        this.kept = kept;
    }

    /** @param nowNanos taken after the revision was read */
    synchronized void note(long revision, long nowNanos) {
        // An etcd that was restored gives its revisions a second time.
        if (!sightings.isEmpty() && revision < sightings.getLast().revision()) {
            sightings.clear();
        }
        sightings.addLast(new Sighting(revision, nowNanos));
        long oldest = olderThan(kept, nowNanos);
        sightings.removeIf(one -> one.revision() < oldest);
        if (sightings.stream().filter(one -> one.revision() == revision).count() > 1) {
            sightings.removeLast();
        }
    }

    /** Returns the highest revision that is known to be this old, or 0. */
    synchronized long olderThan(Duration age, long nowNanos) {
        return sightings.stream()
                .filter(one -> nowNanos - one.atNanos() >= age.toNanos())
                .mapToLong(Sighting::revision)
                .max()
                .orElse(0);
    }
}
