package io.foreshard.sidecar.regional;

import io.foreshard.runtime.Ticker;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache.Logged;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The changes of keys under {@code staleIfError} that this process has read, and that the keeper is not known to have applied. Without etcd a region has no
 * keeper, so each sidecar then applies them itself. Thread-safe; nothing blocks.
 */
final class UnappliedChanges {

    static final int MAX_KEPT = 10_000;

    /** A working keeper needs a small part of this. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final Consumer<Logged> apply;
    private final Ticker ticker;
    private final Deque<Waiting> waiting = new ArrayDeque<>();

    private record Waiting(Logged change, long sinceNanos) {}

    /** @param apply queues an invalidation; it runs under the lock, so that a change is always either here or in that queue */
    UnappliedChanges(Consumer<Logged> apply, Ticker ticker) {
        this.apply = apply;
        this.ticker = ticker;
    }

    synchronized void add(Logged change) {
        if (waiting.size() == MAX_KEPT) {
            apply.accept(waiting.remove().change());
        }
        waiting.add(new Waiting(change, ticker.nanos()));
    }

    synchronized boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Forgets what the keeper has applied, and applies what has waited too long for it. */
    synchronized void settle(KeeperProgress progress) {
        waiting.removeIf(one -> progress.hasApplied(one.change().position()));
        long now = ticker.nanos();
        applyIf(one -> now - one.sinceNanos() >= PATIENCE.toNanos());
    }

    void applyThoseOf(Key key) {
        applyIf(one -> one.change().key().equals(key));
    }

    void applyAll() {
        applyIf(one -> true);
    }

    private synchronized void applyIf(Predicate<Waiting> isDue) {
        waiting.stream().filter(isDue).map(Waiting::change).forEach(apply);
        waiting.removeIf(isDue);
    }
}
