package io.foreshard.workflows.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.recovery.KnownStores;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.StoreGate;
import io.foreshard.workflows.recovery.OnDemandGuard.Tolerance;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OnDemandGuardTest {

    private final FakeExaminer world = new FakeExaminer();
    private final List<String> warnings = new ArrayList<>();
    private long nanos;

    private StoreGate gate(Tolerance tolerance) {
        return new OnDemandGuard(
                        FakeExaminer.PARTITION, FakeExaminer.OPTIONS, world, tolerance, warnings::add, () -> nanos)
                .options()
                .withMaximumConnections(1)
                .gate()
                .orElseThrow();
    }

    private void awaitNextLook() {
        nanos += StoreGuard.LOOK_EVERY.toNanos();
    }

    private static void assertRefuses(StoreGate gate, String text) {
        StoreException refusal = assertThrows(StoreException.class, gate::requireOpen);
        assertTrue(String.valueOf(refusal.getMessage()).contains(text), refusal::toString);
    }

    @Test
    void theFirstCallExaminesTheStoreAndAVerdictLastsOnlySeconds() {
        StoreGate gate = gate(Tolerance.NEVER);
        assertEquals(0, world.examinations);
        gate.requireOpen();
        gate.requireOpen();
        assertEquals(1, world.examinations);

        KnownStores before = world.known;
        world.known = before.givingUp(FakeExaminer.EU);
        awaitNextLook();
        assertRefuses(gate, "was given up");

        world.known = before;
        awaitNextLook();
        gate.requireOpen();
    }

    @Test
    void aStoreWithoutAStampPassesBeforeAndAfterInit() {
        world.known = KnownStores.NONE;
        world.proof = new StoreProof(Optional.empty(), "", "first", Optional.empty());
        gate(Tolerance.NEVER).requireOpen();
        world.proof = new StoreProof(Optional.of(FakeExaminer.EU), "db", "first", Optional.empty());
        gate(Tolerance.NEVER).requireOpen();

        assertEquals(2, world.examinations);
        assertEquals(List.of(), warnings);
    }

    @Test
    void aCopyIsToleratedOnlyAsAReplacementAndWithAWarning() {
        world.becomeOutdatedCopy();
        assertRefuses(gate(Tolerance.NEVER), "has a copy of its store");
        assertRefuses(gate(Tolerance.IF_NOT_EXAMINABLE), "--accept eu-1");
        assertEquals(List.of(), warnings);

        gate(Tolerance.IF_NOT_ACCEPTED).requireOpen();

        assertTrue(warnings.get(0).startsWith("partition eu-1 has a copy of its store"), warnings::toString);
    }

    @Test
    void anotherPartitionIsNeverToleratedEvenWithoutEtcd() {
        world.becomeOtherPartition();
        assertRefuses(gate(Tolerance.IF_NOT_ACCEPTED), "addresses are swapped");
        world.isEtcdDown = true;
        assertRefuses(gate(Tolerance.IF_NOT_EXAMINABLE), "addresses are swapped");
    }

    @Test
    void withoutEtcdEveryCallFailsUntilItIsBack() {
        world.isEtcdDown = true;
        StoreGate gate = gate(Tolerance.NEVER);
        assertRefuses(gate, "cannot be compared with etcd");
        assertRefuses(gate, "cannot be compared with etcd");

        world.isEtcdDown = false;
        gate.requireOpen();
    }

    @Test
    void aTolerantCommandWorksWithoutEtcdAndLoginAndIsWarnedOnce() {
        world.isEtcdDown = true;
        world.proofFailure = new StoreException(StoreException.Code.BROKEN, "refuses us", null);
        StoreGate gate = gate(Tolerance.IF_NOT_EXAMINABLE);

        gate.requireOpen();
        awaitNextLook();
        gate.requireOpen();

        assertEquals(List.of("partition eu-1 is not verified, and may be an outdated copy: etcd is down"), warnings);
    }

    @Test
    void aRestoredStoreThatHasMissedMovesIsRefusedUntilAServiceHasFencedIt() {
        world.proof = FakeExaminer.proof("second", "first", 5);
        world.hasLostMoves = true;
        StoreGate gate = gate(Tolerance.NEVER);
        assertRefuses(gate, "has gone back and has missed moves");
        assertEquals(5, world.proof.epoch());

        world.proof = FakeExaminer.proof("second", "second", 9);
        awaitNextLook();
        gate.requireOpen();
    }

    @Test
    void aRestartThatHasLostNothingIsAuditedOnce() {
        world.proof = FakeExaminer.proof("second", "first", 9);
        StoreGate gate = gate(Tolerance.NEVER);

        gate.requireOpen();
        awaitNextLook();
        gate.requireOpen();

        assertEquals(List.of(2, 1), List.of(world.examinations, world.audits));
    }
}
