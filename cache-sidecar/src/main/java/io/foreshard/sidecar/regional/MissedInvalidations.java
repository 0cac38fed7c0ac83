package io.foreshard.sidecar.regional;

import com.google.common.collect.Lists;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.regional.RedisRegionalCache.Change.Invalidation;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * The invalidations that the region's Redis has not taken. They are repeated, because a copy may answer long after the staleness bound while its home is
 * unreachable, and no keeper may be running then. Of those beyond the limit, only the time of the latest is kept. Thread-safe; one thread repeats.
 */
final class MissedInvalidations {

    static final int MAX_KEPT = 10_000;

    private static final int PER_CALL = 256;

    /** The times of copies come from other clocks, which are less than this ahead. */
    private static final long CLOCK_MARGIN_MILLIS = 500;

    private final InstantSource clock;
    private final Map<Subject, Invalidation> kept = new HashMap<>();
    private OptionalLong lostUntilMillis = OptionalLong.empty();

    /** Of the invalidations with one subject, one with their highest epoch and version covers all. */
    private record Subject(Key key, boolean closing) {

        Subject(Invalidation invalidation) {
            this(invalidation.key(), invalidation.closing());
        }
    }

    MissedInvalidations(InstantSource clock) {
        this.clock = clock;
    }

    synchronized void add(Invalidation missed) {
        Subject subject = new Subject(missed);
        if (kept.size() < MAX_KEPT || kept.containsKey(subject)) {
            kept.merge(
                    subject,
                    missed,
                    (one, other) ->
                            new Invalidation(one.key(), one.itemVersion().atLeast(other.itemVersion()), one.closing()));
        } else {
            lostUntilMillis = OptionalLong.of(clock.millis() + CLOCK_MARGIN_MILLIS);
        }
    }

    synchronized boolean isEmpty() {
        return kept.isEmpty() && lostUntilMillis.isEmpty();
    }

    /** Returns whether Redis now has all that were missed before this call. Both arguments block, and return whether Redis has answered. */
    boolean repeat(Predicate<List<Invalidation>> send, LongPredicate recordLoss) {
        List<Invalidation> all;
        OptionalLong lost;
        synchronized (this) {
            all = List.copyOf(kept.values());
            lost = lostUntilMillis;
        }
        for (List<Invalidation> batch : Lists.partition(all, PER_CALL)) {
            if (!send.test(batch)) {
                return false;
            }
            remove(batch);
        }
        if (lost.isPresent() && !recordLoss.test(lost.getAsLong())) {
            return false;
        }
        clearLoss(lost);
        return true;
    }

    private synchronized void remove(List<Invalidation> sent) {
        sent.forEach(one -> kept.remove(new Subject(one), one));
    }

    private synchronized void clearLoss(OptionalLong recorded) {
        if (lostUntilMillis.equals(recorded)) {
            lostUntilMillis = OptionalLong.empty();
        }
    }
}
