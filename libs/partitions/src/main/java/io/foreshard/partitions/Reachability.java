package io.foreshard.partitions;

import io.foreshard.core.PartitionId;
import io.foreshard.core.store.StoreException;
import io.foreshard.runtime.Callbacks;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Whether a partition is down, as its {@link ReachabilityProbe} has found. It travels in the {@link PartitionOptions}, so all pools of a process for one
 * partition share it. In a process without a probe, no partition is ever down. Thread-safe.
 */
public final class Reachability {

    private final PartitionId partition;
    private final AtomicBoolean down = new AtomicBoolean();
    private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
    private final AtomicReference<Awaited> awaited = new AtomicReference<>(Awaited.NOTHING);
    private volatile Runnable onDoubt = () -> {};
    private volatile Runnable precondition = () -> {};
    private volatile boolean suspected;
    private volatile @Nullable Thread exempt;

    /** How long requests have gone without any answer, measured in looks of the probe so that no request reads a clock. */
    private enum Awaited {
        NOTHING,
        SINCE_LAST_LOOK,
        SINCE_BEFORE_LAST_LOOK
    }

    public Reachability(PartitionId partition) {
        this.partition = partition;
    }

    public boolean isDown() {
        return down.get();
    }

    /** Whether the latest ping has failed, which is so some seconds before the partition counts as down. */
    public boolean isSuspected() {
        return suspected || isDown();
    }

    void markSuspected() {
        suspected = true;
        onDoubt.run();
    }

    public void markUp() {
        suspected = false;
        down.set(false);
    }

    public void markDown() {
        if (!down.getAndSet(true)) {
            listeners.forEach(Runnable::run);
        }
    }

    /** @param listener is called at the beginning of each outage, and must not block */
    public void onDown(Runnable listener) {
        listeners.add(listener);
    }

    /** Sets a check for a program without a probe. It runs in {@link #requireUp}, may block, and throws if the partition is down. */
    public void checkWith(Runnable check) {
        precondition = check;
    }

    /** @throws StoreException UNREACHABLE while the partition is down */
    public void requireUp() {
        precondition.run();
        if (isDown() && !Thread.currentThread().equals(exempt)) {
            throw failure();
        }
    }

    /**
     * Runs a client's blocking request. If it is late or fails, the probe pings sooner.
     *
     * @throws StoreException UNREACHABLE while the partition is down
     */
    public <T> T request(Supplier<T> call) {
        requireUp();
        noteRequest();
        T answer = call.get();
        awaited.set(Awaited.NOTHING);
        return answer;
    }

    private void noteRequest() {
        awaited.compareAndSet(Awaited.NOTHING, Awaited.SINCE_LAST_LOOK);
        onDoubt.run();
    }

    /** @param listener is called before each request and after each failed ping, and must not block */
    void onDoubt(Runnable listener) {
        onDoubt = listener;
    }

    /** Returns whether a request began before the previous call of this method, and none has been answered since. It reports each request only once. */
    boolean lookForLateRequest() {
        return awaited.getAndUpdate(
                        since -> since == Awaited.SINCE_LAST_LOOK ? Awaited.SINCE_BEFORE_LAST_LOOK : Awaited.NOTHING)
                == Awaited.SINCE_BEFORE_LAST_LOOK;
    }

    boolean awaitsAnswer() {
        return awaited.get() != Awaited.NOTHING;
    }

    /** Starts a read unless the partition is down. The result fails as soon as it is, without waiting for the read's own timeout. */
    public <T> CompletableFuture<T> whileUp(Supplier<CompletableFuture<T>> read) {
        if (isDown()) {
            return CompletableFuture.failedFuture(failure());
        }
        noteRequest();
        CompletableFuture<T> result = read.get();
        Runnable abandon = () -> result.completeExceptionally(failure());
        listeners.add(abandon);
        Callbacks.whenDone(result, (value, failure) -> {
            listeners.remove(abandon);
            if (failure == null) {
                awaited.set(Awaited.NOTHING);
            }
        });
        if (isDown()) {
            abandon.run();
        }
        return result;
    }

    /** Runs blocking calls that are sent although the partition is down. One thread at a time may do so. */
    void runExempt(Runnable calls) {
        exempt = Thread.currentThread();
        try {
            calls.run();
        } finally {
            exempt = null;
        }
    }

    private StoreException failure() {
        return new StoreException(
                StoreException.Code.UNREACHABLE,
                "partition " + partition + " cannot be reached; it has not answered recently",
                null);
    }
}
