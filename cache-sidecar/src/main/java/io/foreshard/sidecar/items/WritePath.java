package io.foreshard.sidecar.items;

import io.foreshard.configuration.StaleBounds;
import io.foreshard.core.access.Routing;
import io.foreshard.core.store.Mutation;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Every write goes to the item's home. Before it is answered, all older copies are dropped from the caches, so that the connection reads
 * what it wrote. Thread-safe; nothing blocks; results fail with {@link HomeException}.
 */
public record WritePath(
        LocalCache local, RegionalCache regional, StaleBounds staleBounds, Homes homes, InstantSource clock) {

    /** One change of one key. */
    public record Change(Key key, Mutation mutation) {}

    /** For the writes of one connection. */
    public WriteSequence newSequence() {
        return new WriteSequence(homes);
    }

    /** All changes in parallel, but those of one key in their order, after what the sequence has been given before. */
    public List<CompletableFuture<Written>> write(List<Change> changes, WriteSequence sequence) {
        return changes.stream()
                .map(change -> afterInvalidation(change.key(), write(change, sequence)))
                .toList();
    }

    private CompletableFuture<Written> write(Change change, WriteSequence sequence) {
        long token = local.token(change.key());
        return sequence.write(change.key(), change.mutation())
                .exceptionallyCompose(failure -> {
                    discardIfInDoubt(change.key(), failure);
                    return CompletableFuture.failedFuture(failure);
                })
                .thenApply(written -> {
                    local.wrote(written.key(), written.stamp(), token, clock.millis());
                    regional.invalidate(written.key(), written.stamp(), false);

                    return written;
                });
    }

    /** Under {@code staleIfError}, other sidecars would serve the earlier value for a long time if this process ended between the reply and the invalidation. */
    private CompletableFuture<Written> afterInvalidation(Key key, CompletableFuture<Written> write) {
        if (!staleBounds.isOn() || staleBounds.boundOf(key.item()).isEmpty()) {
            return write;
        }
        return write.handle((written, failure) ->
                        failure == null && homes.tierOf(written.home().partition()) == Tier.LOCAL_HOME)
                .thenCompose(isAtHome -> isAtHome ? write : regional.flush().thenCompose(flushed -> write));
    }

    /** If the home is cut off, no change log will report whether the write was done, and the copy from before it could answer for a long time. */
    private void discardIfInDoubt(Key key, Throwable failure) {
        if (failure instanceof HomeException given && given.reason() == Routing.Reason.UNKNOWN) {
            regional.discard(key);
            local.discard(key);
        }
    }
}
