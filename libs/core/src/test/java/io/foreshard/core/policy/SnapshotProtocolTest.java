package io.foreshard.core.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.core.PartitionId;
import io.foreshard.core.policy.SnapshotEffect.Lend;
import io.foreshard.core.policy.SnapshotEffect.Replace;
import io.foreshard.core.policy.SnapshotEffect.Sign;
import io.foreshard.core.policy.SnapshotEffect.Wait;
import io.foreshard.core.policy.SnapshotUpdate.Phase;
import io.foreshard.core.recovery.SnapshotHead;
import io.foreshard.core.recovery.SnapshotReceipt;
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
    private static final SnapshotHead EARLIER = new SnapshotHead(1, PROOF.server(), "earlier", "rules");
    private static final SnapshotHead LATEST = new SnapshotHead(2, PROOF.server(), "latest", "rules");

    private boolean mayCreate = true;
    private StoreProof examined = PROOF;
    private StoreProof provedLater = PROOF;
    private StoreVerdict verdict = StoreVerdict.CURRENT;
    private Optional<SnapshotHead> head = Optional.of(EARLIER);
    private Optional<SnapshotReceipt> receipt = Optional.of(receiptOf(6));
    private StoredPolicies stored = new StoredPolicies(PolicyVersions.NONE, Set.of(), 7, true);
    private SnapshotSignal.KeyRulesRead keyRules = new SnapshotSignal.KeyRulesRead("rules", 3);
    private Duration remainingLoan = Duration.ofSeconds(4);
    private Set<Phase> conflicts = Set.of();

    private static SnapshotReceipt receiptOf(long revision) {
        return new SnapshotReceipt(EU, revision, Optional.of("rules"));
    }

    private static Sign signing(long revision) {
        return new Sign(receiptOf(revision), 7, 3);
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
            case RULING_OUT_RECEIPT, SEARCHING_RECEIPT, READING_RECEIPT -> new SnapshotSignal.ReceiptRead(receipt);
            case READING_POLICIES -> new SnapshotSignal.PoliciesRead(stored, "latest");
            case READING_KEY_RULES -> keyRules;
            case READING_LOAN -> new SnapshotSignal.LoanRead(remainingLoan);
            case CONFIRMING_SERVER -> new SnapshotSignal.Proved(provedLater);
            default -> SnapshotSignal.doneIf(!conflicts.contains(phase));
        };
    }

    @Test
    void aFirstSnapshotFollowsAProbeAndItsReceipt() {
        head = Optional.empty();
        receipt = Optional.empty();

        var first = new SnapshotHead(1, PROOF.server(), "latest", "rules");
        assertPass(Phase.DONE, new Lend(Duration.ZERO), signing(7), new Replace(head, first));

        mayCreate = false;
        assertPass(Phase.DONE);
    }

    @Test
    void aChangeIsConfirmedAfterTheLoanAndWaitsForOnePeriodAtMost() {
        assertPass(Phase.DONE, signing(6), new Replace(head, LATEST), new Wait(remainingLoan), signing(7));

        remainingLoan = Duration.ofHours(1);
        assertPass(Phase.DONE, signing(6), new Replace(head, LATEST), new Wait(LoanProtocol.PERIOD), signing(7));
    }

    @Test
    void aCurrentStoreIsNotWritten() {
        head = Optional.of(LATEST);
        receipt = Optional.of(receiptOf(7));
        assertPass(Phase.DONE);

        keyRules = new SnapshotSignal.KeyRulesRead("those of an etcd that has lost its data", 0);
        assertPass(Phase.DONE);
    }

    @Test
    void aRestoredStoreIsAssumedToHaveForgottenALoan() {
        head = Optional.of(new SnapshotHead(1, "former db", "latest", "rules"));
        receipt = Optional.of(receiptOf(7));

        assertPass(Phase.DONE, signing(7), new Lend(LoanProtocol.PERIOD), new Replace(head, LATEST));
    }

    @Test
    void aConflictOrAnotherServerEndsThePassBeforeItsReceipt() {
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
        stored = new StoredPolicies(PolicyVersions.NONE, Set.of("gone"), 7, true);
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
    void anEmptyStoreIsInOrderOnlyWithoutAReceipt() {
        examined = new StoreProof(Optional.empty(), "db", "first", Optional.empty());
        assertPass(Phase.UNABLE_TO_KEEP);

        receipt = Optional.empty();
        assertPass(Phase.DONE);
    }

    @Test
    void anAnswerToAnotherEffectIsADefect() {
        assertThrows(
                IllegalStateException.class,
                () -> SnapshotProtocol.step(SnapshotProtocol.begin(EU, true), new SnapshotSignal.Done()));
    }
}
