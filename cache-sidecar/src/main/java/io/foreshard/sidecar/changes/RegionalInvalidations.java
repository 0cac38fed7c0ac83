package io.foreshard.sidecar.changes;

import io.foreshard.configuration.StaleBounds;
import io.foreshard.runtime.Ticker;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.items.RegionalCache.Logged;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/**
 * Decides which changes a follower applies to the region's Redis. It leaves most of them to the elected sidecar, because each process checks a copy against
 * the changes that it has read. Stale reads rely on the Redis alone, so their keys never wait. For one thread; nothing blocks.
 *
 * <p>Without etcd nobody is elected, yet deleted values must still leave the Redis. A process that has had no lease for ten seconds therefore applies all
 * changes itself, including the last {@value #MAX_SKIPPED} writes that it had left to the elected one.
 */
final class RegionalInvalidations {
    private static final int MAX_SKIPPED = 5000;

    /** A lease can lapse briefly on an overloaded machine, where more invalidations would not help. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final RegionalCache regional;
    private final StaleBounds staleBounds;
    private final BooleanSupplier holdsLease;
    private final Ticker ticker;

    /** The elected sidecar may have stopped before the latest writes. Repeating one is harmless, whereas a repeated freeze could drop a current copy. */
    private final Queue<Logged> skippedWrites = new ArrayDeque<>();

    private long leaseSeenNanos;
    private boolean isEtcdMissing;
    private volatile boolean elected;

    RegionalInvalidations(RegionalCache regional, StaleBounds staleBounds, BooleanSupplier holdsLease, Ticker ticker) {
        this.regional = regional;
        this.staleBounds = staleBounds;
        this.holdsLease = holdsLease;
        this.ticker = ticker;
        this.leaseSeenNanos = ticker.nanos();
    }

    /** Makes this process apply all changes until it resigns. Any thread may call either method. */
    void lead() {
        elected = true;
    }

    void resign() {
        elected = false;
    }

    void accept(Logged change) {
        boolean allowsStaleReads =
                staleBounds.isOn() && staleBounds.boundOf(change.key().item()).isPresent();
        if (allowsStaleReads || elected || isEtcdMissing) {
            apply(change);
        } else if (!change.closing()) {
            skip(change);
        }
    }

    private void skip(Logged write) {
        skippedWrites.add(write);
        if (skippedWrites.size() > MAX_SKIPPED) {
            Logged oldest = skippedWrites.remove();
            if (!holdsLease.getAsBoolean()) {
                apply(oldest);
            }
        }
    }

    /** Applies the latest writes that were left to another process, if this one has become responsible. */
    void catchUp() {
        if (holdsLease.getAsBoolean()) {
            leaseSeenNanos = ticker.nanos();
        }
        isEtcdMissing = ticker.nanos() - leaseSeenNanos >= TIMEOUT.toNanos();
        if (elected || isEtcdMissing) {
            skippedWrites.forEach(this::apply);
            skippedWrites.clear();
        }
    }

    private void apply(Logged change) {
        regional.invalidate(change.key(), change.itemVersion(), change.closing());
    }
}
