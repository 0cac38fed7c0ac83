package io.foreshard.core.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.core.PartitionId;
import io.foreshard.core.policy.SnapshotEffect.Acknowledge;
import io.foreshard.core.policy.SnapshotEffect.ExtendLease;
import io.foreshard.core.policy.SnapshotEffect.Replace;
import io.foreshard.core.policy.SnapshotEffect.Wait;
import io.foreshard.core.policy.SnapshotUpdate.Phase;
import io.foreshard.core.recovery.PolicySnapshotHead;
import io.foreshard.core.recovery.SnapshotAck;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreVerdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SnapshotProtocolTest {

    private static final PartitionId EU = new PartitionId("eu-1");
    private static final StoreProof PROOF = new StoreProof(Optional.of(EU), "db", "first", Optional.empty());
    private static final PolicySnapshotHead EARLIER = new PolicySnapshotHead(1, PROOF.server(), "earlier", "rules");
    private static final PolicySnapshotHead LATEST = new PolicySnapshotHead(2, PROOF.server(), "latest", "rules");

    private boolean mayCreate = true;
    private StoreProof examined = PROOF;
    private StoreProof provedLater = PROOF;
    private StoreVerdict verdict = StoreVerdict.CURRENT;
    private Optional<PolicySnapshotHead> head = Optional.of(EARLIER);
    private Optional<SnapshotAck> ack = Optional.of(ackOf(6));
    private StoredPolicies stored = new StoredPolicies(PolicyVersions.NONE, 7, true, false);
    private SnapshotSignal.KeyRulesRead keyRules = new SnapshotSignal.KeyRulesRead("rules", 3);
    private Duration remainingLease = Duration.ofSeconds(4);
    private Set<Phase> conflicts = Set.of();

    private static SnapshotAck ackOf(long revision) {
        return new SnapshotAck(EU, revision, Optional.of("rules"));
    }

    private static Acknowledge signing(long revision) {
        return new Acknowledge(ackOf(revision), 7, 3);
    }

    /** Runs a pass, and compares its end and those of its effects that are no readings. */
    private void assertPass(Phase end, SnapshotEffect... expected) {
        List<SnapshotEffect> performed = new ArrayList<>();
        SnapshotUpdate update = SnapshotProtocol.begin(EU, mayCreate);
        while (update.effect().isPresent()) {
            SnapshotSignal answer = answerIn(update.phase());
            if (answer instanceof SnapshotSignal.Done || answer instanceof SnapshotSignal.Conflict) {
                performed.add(update.effect().get());
            }
            update = SnapshotProtocol.step(update, answer);
        }
        assertEquals(List.of(expected), performed);
        assertEquals(end, update.phase());
    }

    private SnapshotSignal answerIn(Phase phase) {
        return switch (phase) {
            case EXAMINING -> new SnapshotSignal.Examined(examined, verdict);
            case READING_HEAD -> new SnapshotSignal.HeadRead(head);
            case RULING_OUT_ACK, SEARCHING_ACK, READING_ACK -> new SnapshotSignal.AckRead(ack);
            case READING_POLICIES -> new SnapshotSignal.PoliciesRead(stored, "latest");
            case READING_KEY_RULES -> keyRules;
            case READING_REMAINING_LEASE -> new SnapshotSignal.RemainingLeaseRead(remainingLease);
            case CONFIRMING_SERVER -> new SnapshotSignal.Proved(provedLater);
            default -> SnapshotSignal.doneIf(!conflicts.contains(phase));
        };
    }

    @Test
    void aFirstSnapshotFollowsAProbeAndItsAck() {
        head = Optional.empty();
        ack = Optional.empty();

        var first = new PolicySnapshotHead(1, PROOF.server(), "latest", "rules");
        assertPass(Phase.DONE, new ExtendLease(Duration.ZERO), signing(7), new Replace(head, first));

        mayCreate = false;
        assertPass(Phase.DONE);
    }

    @Test
    void aChangeIsConfirmedAfterTheReadLeaseAndWaitsForOnePeriodAtMost() {
        assertPass(Phase.DONE, signing(6), new Replace(head, LATEST), new Wait(remainingLease), signing(7));

        remainingLease = Duration.ofHours(1);
        assertPass(Phase.DONE, signing(6), new Replace(head, LATEST), new Wait(ReadLeaseProtocol.PERIOD), signing(7));
    }

    @Test
    void aCurrentStoreIsNotWritten() {
        head = Optional.of(LATEST);
        ack = Optional.of(ackOf(7));
        assertPass(Phase.DONE);

        keyRules = new SnapshotSignal.KeyRulesRead("those of an etcd that has lost its data", 0);
        assertPass(Phase.DONE);
    }

    @Test
    void aRestoredStoreIsAssumedToHaveForgottenAReadLease() {
        head = Optional.of(new PolicySnapshotHead(1, "former db", "latest", "rules"));
        ack = Optional.of(ackOf(7));

        assertPass(Phase.DONE, signing(7), new ExtendLease(ReadLeaseProtocol.PERIOD), new Replace(head, LATEST));
    }

    @Test
    void aConflictOrAnotherServerEndsThePassBeforeItsAck() {
        provedLater = new StoreProof(Optional.of(EU), "db", "second", Optional.empty());
        assertPass(Phase.INTERRUPTED, signing(6), new Replace(head, LATEST));

        provedLater = PROOF;
        conflicts = Set.of(Phase.REPLACING);
        assertPass(Phase.INTERRUPTED, signing(6), new Replace(head, LATEST));

        conflicts = Set.of(Phase.ANNOUNCING);
        assertPass(Phase.INTERRUPTED, signing(6));
    }

    @Test
    void nothingIsCopiedWhileEtcdLacksAPolicy() {
        stored = new StoredPolicies(PolicyVersions.NONE, 7, true, true);
        assertPass(Phase.INTERRUPTED);

        stored = StoredPolicies.NOTHING;
        assertPass(Phase.INTERRUPTED);
    }

    @Test
    void aForeignStoreIsRefusedUntouched() {
        verdict = StoreVerdict.OTHER_DEPLOYMENT;

        assertPass(Phase.REFUSED);
    }

    @Test
    void anEmptyStoreIsInOrderOnlyWithoutAAck() {
        examined = new StoreProof(Optional.empty(), "db", "first", Optional.empty());
        assertPass(Phase.UNABLE_TO_KEEP);

        ack = Optional.empty();
        assertPass(Phase.DONE);
    }

    @Test
    void anAnswerToAnotherEffectIsADefect() {
        assertThrows(
                IllegalStateException.class,
                () -> SnapshotProtocol.step(SnapshotProtocol.begin(EU, true), new SnapshotSignal.Done()));
    }
}
