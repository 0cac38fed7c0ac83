package io.foreshard.core.policy;

import io.foreshard.core.PartitionId;
import io.foreshard.core.policy.SnapshotSignal.Conflict;
import io.foreshard.core.policy.SnapshotSignal.Done;
import io.foreshard.core.policy.SnapshotSignal.Examined;
import io.foreshard.core.policy.SnapshotSignal.HeadRead;
import io.foreshard.core.policy.SnapshotSignal.KeyRulesRead;
import io.foreshard.core.policy.SnapshotSignal.LoanRead;
import io.foreshard.core.policy.SnapshotSignal.PoliciesRead;
import io.foreshard.core.policy.SnapshotSignal.Proved;
import io.foreshard.core.policy.SnapshotSignal.ReceiptRead;
import io.foreshard.core.policy.SnapshotUpdate.Phase;
import io.foreshard.core.recovery.SnapshotHead;
import java.util.List;
import java.util.Optional;

/**
 * Copies the policies and key rules from etcd into a store. It reads the store before etcd, and replaces only what it has read, so any number of processes may
 * do this at once without putting an older snapshot back. It reads the receipt last, so that it sees every writer of earlier policies or key rules.
 *
 * <p>etcd gets the receipt for a store before the store gets its first snapshot, so no change overlooks a snapshot. etcd knows nothing of a sidecar that has
 * started without it, so that sidecar records a {@linkplain LoanProtocol loan} in the store with each reading, and a change waits for its end. A store that has
 * restarted may have forgotten a loan, so the protocol assumes one.
 *
 * <p>A driver performs {@link SnapshotUpdate#effect} and passes the answer to {@link #step}, until there is no effect. It may stop after any step. Stateless.
 */
public final class SnapshotProtocol {

    private SnapshotProtocol() {}

    /** @param mayCreate whether a store that has never had a snapshot gets one */
    public static SnapshotUpdate begin(PartitionId partition, boolean mayCreate) {
        return new SnapshotUpdate(partition, mayCreate, Phase.EXAMINING, List.of());
    }

    /**
     * Returns the state that the answer to the update's effect leads to.
     *
     * @throws IllegalStateException if the signal is no answer to that effect
     */
    public static SnapshotUpdate step(SnapshotUpdate update, SnapshotSignal signal) {
        SnapshotUpdate informed = update.informedBy(signal);
        return informed.enter(nextPhase(informed, signal));
    }

    private static Phase nextPhase(SnapshotUpdate update, SnapshotSignal signal) {
        return switch (update.phase()) {
            case EXAMINING ->
                SnapshotHead.canBeKeptBy(signal.as(Examined.class).proof())
                        ? Phase.READING_HEAD
                        : Phase.RULING_OUT_RECEIPT;
            case RULING_OUT_RECEIPT -> hasReceipt(signal) ? Phase.UNABLE_TO_KEEP : Phase.DONE;
            case READING_HEAD ->
                signal.as(HeadRead.class).head().isPresent() || update.mayCreate()
                        ? copyIfUsable(update)
                        : Phase.SEARCHING_RECEIPT;
            case SEARCHING_RECEIPT -> hasReceipt(signal) ? copyIfUsable(update) : Phase.DONE;
            case READING_POLICIES ->
                signal.as(PoliciesRead.class).stored().hasAllPolicies() ? Phase.READING_KEY_RULES : Phase.INTERRUPTED;
            case READING_KEY_RULES -> after(signal, KeyRulesRead.class, Phase.READING_RECEIPT);
            case READING_RECEIPT -> hasReceipt(signal) ? announceIfNeeded(update) : Phase.PROBING;
            case PROBING -> after(signal, Done.class, announceIfNeeded(update));
            case ANNOUNCING -> unlessConflict(signal, assumeLoanIfNeeded(update));
            case ASSUMING_LOAN -> after(signal, Done.class, replaceIfNeeded(update));
            case REPLACING -> unlessConflict(signal, awaitLoanIfNeeded(update));
            case READING_LOAN -> after(signal, LoanRead.class, Phase.CONFIRMING_SERVER);
            case CONFIRMING_SERVER ->
                signal.as(Proved.class).proof().server().equals(server(update))
                        ? Phase.AWAITING_LOAN
                        : Phase.INTERRUPTED;
            case AWAITING_LOAN -> after(signal, Done.class, Phase.SIGNING);
            case SIGNING -> unlessConflict(signal, Phase.DONE);
            case DONE, INTERRUPTED, REFUSED, UNABLE_TO_KEEP ->
                throw new IllegalStateException(update.phase() + " does not expect " + signal);
        };
    }

    private static Phase copyIfUsable(SnapshotUpdate update) {
        return update.examined().verdict().isRefusal() ? Phase.REFUSED : Phase.READING_POLICIES;
    }

    private static Phase announceIfNeeded(SnapshotUpdate update) {
        boolean isRecorded = isCurrent(update) && update.recorded().equals(Optional.of(update.announced()));
        return isRecorded ? assumeLoanIfNeeded(update) : Phase.ANNOUNCING;
    }

    /** A backup or a standby lacks the latest loan, on which a sidecar may still rely. */
    private static Phase assumeLoanIfNeeded(SnapshotUpdate update) {
        boolean mayHaveForgottenLoan = update.seenHead()
                .map(held -> !held.server().equals(server(update)))
                .orElse(update.recorded().isPresent());
        return mayHaveForgottenLoan ? Phase.ASSUMING_LOAN : replaceIfNeeded(update);
    }

    private static Phase replaceIfNeeded(SnapshotUpdate update) {
        return isCurrent(update) ? awaitLoanIfNeeded(update) : Phase.REPLACING;
    }

    private static Phase awaitLoanIfNeeded(SnapshotUpdate update) {
        return update.announced().equals(update.earned()) ? Phase.DONE : Phase.READING_LOAN;
    }

    /** Returns whether the snapshot can stay. Key rules can change back, so a write of the others may still be on its way. A new serial makes that fail. */
    private static boolean isCurrent(SnapshotUpdate update) {
        return update.seenHead().filter(update.nextHead()::saysTheSameAs).isPresent()
                && update.announced().keyRules().isPresent();
    }

    private static String server(SnapshotUpdate update) {
        return update.examined().proof().server();
    }

    private static boolean hasReceipt(SnapshotSignal signal) {
        return signal.as(ReceiptRead.class).receipt().isPresent();
    }

    private static Phase unlessConflict(SnapshotSignal signal, Phase next) {
        return signal instanceof Conflict ? Phase.INTERRUPTED : after(signal, Done.class, next);
    }

    private static Phase after(SnapshotSignal signal, Class<? extends SnapshotSignal> expected, Phase next) {
        SnapshotSignal unused = signal.as(expected);
        return next;
    }
}
