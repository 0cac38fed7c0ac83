package io.foreshard.sidecar.access;

import io.foreshard.core.access.Routing;
import io.foreshard.core.store.Mutation;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.items.WriteResult;
import io.foreshard.sidecar.routing.Deadline;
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

    /** Returns a sequence that collects writes until it is started. */
    public WriteSequence newSequence() {
        return new WriteSequence(homes);
    }

    /**
     * Writes the changes after the earlier ones of their customers in the sequence.
     *
     * @param deadlines of the commands for which they are written
     */
    public List<CompletableFuture<WriteResult>> write(
            List<Change> changes, WriteSequence sequence, List<Deadline> deadlines) {
        return changes.stream()
                .map(change -> guard.write(change.key(), () -> write(change, sequence, deadlines)))
                .toList();
    }

    /** Writes a change that has no order with others. */
    public CompletableFuture<WriteResult> write(Change change, List<Deadline> deadlines) {
        WriteSequence sequence = newSequence();
        sequence.start(/* alone= */ true);
        return write(List.of(change), sequence, deadlines).get(0);
    }

    private CompletableFuture<WriteResult> write(Change change, WriteSequence sequence, List<Deadline> deadlines) {
        long token = local.token(change.key());
        ItemCopy held = local.get(change.key());
        long askedAtMillis = clock.millis();
        long askedAtNanos = System.nanoTime();
        return sequence.write(change.key(), change.mutation(), deadlines)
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

    private void discardIfInDoubt(Key key, Throwable failure) {
        if (failure instanceof HomeException given && given.reason() == Routing.Reason.UNKNOWN) {
            discard(key);
        }
    }

    /**
     * Drops the copies of a key whose write has an unknown outcome. If the home is cut off, no change log will report whether the write was done, and the
     * copy from before it could answer for a long time.
     */
    public void discard(Key key) {
        regional.discard(key);
        local.discard(key);
    }
}
