package io.foreshard.partitions;

import io.foreshard.core.recovery.PolicySnapshotHead;
import io.foreshard.core.store.Bytes;
import java.time.Duration;
import java.util.Optional;

/** The place beside a store's stamp that holds a snapshot of the policies and key rules. Thread-safe; calls block. */
public interface PolicySnapshotSlot {
    /** Returns empty if the store has no snapshot. Some process must have initialized the store. */
    Optional<PolicySnapshotHead> head();

    /** Returns the encoded policies, or empty if the store no longer has this head. */
    Optional<Bytes> body(PolicySnapshotHead head);

    /**
     * Writes a snapshot if the store still has the head that was seen and is the server that the next one names. The serial of a head only grows, so a late
     * attempt has no effect.
     *
     * @return false also if an attempt without an answer has written it, so the caller has to read the head again
     */
    boolean replace(Optional<PolicySnapshotHead> seen, PolicySnapshotHead next, Bytes body);

    /** Records that a sidecar may go by what it reads next for this long, by the store's clock. A late attempt can only lengthen the read lease. */
    void extendLease(Duration period);

    /** Returns how long sidecars may still go by what they have read until now. */
    Duration remainingLease();
}
