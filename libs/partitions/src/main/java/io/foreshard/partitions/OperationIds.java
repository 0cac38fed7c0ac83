package io.foreshard.partitions;

import com.google.common.util.concurrent.Uninterruptibles;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps the writes of release 0.6 safe during an upgrade, and then removes what they have left. That release stores an id with each write, and repeats a write
 * without an answer at whichever home its key has by then. This release carries no ids along, so it does not move a key that has one. Thread-safe; calls block.
 */
public final class OperationIds {
    /** An attempt of release 0.6 may arrive for this long after its process has ended. */
    private static final Duration MAX_TRAVEL = PartitionStore.MAX_WRITE_DELAY.plusSeconds(1);

    private static final Duration ANY_AGE = Duration.ofDays(-36_500);

    private final PartitionOptions options;
    private final Calls calls;
    private volatile boolean areGone;

    /** What a store holds after it has removed some ids. The stores answer with these names. */
    public enum Left {
        NONE,
        YOUNGER,
        MORE_DUE
    }

    /** The answers are empty once {@link #shutOutRelease} was done. */
    public interface Calls {
        Optional<Boolean> hasIds(ItemId item);

        Optional<Left> removeSomeIds(Duration olderThan);

        /** Raises the schema version, so that release 0.6 cannot start. Only the changes of tracked items are logged from then on. */
        void shutOutRelease();
    }

    public OperationIds(PartitionOptions options, Calls calls) {
        this.options = options;
        this.calls = calls;
    }

    /** Fails an answer that holds the item's copy if an id of it exists afterwards, and so may have existed for that copy. Does not block. */
    public <T> CompletableFuture<T> requireNone(ItemId item, CompletableFuture<T> answer) {
        return areGone
                ? answer
                : answer.thenApplyAsync(
                        given -> {
                            if (noted(calls.hasIds(item)).orElse(false)) {
                                throw options.failure(
                                        StoreException.Code.OVERLOADED,
                                        "keeps this key while a sidecar of release 0.6 may repeat a write of it; upgrade all sidecars",
                                        null);
                            }
                            return given;
                        },
                        Thread::startVirtualThread);
    }

    /** Removes the ids whose retry window is over. It always asks, because a restored backup can bring some back. */
    public void trim() {
        var _ = removeOlderThan(options.retryWindow());
    }

    /** Returns whether {@link #removeAll} was done, or was never needed. */
    public boolean areGone() {
        return areGone || noted(calls.hasIds(new ItemId("any", "key"))).isEmpty();
    }

    /** No process of release 0.6 may be running. This waits for the last attempts of its writes. */
    public void removeAll() {
        if (removeOlderThan(MAX_TRAVEL) == Left.YOUNGER) {
            Uninterruptibles.sleepUninterruptibly(MAX_TRAVEL);
            var _ = removeOlderThan(ANY_AGE);
        }
        calls.shutOutRelease();
    }

    private Left removeOlderThan(Duration age) {
        Left left = Left.MORE_DUE;
        while (left == Left.MORE_DUE) {
            left = noted(calls.removeSomeIds(age)).orElse(Left.NONE);
        }
        return left;
    }

    private <T> Optional<T> noted(Optional<T> answer) {
        areGone = answer.isEmpty();
        return answer;
    }
}
