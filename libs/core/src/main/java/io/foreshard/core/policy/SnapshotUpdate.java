package io.foreshard.core.policy;

import io.foreshard.core.PartitionId;
import io.foreshard.core.policy.SnapshotSignal.AckRead;
import io.foreshard.core.policy.SnapshotSignal.Examined;
import io.foreshard.core.policy.SnapshotSignal.HeadRead;
import io.foreshard.core.policy.SnapshotSignal.KeyRulesRead;
import io.foreshard.core.policy.SnapshotSignal.PoliciesRead;
import io.foreshard.core.policy.SnapshotSignal.RemainingLeaseRead;
import io.foreshard.core.recovery.PolicySnapshotHead;
import io.foreshard.core.recovery.SnapshotAck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The state of one pass of the {@link SnapshotProtocol} over one store. Immutable.
 *
 * @param mayCreate whether a store that has never had a snapshot gets one
 * @param answers what the servers have answered so far, in order; a pass has at most one answer per phase
 */
public record SnapshotUpdate(PartitionId partition, boolean mayCreate, Phase phase, List<SnapshotSignal> answers) {

    /** Names the step that is due, in the order of a pass, or how the pass has ended. */
    public enum Phase {
        EXAMINING,
        /** The store can keep no snapshot, which is in order unless it has had one. */
        RULING_OUT_ACK,
        READING_HEAD,
        /** The store has no snapshot, and gets one only if it has had one. */
        SEARCHING_ACK,
        READING_POLICIES,
        READING_KEY_RULES,
        READING_ACK,
        /** A read-only store fails here, and gets no acknowledgement that it cannot earn. */
        PROBING,
        ANNOUNCING,
        ASSUMING_READ_LEASE,
        REPLACING,
        READING_REMAINING_LEASE,
        /** Another server need not know the read lease, so its answer would not count. */
        CONFIRMING_SERVER,
        AWAITING_READ_LEASE,
        SIGNING,
        /** The store and its acknowledgement are up to date, or it needs no snapshot. */
        DONE,
        /** The pass has to be repeated, because something has changed meanwhile or etcd does not have all policies yet. */
        INTERRUPTED,
        /** The store is not the one of its partition. */
        REFUSED,
        /** The store has an acknowledgement, and is now empty or hides its incarnation. */
        UNABLE_TO_KEEP
    }

    public SnapshotUpdate {
        answers = List.copyOf(answers);
    }

    /** Returns what the driver has to do next, or empty if the pass has ended. */
    public Optional<SnapshotEffect> effect() {
        return Optional.ofNullable(
                switch (phase) {
                    case EXAMINING -> new SnapshotEffect.Examine();
                    case READING_HEAD -> new SnapshotEffect.ReadHead();
                    case RULING_OUT_ACK, SEARCHING_ACK, READING_ACK -> new SnapshotEffect.ReadAck();
                    case READING_POLICIES -> new SnapshotEffect.ReadPolicies();
                    case READING_KEY_RULES -> new SnapshotEffect.ReadKeyRules();
                    case PROBING -> new SnapshotEffect.ExtendLease(Duration.ZERO);
                    case ANNOUNCING -> signing(announced());
                    case ASSUMING_READ_LEASE -> new SnapshotEffect.ExtendLease(ReadLeaseProtocol.PERIOD);
                    case REPLACING -> new SnapshotEffect.Replace(seenHead(), nextHead());
                    case READING_REMAINING_LEASE -> new SnapshotEffect.ReadRemainingLease();
                    case CONFIRMING_SERVER -> new SnapshotEffect.Prove();
                    case AWAITING_READ_LEASE ->
                        new SnapshotEffect.Wait(Collections.min(
                                List.of(latest(RemainingLeaseRead.class).remaining(), ReadLeaseProtocol.PERIOD)));
                    case SIGNING -> signing(earned());
                    case DONE, INTERRUPTED, REFUSED, UNABLE_TO_KEEP -> null;
                });
    }

    private SnapshotEffect signing(SnapshotAck ack) {
        return new SnapshotEffect.Acknowledge(
                ack, policyRevision(), latest(KeyRulesRead.class).revision());
    }

    SnapshotUpdate informedBy(SnapshotSignal signal) {
        List<SnapshotSignal> all = new ArrayList<>(answers);
        all.add(signal);
        return new SnapshotUpdate(partition, mayCreate, phase, all);
    }

    SnapshotUpdate enter(Phase next) {
        return new SnapshotUpdate(partition, mayCreate, next, answers);
    }

    Examined examined() {
        return latest(Examined.class);
    }

    Optional<PolicySnapshotHead> seenHead() {
        return latest(HeadRead.class).head();
    }

    Optional<SnapshotAck> recorded() {
        return latest(AckRead.class).ack();
    }

    /** Returns the head of the snapshot that the store should have. An etcd that has lost the key rules does not lift them. */
    PolicySnapshotHead nextHead() {
        KeyRulesRead rules = latest(KeyRulesRead.class);
        String keyRules = seenHead()
                .filter(held -> rules.revision() == 0)
                .map(PolicySnapshotHead::keyRules)
                .orElse(rules.fingerprint());
        return new PolicySnapshotHead(
                seenHead().map(PolicySnapshotHead::serial).orElse(0L) + 1,
                examined().proof().server(),
                latest(PoliciesRead.class).digest(),
                keyRules);
    }

    /** Returns the acknowledgement that is true once the store has that snapshot and no read lease of an earlier one runs. */
    SnapshotAck earned() {
        return new SnapshotAck(
                partition, policyRevision(), Optional.of(nextHead().keyRules()));
    }

    /** Returns the acknowledgement that is true until then. */
    SnapshotAck announced() {
        return earned().beforeWrite(recorded(), seenHead());
    }

    private long policyRevision() {
        return latest(PoliciesRead.class).stored().revision();
    }

    private <T extends SnapshotSignal> T latest(Class<T> kind) {
        for (int i = answers.size() - 1; i >= 0; i--) {
            if (kind.isInstance(answers.get(i))) {
                return kind.cast(answers.get(i));
            }
        }
        throw new IllegalStateException(phase + " needs an earlier " + kind.getSimpleName());
    }
}
