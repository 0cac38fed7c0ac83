package io.foreshard.core.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.GuardSignal.AuditEnded;
import io.foreshard.core.recovery.GuardSignal.AuditedSinceStamp;
import io.foreshard.core.recovery.GuardSignal.Begin;
import io.foreshard.core.recovery.GuardSignal.EtcdFailed;
import io.foreshard.core.recovery.GuardSignal.Examined;
import io.foreshard.core.recovery.GuardSignal.Proved;
import io.foreshard.core.recovery.GuardSignal.RollbackFound;
import io.foreshard.core.recovery.GuardSignal.Stamped;
import io.foreshard.core.recovery.GuardState.Phase;
import io.foreshard.core.recovery.StoreAdmission.GateChange;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StoreAdmissionTest {

    private static final PartitionId EU = new PartitionId("eu-1");
    private static final StoreProof RESTARTED = proof("second", "first", 9);
    private static final StoreProof STAMPED = proof("second", "second", 9);
    private static final Examined NEEDS_AUDIT = new Examined(RESTARTED, StoreVerdict.RESTARTED);

    private StoreAdmission admission = new StoreAdmission(true);
    private GuardState state = GuardState.INITIAL;
    private GateState gate =
            GateState.initial(EU).observing(proof("first", "first", 9)).observing(RESTARTED);

    private static StoreProof proof(String incarnation, String stampedBy, long epoch) {
        var stamp = new StoreStamp("prod", epoch, Instant.EPOCH, stampedBy + " db");
        return new StoreProof(Optional.of(EU), "db", incarnation, Optional.of(stamp));
    }

    private void report(GuardSignal... signals) {
        for (GuardSignal signal : signals) {
            StoreAdmission.Step step = admission.step(state, signal, gate);
            state = step.next();
            if (step.change() instanceof GateChange.Admit admit) {
                gate = gate.admitting(admit.proof(), admit.changesBefore());
            } else if (step.change() instanceof GateChange.CloseForAudit) {
                gate = gate.closedForAudit();
            } else if (step.change() instanceof GateChange.Refuse) {
                gate = gate.refusing();
            }
        }
    }

    private void loseEtcdTwice() {
        report(new Begin(), new EtcdFailed());
        assertEquals(Phase.IDLE, state.phase());
        report(new Begin(), new EtcdFailed());
    }

    @Test
    void aRestartedStoreOpensAfterItsAuditItsStampAndASecondExamination() {
        report(new Begin(), NEEDS_AUDIT, new Proved(RESTARTED), new AuditEnded(), new Stamped());
        assertFalse(gate.isOpen());

        report(new Examined(STAMPED, StoreVerdict.CURRENT));

        assertTrue(gate.isOpen());
        assertEquals(Phase.IDLE, state.phase());
    }

    @Test
    void aSupersededAuditWritesNoStampAndProvesNothing() {
        StoreProof third = proof("third", "first", 9);
        report(new Begin(), NEEDS_AUDIT, new Proved(third), new AuditedSinceStamp(false), new AuditEnded());
        assertEquals(Phase.REEXAMINING, state.phase());

        report(new Examined(third, StoreVerdict.RESTARTED));

        assertFalse(gate.isOpen());
        assertEquals(Phase.IDLE, state.phase());
    }

    @Test
    void aVerdictDoesNotOpenTheGateForAServerThatAConnectionHasReachedSince() {
        report(new Begin());
        gate = gate.observing(proof("third", "first", 9));

        report(new Examined(STAMPED, StoreVerdict.CURRENT));

        assertFalse(gate.isOpen());
    }

    @Test
    void aStoreThatWasAdmittedWithoutEtcdIsServedUntilARollback() {
        loseEtcdTwice();
        report(new Proved(RESTARTED), new Begin(), NEEDS_AUDIT);
        assertTrue(gate.isOpen());
        assertTrue(admission.watchesForRollback(state, gate));

        report(new RollbackFound());
        assertFalse(gate.isOpen());
        assertFalse(admission.mayOpenEarly(state, gate));

        report(new Begin(), NEEDS_AUDIT);
        loseEtcdTwice();
        assertEquals(Phase.IDLE, state.phase());
    }

    @Test
    void withoutEtcdAStoreThatIsOlderThanItWasSeenStaysClosed() {
        loseEtcdTwice();

        report(new Proved(proof("second", "first", 5)));

        assertFalse(gate.isOpen());
    }

    @Test
    void aStoreOpensEarlyUnlessAnotherProcessHasFoundARollback() {
        report(new Begin(), NEEDS_AUDIT, new AuditedSinceStamp(true));
        assertFalse(gate.isOpen());

        report(new Begin(), NEEDS_AUDIT, new AuditedSinceStamp(false));
        assertTrue(gate.isOpen());
    }

    @Test
    void aProcessThatMovesDataWaitsForTheWholeAudit() {
        admission = new StoreAdmission(false);
        loseEtcdTwice();

        report(new Proved(RESTARTED), new Begin(), NEEDS_AUDIT, new AuditedSinceStamp(false));

        assertFalse(gate.isOpen());
    }

    @Test
    void losingEtcdDoesNotLiftARefusal() {
        report(new Begin(), new Examined(RESTARTED, StoreVerdict.COPY));

        loseEtcdTwice();

        assertEquals(Phase.IDLE, state.phase());
        assertEquals(GateState.Position.AWAITS_OPERATOR, gate.position());
    }

    @Test
    void aSignalOfAnotherPhaseIsADefect() {
        assertThrows(IllegalStateException.class, () -> report(new Begin(), new Stamped()));
    }
}
