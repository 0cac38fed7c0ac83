package io.foreshard.core.policy;

import io.foreshard.core.recovery.PolicySnapshotHead;
import io.foreshard.core.recovery.SnapshotAck;
import java.time.Duration;
import java.util.Optional;

/** A call that {@link SnapshotProtocol} or {@link ReadLeaseProtocol} asks of its driver, which answers with a {@link SnapshotSignal}. A failed call ends the work. */
public sealed interface SnapshotEffect {

    /** Compares the store's proof with etcd. The answer is {@link SnapshotSignal.Examined}. */
    record Examine() implements SnapshotEffect {}

    /** Asks only the store for its proof. The answer is {@link SnapshotSignal.Proved}. */
    record Prove() implements SnapshotEffect {}

    /** Reads the head of the store's snapshot. The answer is {@link SnapshotSignal.HeadRead}. */
    record ReadHead() implements SnapshotEffect {}

    /** Fetches the policies of a snapshot. The answer is {@link SnapshotSignal.Done}, or a conflict if the store has another snapshot by now. */
    record ReadBody(PolicySnapshotHead head) implements SnapshotEffect {}

    /** Reads etcd's acknowledgement for the store. The answer is {@link SnapshotSignal.AckRead}. */
    record ReadAck() implements SnapshotEffect {}

    /** Reads the policies in etcd. The answer is {@link SnapshotSignal.PoliciesRead}. */
    record ReadPolicies() implements SnapshotEffect {}

    /** Reads the key rules in etcd. The answer is {@link SnapshotSignal.KeyRulesRead}. */
    record ReadKeyRules() implements SnapshotEffect {}

    /** Asks the store how long its read leases still run. The answer is {@link SnapshotSignal.RemainingLeaseRead}. */
    record ReadRemainingLease() implements SnapshotEffect {}

    /** Records a read lease in the store, and shortens none. The answer is {@link SnapshotSignal.Done}. */
    record ExtendLease(Duration period) implements SnapshotEffect {}

    /** Writes an acknowledgement to etcd. The answer is {@link SnapshotSignal.Done}, or a conflict if either revision has changed. */
    record Acknowledge(SnapshotAck ack, long policyRevision, long keyRuleRevision) implements SnapshotEffect {}

    /** Writes the policies that were read to the store. The answer is {@link SnapshotSignal.Done}, or a conflict if its head or its server is another one. */
    record Replace(Optional<PolicySnapshotHead> seen, PolicySnapshotHead next) implements SnapshotEffect {}

    /** Lets time pass. The answer is {@link SnapshotSignal.Done}. */
    record Wait(Duration period) implements SnapshotEffect {}
}
