package io.foreshard.sidecar.access;

import io.foreshard.core.access.Routing;
import io.foreshard.core.store.Mutation;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.items.WriteResult;
import io.foreshard.sidecar.routing.HomeException;
import io.foreshard.sidecar.routing.HomeRouter;
import io.foreshard.sidecar.routing.WriteSequence;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Every write goes to the item's home. Before it is answered, this process stops serving older copies, so that the connection reads what it wrote. The
 * region's keeper drops the copy in Redis when the change log reports the write. Thread-safe; nothing blocks; results fail with {@link HomeException}.
 */
public final class WritePath {

    private final LocalCache local;
    private final RegionalCache regional;
    private final StaleCopyGuard guard;
    private final HomeRouter homes;
    private final InstantSource clock;

    /** One change of one key. */
    public record Change(Key key, Mutation mutation) {}

    public WritePath(ReadPath.Caches caches, HomeRouter homes, InstantSource clock) {
        this.local = caches.local();
        this.regional = caches.regional();
        this.guard = new StaleCopyGuard(caches, homes);
        this.homes = homes;
        this.clock = clock;
    }

    public HomeRouter homes() {
        return homes;
    }

    public InstantSource clock() {
        return clock;
    }

    /** Returns a sequence that keeps the writes of one connection in order. */
    public WriteSequence newSequence() {
        return new WriteSequence(homes);
    }

    /** Writes different keys in parallel. The changes of one key keep their order, and follow its earlier ones in the sequence. */
    public List<CompletableFuture<WriteResult>> write(List<Change> changes, WriteSequence sequence) {
        return changes.stream()
                .map(change -> guard.write(change.key(), () -> write(change, sequence)))
                .toList();
    }

    private CompletableFuture<WriteResult> write(Change change, WriteSequence sequence) {
        long token = local.token(change.key());
        ItemCopy held = local.get(change.key());
        long askedAtMillis = clock.millis();
        long askedAtNanos = System.nanoTime();
        return sequence.write(change.key(), change.mutation())
                .exceptionallyCompose(failure -> {
                    discardIfInDoubt(change.key(), failure);
                    return CompletableFuture.failedFuture(failure);
                })
                .thenApply(written -> {
                    long now = clock.millis();
                    local.wrote(written.key(), written.itemVersion(), token, now);
                    // Unread keys stay out of the cache, and distant ones have standing copies.
                    if (held != null && held.home().equals(written.home()) && !homes.isFar(written.home())) {
                        long asOfMillis = homes.clockOf(written.home()).notAhead(askedAtMillis, askedAtNanos);
                        written.valueAfter(change.mutation())
                                .ifPresent(value -> local.fill(held.after(written, value, asOfMillis), token, now));
                    }
                    return written;
                });
    }

    /**
     * Drops the key's copies if the outcome of its write is unknown. If the home is cut off, no change log will report whether the write was done, and the
     * copy from before it could answer for a long time.
     */
    private void discardIfInDoubt(Key key, Throwable failure) {
        if (failure instanceof HomeException given && given.reason() == Routing.Reason.UNKNOWN) {
            regional.discard(key);
            local.discard(key);
        }
    }
}
