package io.foreshard.sidecar.access;

import io.foreshard.configuration.BoundedKeys.Caching;
import io.foreshard.core.store.Probe;
import io.foreshard.core.store.ReadPurpose;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.ReadResult;
import io.foreshard.sidecar.items.RegionalCache.Found;
import io.foreshard.sidecar.routing.HomeRouter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One key on its way along the {@link ReadPath}: completes with the copy that answered. Its fields belong to one thread at a time. */
public final class Lookup extends CompletableFuture<ReadResult> {

    final Key key;

    /** A prefetched copy is kept until then; 0 for a client's read. */
    final long keepUntilMillis;

    /** Of the local cache, taken before a source is asked. */
    long token;

    /** Clock time before the home was asked. */
    long askedAtMillis;

    /** What the region's cache had. */
    Found found = Found.NOTHING;

    /** Whether the region's cache has kept that beyond its time to live. */
    boolean isStanding;

    /** Whether the region's cache was asked without leaving a marker, because the home was not known. */
    boolean isTokenDeferred;

    /** Whether only the home may answer. */
    boolean isStrict;

    /** Whether the type and size of the value are enough. */
    boolean isOutline;

    /** What is needed of a collection, unless that is all of it. */
    Optional<List<Probe>> probes = Optional.empty();

    /** Whether it counts as a use of the item in this region. A prefetch and a peek do not. */
    boolean isDemand;

    /** Why the home has not answered, even if a stale copy then has. */
    @Nullable
    Throwable homeFailure;

    Lookup(Key key, long token, long keepUntilMillis) {
        this.key = key;
        this.token = token;
        this.keepUntilMillis = keepUntilMillis;
    }

    boolean isPrefetch() {
        return keepUntilMillis > 0;
    }

    /** A copy that no read asks for would only spread sessions over the regions. */
    boolean isForCache() {
        return !isStrict || key.caching() == Caching.BY_DEFAULT;
    }

    HomeRouter.Question question() {
        if (isForCache()) {
            return new HomeRouter.Question(key, ReadPurpose.CACHE, probes);
        }
        return isOutline
                ? new HomeRouter.Question(key, ReadPurpose.OUTLINE)
                : new HomeRouter.Question(key, ReadPurpose.VALUE, probes);
    }
}
