package io.foreshard.workflows.policies;

import io.foreshard.core.policy.PolicyVersions;
import io.foreshard.core.recovery.SnapshotHead;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.SnapshotSlot;
import io.foreshard.runtime.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets a sidecar that has not reached etcd go by the snapshot in a store of its region. No receipt names such a sidecar, so it may use what it has read only
 * for a period that it records in the store, and a change waits for the end of that period. One thread at a time reads the store; any may ask.
 */
public final class SnapshotLoan {
    static final Duration PERIOD = Duration.ofSeconds(10);

    private final AsyncPartitionStore store;
    private final Ticker ticker;
    private volatile long validUntilNanos;
    private volatile @Nullable Content content;

    /** A snapshot for which its store vouches. */
    public record Content(SnapshotHead head, PolicyVersions policies) {}

    public SnapshotLoan(AsyncPartitionStore store, Ticker ticker) {
        this.store = store;
        this.ticker = ticker;
        this.validUntilNanos = ticker.nanos();
    }

    /**
     * Reads the snapshot without borrowing it. The policies are transferred only if they have changed.
     *
     * @throws StoreException if the store fails or cannot vouch for a snapshot
     */
    public Content read() {
        SnapshotSlot slot = store.stamps().snapshot();
        SnapshotHead head = slot.head().orElseThrow(() -> unusable("has no snapshot of the policies and key rules"));
        Optional<String> objection = head.objection(store.id(), store.stamps().prove());
        if (objection.isPresent()) {
            throw unusable(objection.get());
        }
        Content known = content;
        if (known == null || !known.head().equals(head)) {
            Bytes body = slot.body(head).orElseThrow(() -> unusable("is getting a new snapshot"));
            known = new Content(head, SnapshotBody.versionsIn(body));
            content = known;
        }
        return known;
    }

    /** Begins a new period once the borrower obeys the present snapshot. It fails like {@link #read}, and then holds no change back. */
    public void renew(Consumer<Content> borrower) {
        Content unused = read();
        long startNanos = ticker.nanos();
        store.stamps().snapshot().lend(PERIOD);
        borrower.accept(read());
        validUntilNanos = startNanos + PERIOD.toNanos();
    }

    public boolean isValid() {
        return ticker.nanos() - validUntilNanos < 0;
    }

    private StoreException unusable(String why) {
        return new StoreException(StoreException.Code.UNREACHABLE, "partition " + store.id() + " " + why, null);
    }
}
