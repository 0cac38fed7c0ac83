package io.foreshard.workflows.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreStamp;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.StoreGate;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StoreGuardTest {

    private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");

    private final FakeExaminer world = new FakeExaminer();
    private final StoreGuard guard =
            new StoreGuard(FakeExaminer.PARTITION, FakeExaminer.OPTIONS, gated -> world, () -> NOW);
    private final StoreGate gate = guard.options().gate().orElseThrow();

    private void connectTo(StoreProof proof) {
        world.proof = proof;
        gate.observe(proof);
    }

    private void assertClosed(StoreException.Code code, String text) {
        StoreException refusal = assertThrows(StoreException.class, gate::requireOpen);
        assertEquals(code, refusal.code());
        assertTrue(String.valueOf(refusal.getMessage()).contains(text), refusal::toString);
    }

    @Test
    void aRestartedStoreIsAuditedAndStampedBeforeItIsUsed() {
        connectTo(FakeExaminer.proof("second", "first", 9));
        assertClosed(StoreException.Code.OVERLOADED, "is being compared");

        guard.runRound();
        guard.runRound();

        gate.requireOpen();
        assertEquals(1, world.audits);
        assertEquals(
                new StoreStamp("prod", 9, NOW, "second db"), world.proof.stamp().orElseThrow());
        assertEquals(Optional.empty(), guard.objectionTo("second"));
        assertTrue(guard.objectionTo("first").isPresent());
    }

    @Test
    void aStoreThatCouldNotBeExaminedHasNoVerdict() {
        world.isEtcdDown = true;
        assertThrows(ControlPlaneException.class, guard::runRound);
        assertFalse(guard.hasExamined());

        world.isEtcdDown = false;
        guard.runRound();
        assertTrue(guard.hasExamined());
    }

    @Test
    void aStoreThatGoesBackWithoutANewConnectionIsAudited() {
        guard.runRound();
        assertEquals(0, world.audits);
        world.proof = FakeExaminer.proof("first", "first", 5);

        guard.runRound();

        assertEquals(1, world.audits);
        assertEquals(9, world.proof.epoch());
    }

    @Test
    void aCopyIsRefusedUntouchedAndTheRoundFails() {
        world.becomeOutdatedCopy();

        assertThrows(StoreException.class, guard::runRound);

        assertClosed(StoreException.Code.BROKEN, "reconcile --repair --accept eu-1");
        assertEquals(0, world.audits);
        assertEquals(5, world.proof.epoch());
    }

    @Test
    void aRoundThatCannotExamineFailsAlthoughTheStoreStaysInUse() {
        guard.runRound();

        world.isEtcdDown = true;
        assertThrows(ControlPlaneException.class, guard::runRound);
        world.isEtcdDown = false;
        world.proofFailure = new StoreException(StoreException.Code.UNREACHABLE, "down", null);
        assertThrows(StoreException.class, guard::runRound);

        gate.requireOpen();
    }

    @Test
    void aFailedAuditFailsTheRoundAndKeepsTheStoreClosed() {
        connectTo(FakeExaminer.proof("second", "first", 5));
        world.fenceFailure = new StoreException(StoreException.Code.OVERLOADED, "met changes", null);

        assertEquals(world.fenceFailure, assertThrows(StoreException.class, guard::runRound));

        assertClosed(StoreException.Code.OVERLOADED, "is being compared");
        assertEquals(5, world.proof.epoch());
    }

    @Test
    void withoutEtcdARestartedStoreIsUsedAfterTheSecondRoundAndAuditedLater() {
        guard.runRound();
        world.isEtcdDown = true;
        connectTo(FakeExaminer.proof("second", "first", 9));

        assertThrows(ControlPlaneException.class, guard::runRound);
        assertTrue(gate.closed().isPresent());
        assertThrows(ControlPlaneException.class, guard::runRound);
        gate.requireOpen();

        world.isEtcdDown = false;
        guard.runRound();
        assertEquals(1, world.audits);
    }

    @Test
    void withoutEtcdAStoreThatIsOlderThanItWasSeenStaysClosed() {
        guard.runRound();
        world.isEtcdDown = true;
        connectTo(FakeExaminer.proof("second", "first", 5));

        for (int round = 0; round < 3; round++) {
            assertThrows(ControlPlaneException.class, guard::runRound);
        }

        assertTrue(gate.closed().isPresent());
    }

    @Test
    void theStampOfAnotherProcessEndsTheAudit() {
        connectTo(FakeExaminer.proof("second", "first", 9));
        world.beforeStep = () -> world.proof = FakeExaminer.proof("second", "second", 9);

        guard.runRound();

        gate.requireOpen();
        assertEquals(1, world.steps);
        assertEquals(0, world.stamps);
    }

    @Test
    void aServerThatChangesDuringItsAuditIsClosedAndGetsNoStamp() {
        guard.serveDuringAudit();
        admitWithoutEtcd(9);
        world.beforeStep = () -> world.proof = FakeExaminer.proof("third", "first", 9);

        assertThrows(StoreException.class, guard::runRound);

        assertTrue(gate.closed().isPresent());
        assertEquals(0, world.stamps);
    }

    private void admitWithoutEtcd(long epoch) {
        connectTo(FakeExaminer.proof("second", "first", epoch));
        loseEtcdForTwoRounds();
        gate.requireOpen();
    }

    private void loseEtcdForTwoRounds() {
        world.isEtcdDown = true;
        assertThrows(ControlPlaneException.class, guard::runRound);
        assertThrows(ControlPlaneException.class, guard::runRound);
        world.isEtcdDown = false;
    }

    /** Runs an audit, and returns the state of the gate at each of its steps. */
    private String gateDuringAudit(Runnable inEachStep) {
        List<String> states = new ArrayList<>();
        world.beforeStep = () -> {
            states.add(gate.closed().isEmpty() ? "open" : "closed");
            inEachStep.run();
        };
        guard.runRound();
        return String.join(" ", states);
    }

    @Test
    void aServedStoreStaysOpenDuringItsAudit() {
        guard.serveDuringAudit();
        admitWithoutEtcd(9);

        assertEquals("open open open", gateDuringAudit(() -> {}));
    }

    @Test
    void aProcessThatMovesDataWaitsForTheAudit() {
        admitWithoutEtcd(9);

        assertEquals("closed closed closed", gateDuringAudit(() -> {}));
    }

    @Test
    void aServedStoreClosesIfEtcdKnowsALaterStamp() {
        guard.serveDuringAudit();
        admitWithoutEtcd(5);

        assertEquals("closed closed closed", gateDuringAudit(() -> {}));
    }

    @Test
    void aServedStoreClosesIfItIsNotTheAdmittedServer() {
        guard.serveDuringAudit();
        admitWithoutEtcd(9);
        world.proof = FakeExaminer.proof("third", "first", 9);

        assertEquals("closed closed closed", gateDuringAudit(() -> {}));
    }

    @Test
    void aServedStoreClosesAtTheFirstFinding() {
        guard.serveDuringAudit();
        admitWithoutEtcd(9);

        assertEquals("open closed closed", gateDuringAudit(() -> world.hasLostMoves = true));
    }

    @Test
    void aServedStoreClosesAtTheFindingOfAnotherProcess() {
        guard.serveDuringAudit();
        admitWithoutEtcd(9);

        assertEquals("open closed closed", gateDuringAudit(() -> world.isRollbackNoted = true));
    }

    @Test
    void aStoreWithLostMovesStaysClosedWhenEtcdFailsDuringItsAudit() {
        connectTo(FakeExaminer.proof("second", "first", 9));
        world.hasLostMoves = true;
        world.beforeStep = () -> {
            if (world.steps > 0) {
                throw new ControlPlaneException(ControlPlaneException.Code.UNREACHABLE, "etcd is down");
            }
        };
        assertThrows(ControlPlaneException.class, guard::runRound);

        loseEtcdForTwoRounds();

        assertTrue(gate.closed().isPresent());
    }

    @Test
    void aServedStoreThatIsReadOnlyStaysOpen() {
        guard.serveDuringAudit();
        admitWithoutEtcd(9);
        world.stampFailure = new StoreException(
                StoreException.Code.OVERLOADED, "gave up", new SQLException("in any language", "25006"));

        assertThrows(StoreException.class, guard::runRound);

        gate.requireOpen();
    }

    @Test
    void aReadOnlyServerIsNamedAsTheCauseUntilItTakesTheStamp() {
        connectTo(FakeExaminer.proof("second", "first", 9));
        world.stampFailure = new StoreException(
                StoreException.Code.OVERLOADED, "gave up", new SQLException("in any language", "25006"));

        assertThrows(StoreException.class, guard::runRound);
        gate.closeForAudit(); // as the next round does
        assertClosed(StoreException.Code.OVERLOADED, "is read-only");

        world.stampFailure = null;
        guard.runRound();
        gate.requireOpen();
    }
}
