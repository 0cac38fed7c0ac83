package io.foreshard.core.policy;

import io.foreshard.core.recovery.PolicySnapshotHead;
import io.foreshard.core.recovery.SnapshotAck;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreVerdict;
import java.time.Duration;
import java.util.Optional;

/** The answer to a {@link SnapshotEffect}. */
public sealed interface SnapshotSignal {

    /** Returns the answer to an effect that has a condition. */
    static SnapshotSignal doneIf(boolean hasSucceeded) {
        return hasSucceeded ? new Done() : new Conflict();
    }

    /**
     * Returns this signal as the answer that a step expects.
     *
     * @throws IllegalStateException if it is another one
     */
    default <T extends SnapshotSignal> T as(Class<T> expected) {
        if (!expected.isInstance(this)) {
            throw new IllegalStateException("expected " + expected.getSimpleName() + ", not " + this);
        }
        return expected.cast(this);
    }

    record Examined(StoreProof proof, StoreVerdict verdict) implements SnapshotSignal {}

    record Proved(StoreProof proof) implements SnapshotSignal {}

    record HeadRead(Optional<PolicySnapshotHead> head) implements SnapshotSignal {}

    record AckRead(Optional<SnapshotAck> ack) implements SnapshotSignal {}

    /** @param digest of the versions, as {@link PolicySnapshotHead#policies} has it */
    record PoliciesRead(StoredPolicies stored, String digest) implements SnapshotSignal {}

    /** @param revision is 0 if etcd has no key rules */
    record KeyRulesRead(String fingerprint, long revision) implements SnapshotSignal {}

    record RemainingLeaseRead(Duration remaining) implements SnapshotSignal {}

    record Done() implements SnapshotSignal {}

    /** The effect's condition did not hold, and nothing was changed. */
    record Conflict() implements SnapshotSignal {}
}
