package io.foreshard.core.prefetch;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What came of each prefetch: the first access after it makes it useful, its expiry without one makes it wasted, and an
 * access while the fetch was still to come or under way makes it late. Not thread-safe. Items are named by any key with equality.
 */
public final class PrefetchLedger<K> {

    /** Totals since the start. */
    public record Counts(long planned, long fetched, long useful, long wasted, long late) {}

    /** Share of the known outcomes that counts on after {@link #expire}, which comes about once a second. */
    private static final double KEPT = 0.999;

    private record Outstanding(long expiresAtMillis, double probability, boolean hinted, boolean fetched) {

        private Outstanding until(long millis) {
            return new Outstanding(millis, probability, hinted, fetched);
        }

        private Outstanding asFetched() {
            return new Outstanding(expiresAtMillis, probability, hinted, true);
        }
    }

    private final int maxOutstanding;
    private final Map<K, Outstanding> outstanding = new LinkedHashMap<>();
    private final PrefetchCalibration hints = new PrefetchCalibration();
    private final PrefetchCalibration requests = new PrefetchCalibration();
    private long planned;
    private long fetched;
    private long useful;
    private long wasted;
    private long late;

    /** @param maxOutstanding beyond it the oldest count as wasted if they were fetched */
    public PrefetchLedger(int maxOutstanding) {
        this.maxOutstanding = maxOutstanding;
    }

    /** How far to trust the probability of hinted candidates, or of those that follow a request: a factor of at most 1. */
    public double trust(boolean hinted) {
        return trustIn(hinted).factor();
    }

    private PrefetchCalibration trustIn(boolean hinted) {
        return hinted ? hints : requests;
    }

    private void book(Outstanding known, boolean askedFor) {
        trustIn(known.hinted()).book(known.probability(), askedFor);
    }

    /**
     * A fetch will come; planned again, its access is waited for longer.
     *
     * @param candidate with the probability that was expected, before any trust
     */
    public void plan(K item, long expiresAtMillis, RequestPrefetch.Candidate candidate) {
        Outstanding known = outstanding.get(item);
        if (known == null) {
            outstanding.put(item, new Outstanding(expiresAtMillis, candidate.probability(), candidate.hinted(), false));
            planned++;
            trim();
        } else if (known.expiresAtMillis() < expiresAtMillis) {
            outstanding.put(item, known.until(expiresAtMillis));
        }
    }

    /** The fetch is done and its copy waits for the access. */
    public void fetch(K item) {
        Outstanding known = outstanding.get(item);
        if (known != null && !known.fetched()) {
            outstanding.put(item, known.asFetched());
            fetched++;
        }
    }

    /** The fetch did not happen: failed, or not needed. What an earlier one has fetched is still waited for. */
    public void forget(K item) {
        outstanding.computeIfPresent(item, (key, known) -> known.fetched() ? known : null);
    }

    /** The item was read. @return whether this is the first access after its prefetch */
    public boolean access(K item) {
        Outstanding known = outstanding.remove(item);
        if (known == null) {
            return false;
        }
        if (known.fetched()) {
            useful++;
            book(known, true);
        } else {
            late++;
        }
        return known.fetched();
    }

    /** The item was read and its copy could not answer: late, or wasted if it had been fetched. */
    public void miss(K item) {
        Outstanding known = outstanding.remove(item);
        if (known != null && known.fetched()) {
            wasted++;
            book(known, false);
        } else if (known != null) {
            late++;
        }
    }

    /**
     * The item was read while its fetch was under way, and the fetch answered: late, even if that is known only now.
     *
     * @return whether this is the first access after its prefetch
     */
    public boolean join(K item) {
        Outstanding known = outstanding.remove(item);
        if (known == null) {
            return false;
        }
        fetched += known.fetched() ? 0 : 1;
        late++;
        book(known, true);
        return true;
    }

    /** Whether its fetch is still to come, or under way. */
    public boolean isPlanned(K item) {
        Outstanding known = outstanding.get(item);
        return known != null && !known.fetched();
    }

    /** The item's copy, if it was fetched, was dropped before the item was read. */
    public void drop(K item) {
        Outstanding known = outstanding.get(item);
        if (known != null && known.fetched()) {
            outstanding.remove(item);
            wasted++;
            book(known, false);
        }
    }

    /** Counts what expired unread; call it now and then. */
    public void expire(long nowMillis) {
        outstanding.values().removeIf(known -> {
            boolean expired = known.expiresAtMillis() <= nowMillis;
            if (expired && known.fetched()) {
                wasted++;
                book(known, false);
            }
            return expired;
        });
        hints.fade(KEPT);
        requests.fade(KEPT);
    }

    public Counts counts() {
        return new Counts(planned, fetched, useful, wasted, late);
    }

    private void trim() {
        if (outstanding.size() > maxOutstanding) {
            var oldest = outstanding.entrySet().iterator();
            if (oldest.next().getValue().fetched()) {
                wasted++;
            }
            oldest.remove();
        }
    }
}
