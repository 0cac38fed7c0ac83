package io.foreshard.sidecar.prefetch;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.prefetch.PrefetchSchedule;
import io.foreshard.core.prefetch.RequestPrefetch;
import io.foreshard.sidecar.items.Key;
import java.time.InstantSource;
import java.util.List;

/**
 * The {@link RequestPrefetch} of a sidecar, which learns from requests and from the change logs. Thread-safe; holds its lock for microseconds.
 *
 * <p>A customer takes memory here only after a read or a hint. At its first miss, the sidecar fetches the names that have followed the missed one for most
 * customers and at least eight times. It also asks the home for the customer's first 16 items. Those arrive two round trips after the request, or later if a
 * connection has to be opened. A home is rarely asked about names whose customers have had no other item.
 */
public final class SharedRequestPrefetch {

    private final RequestPrefetch prefetch;
    private final InstantSource clock;

    public SharedRequestPrefetch(RequestPrefetch prefetch, InstantSource clock) {
        this.prefetch = prefetch;
        this.clock = clock;
    }

    /** The item was written, here or elsewhere. */
    public synchronized void written(Key key) {
        prefetch.written(key.item(), clock.millis());
    }

    /** The item was requested, and no copy of an earlier request could answer. */
    synchronized List<RequestPrefetch.Candidate> used(ItemId item, long nowMillis) {
        return prefetch.used(item, nowMillis);
    }

    synchronized RequestPrefetch.Candidate hinted(PrefetchSchedule.Planned hint, long nowMillis) {
        return prefetch.hinted(hint.item(), hint.probability(), nowMillis, hint.expiresAtMillis());
    }

    synchronized boolean isWorthIt(RequestPrefetch.Candidate candidate, Region home, long nowMillis) {
        return prefetch.decide(candidate, home, nowMillis) == RequestPrefetch.Verdict.FETCH;
    }

    synchronized void fetched(RequestPrefetch.Candidate candidate, Region home, long bytes) {
        prefetch.fetched(candidate, home, bytes);
    }

    synchronized boolean afford(Region home, long bytes) {
        return prefetch.afford(home, bytes, clock.millis());
    }

    synchronized boolean beginListing(ItemId item, PartitionId home) {
        return prefetch.beginListing(item, home, clock.millis());
    }

    synchronized List<RequestPrefetch.Candidate> listed(ItemId item, List<String> names) {
        return prefetch.listed(item, names, clock.millis());
    }

    synchronized void charge(Region home, long moreBytes) {
        prefetch.charge(home, moreBytes);
    }

    synchronized void cancelListing(ItemId item, PartitionId home) {
        prefetch.cancelListing(item, home);
    }
}
