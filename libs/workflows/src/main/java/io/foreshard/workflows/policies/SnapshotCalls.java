package io.foreshard.workflows.policies;

import io.foreshard.core.policy.SnapshotEffect;
import io.foreshard.core.policy.SnapshotSignal;
import io.foreshard.partitions.Stamps;

/** Performs the effects that need only the store, for the writer of a snapshot and for its reader. Stateless; calls block. */
final class SnapshotCalls {

    private SnapshotCalls() {}

    static SnapshotSignal perform(SnapshotEffect effect, Stamps store) {
        if (effect instanceof SnapshotEffect.Prove) {
            return new SnapshotSignal.Proved(store.prove());
        }
        if (effect instanceof SnapshotEffect.ReadHead) {
            return new SnapshotSignal.HeadRead(store.snapshot().head());
        }
        if (effect instanceof SnapshotEffect.ReadRemainingLease) {
            return new SnapshotSignal.RemainingLeaseRead(store.snapshot().remainingLease());
        }
        if (effect instanceof SnapshotEffect.ExtendLease extendLease) {
            store.snapshot().extendLease(extendLease.period());
            return new SnapshotSignal.Done();
        }
        throw new IllegalArgumentException(effect + " needs more than the store");
    }
}
