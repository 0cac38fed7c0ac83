package io.foreshard.core.policy;

import io.foreshard.core.PartitionId;
import io.foreshard.core.policy.SnapshotSignal.AckRead;
import io.foreshard.core.policy.SnapshotSignal.Conflict;
import io.foreshard.core.policy.SnapshotSignal.Done;
import io.foreshard.core.policy.SnapshotSignal.Examined;
import io.foreshard.core.policy.SnapshotSignal.HeadRead;
import io.foreshard.core.policy.SnapshotSignal.KeyRulesRead;
import io.foreshard.core.policy.SnapshotSignal.PoliciesRead;
import io.foreshard.core.policy.SnapshotSignal.Proved;
import io.foreshard.core.policy.SnapshotSignal.RemainingLeaseRead;
import io.foreshard.core.policy.SnapshotUpdate.Phase;
import io.foreshard.core.recovery.PolicySnapshotHead;
import java.util.List;
import java.util.Optional;

/**
 * Copies the policies and key rules from etcd into a store. It reads the store before etcd, and replaces only what it has read, so any number of processes may
 * do this at once without putting an older snapshot back. It reads the acknowledgement last, so that it sees every writer of earlier policies or key rules.
 *
 * <p>etcd gets the acknowledgement for a store before the store gets its first snapshot, so no change overlooks a snapshot. etcd knows nothing of a sidecar that has
 * started without it, so that sidecar records a {@linkplain ReadLeaseProtocol read lease} in the store with each reading, and a change waits for its end. A store that has
 * restarted may have forgotten a read lease, so the protocol assumes one.
 *
 * <p>A driver performs {@link SnapshotUpdate#effect} and passes the answer to {@link #step}, until there is no effect. It may stop after any step. Stateless.
 *
 * <p>The snapshot lies in the same row or hash as the store's stamp, so it needs no grant.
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
                PolicySnapshotHead.canBeKeptBy(signal.as(Examined.class).proof())
                        ? Phase.READING_HEAD
                        : Phase.RULING_OUT_ACK;
            case RULING_OUT_ACK -> hasAck(signal) ? Phase.UNABLE_TO_KEEP : Phase.DONE;
            case READING_HEAD ->
                signal.as(HeadRead.class).head().isPresent() || update.mayCreate()
                        ? copyIfUsable(update)
                        : Phase.SEARCHING_ACK;
            case SEARCHING_ACK -> hasAck(signal) ? copyIfUsable(update) : Phase.DONE;
            case READING_POLICIES ->
                signal.as(PoliciesRead.class).stored().hasAllPolicies() ? Phase.READING_KEY_RULES : Phase.INTERRUPTED;
            case READING_KEY_RULES -> after(signal, KeyRulesRead.class, Phase.READING_ACK);
            case READING_ACK -> hasAck(signal) ? announceIfNeeded(update) : Phase.PROBING;
            case PROBING -> after(signal, Done.class, announceIfNeeded(update));
            case ANNOUNCING -> unlessConflict(signal, assumeReadLeaseIfNeeded(update));
            case ASSUMING_READ_LEASE -> after(signal, Done.class, replaceIfNeeded(update));
            case REPLACING -> unlessConflict(signal, awaitReadLeaseIfNeeded(update));
            case READING_REMAINING_LEASE -> after(signal, RemainingLeaseRead.class, Phase.CONFIRMING_SERVER);
            case CONFIRMING_SERVER ->
                signal.as(Proved.class).proof().server().equals(server(update))
                        ? Phase.AWAITING_READ_LEASE
                        : Phase.INTERRUPTED;
            case AWAITING_READ_LEASE -> after(signal, Done.class, Phase.SIGNING);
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
        return isRecorded ? assumeReadLeaseIfNeeded(update) : Phase.ANNOUNCING;
    }

    /** A backup or a standby lacks the latest read lease, on which a sidecar may still rely. */
    private static Phase assumeReadLeaseIfNeeded(SnapshotUpdate update) {
        boolean mayHaveForgottenReadLease = update.seenHead()
                .map(held -> !held.server().equals(server(update)))
                .orElse(update.recorded().isPresent());
        return mayHaveForgottenReadLease ? Phase.ASSUMING_READ_LEASE : replaceIfNeeded(update);
    }

    private static Phase replaceIfNeeded(SnapshotUpdate update) {
        return isCurrent(update) ? awaitReadLeaseIfNeeded(update) : Phase.REPLACING;
    }

    private static Phase awaitReadLeaseIfNeeded(SnapshotUpdate update) {
        return update.announced().equals(update.earned()) ? Phase.DONE : Phase.READING_REMAINING_LEASE;
    }

    /** Returns whether the snapshot can stay. Key rules can change back, so a write of the others may still be on its way. A new serial makes that fail. */
    private static boolean isCurrent(SnapshotUpdate update) {
        return update.seenHead().filter(update.nextHead()::saysTheSameAs).isPresent()
                && update.announced().keyRules().isPresent();
    }

    private static String server(SnapshotUpdate update) {
        return update.examined().proof().server();
    }

    private static boolean hasAck(SnapshotSignal signal) {
        return signal.as(AckRead.class).ack().isPresent();
    }

    private static Phase unlessConflict(SnapshotSignal signal, Phase next) {
        return signal instanceof Conflict ? Phase.INTERRUPTED : after(signal, Done.class, next);
    }

    private static Phase after(SnapshotSignal signal, Class<? extends SnapshotSignal> expected, Phase next) {
        SnapshotSignal unused = signal.as(expected);
        return next;
    }
}
