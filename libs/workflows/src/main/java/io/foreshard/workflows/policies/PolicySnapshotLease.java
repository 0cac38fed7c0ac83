package io.foreshard.workflows.policies;

import io.foreshard.core.policy.PolicyVersions;
import io.foreshard.core.policy.ReadLeaseProtocol;
import io.foreshard.core.policy.SnapshotEffect;
import io.foreshard.core.policy.SnapshotSignal;
import io.foreshard.core.recovery.PolicySnapshotHead;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.Ticker;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets a sidecar that has not reached etcd go by the snapshot in a store of its region, by performing the effects of the {@link ReadLeaseProtocol}. One thread at a
 * time reads the store; any may ask.
 */
public final class PolicySnapshotLease {
    private final AsyncPartitionStore store;
    private final Ticker ticker;
    private volatile long validUntilNanos;
    private volatile long requestedAtNanos;
    private volatile @Nullable Content content;

    /** A snapshot for which its store vouches. */
    public record Content(PolicySnapshotHead head, PolicyVersions policies) {}

    public PolicySnapshotLease(AsyncPartitionStore store, Ticker ticker) {
        this.store = store;
        this.ticker = ticker;
        this.validUntilNanos = ticker.nanos();
    }

    /**
     * Reads the snapshot without a lease on it. The policies are transferred only if they have changed.
     *
     * @throws StoreException if the store fails or cannot vouch for a snapshot
     */
    public Content read() {
        return run(ReadLeaseProtocol.read(store.id()));
    }

    /** Begins a new period once the holder obeys the present snapshot. It fails like {@link #read}, and then holds no change back. */
    public void renew(Consumer<Content> holder) {
        holder.accept(run(ReadLeaseProtocol.lease(store.id())));
        validUntilNanos = requestedAtNanos + ReadLeaseProtocol.PERIOD.toNanos();
    }

    private Content run(ReadLeaseProtocol.Reading begun) {
        ReadLeaseProtocol.Reading reading = begun;
        for (var effect = reading.effect(); effect.isPresent(); effect = reading.effect()) {
            reading = ReadLeaseProtocol.step(reading, perform(effect.get()));
        }
        if (reading.objection().isPresent()) {
            throw unusable(reading.objection().get());
        }
        return Objects.requireNonNull(content);
    }

    private SnapshotSignal perform(SnapshotEffect effect) {
        if (effect instanceof SnapshotEffect.ReadBody read) {
            return SnapshotSignal.doneIf(fetch(read.head()));
        }
        if (effect instanceof SnapshotEffect.ExtendLease) {
            requestedAtNanos = ticker.nanos();
        }
        return SnapshotCalls.perform(effect, store.stamps());
    }

    /** Returns false if the store no longer has this snapshot. */
    private boolean fetch(PolicySnapshotHead head) {
        Content known = content;
        if (known != null && known.head().equals(head)) {
            return true;
        }
        Optional<Bytes> body = store.stamps().snapshot().body(head);
        body.ifPresent(bytes -> content = new Content(head, SnapshotBody.versionsIn(bytes)));
        return body.isPresent();
    }

    public boolean isValid() {
        return ticker.nanos() - validUntilNanos < 0;
    }

    private StoreException unusable(String why) {
        return new StoreException(StoreException.Code.UNREACHABLE, "partition " + store.id() + " " + why, null);
    }
}
