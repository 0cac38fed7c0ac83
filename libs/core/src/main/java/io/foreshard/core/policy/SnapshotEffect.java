package io.foreshard.core.policy;

import io.foreshard.core.recovery.SnapshotHead;
import io.foreshard.core.recovery.SnapshotReceipt;
import java.time.Duration;
import java.util.Optional;

/** A call that {@link SnapshotProtocol} or {@link LoanProtocol} asks of its driver, which answers with a {@link SnapshotSignal}. A failed call ends the work. */
public sealed interface SnapshotEffect {

    /** Compares the store's proof with etcd. The answer is {@link SnapshotSignal.Examined}. */
    record Examine() implements SnapshotEffect {}

    /** Asks only the store for its proof. The answer is {@link SnapshotSignal.Proved}. */
    record Prove() implements SnapshotEffect {}

    /** Reads the head of the store's snapshot. The answer is {@link SnapshotSignal.HeadRead}. */
    record ReadHead() implements SnapshotEffect {}

    /** Fetches the policies of a snapshot. The answer is {@link SnapshotSignal.Done}, or a conflict if the store has another snapshot by now. */
    record ReadBody(SnapshotHead head) implements SnapshotEffect {}

    /** Reads etcd's receipt for the store. The answer is {@link SnapshotSignal.ReceiptRead}. */
    record ReadReceipt() implements SnapshotEffect {}

    /** Reads the policies in etcd. The answer is {@link SnapshotSignal.PoliciesRead}. */
    record ReadPolicies() implements SnapshotEffect {}

    /** Reads the key rules in etcd. The answer is {@link SnapshotSignal.KeyRulesRead}. */
    record ReadKeyRules() implements SnapshotEffect {}

    /** Asks the store how long its loans still run. The answer is {@link SnapshotSignal.LoanRead}. */
    record ReadLoan() implements SnapshotEffect {}

    /** Records a loan in the store, and shortens none. The answer is {@link SnapshotSignal.Done}. */
    record Lend(Duration period) implements SnapshotEffect {}

    /** Writes a receipt to etcd. The answer is {@link SnapshotSignal.Done}, or a conflict if either revision has changed. */
    record Sign(SnapshotReceipt receipt, long policyRevision, long keyRuleRevision) implements SnapshotEffect {}

    /** Writes the policies that were read to the store. The answer is {@link SnapshotSignal.Done}, or a conflict if its head or its server is another one. */
    record Replace(Optional<SnapshotHead> seen, SnapshotHead next) implements SnapshotEffect {}

    /** Lets time pass. The answer is {@link SnapshotSignal.Done}. */
    record Wait(Duration period) implements SnapshotEffect {}
}
