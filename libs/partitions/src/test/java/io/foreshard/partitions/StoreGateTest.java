package io.foreshard.partitions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreStamp;
import io.foreshard.core.store.StoreException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StoreGateTest {

    private static final PartitionId EU = new PartitionId("eu-1");

    private final StoreGate gate =
            new StoreGate(PartitionOptions.of(EU, PartitionOptions.Kind.REDIS, "127.0.0.1", 1, "0"), () -> {});

    private static StoreProof proof(String incarnation, String stampedBy, long epoch) {
        return new StoreProof(
                Optional.of(EU),
                "",
                incarnation,
                Optional.of(new StoreStamp("prod", epoch, Instant.EPOCH, stampedBy + " ")));
    }

    @Test
    void aRestartedServerStopsEverybodyButItsExaminer() {
        assertFalse(gate.observe(proof("first", "first", 5)));
        assertTrue(gate.observe(proof("second", "first", 5)));

        gate.examine(gate::requireOpen);
        assertEquals(
                StoreException.Code.OVERLOADED,
                assertThrows(StoreException.class, gate::requireOpen).code());
        gate.admit(proof("second", "second", 5), gate.changes());
        assertTrue(gate.closed().isEmpty());
    }

    @Test
    void aStoreThatLacksAStepIsAuditedAndThenStaysClosedUntilItHasIt() {
        StoreProof converted = proof("first", "first", 5);
        StoreProof old = new StoreProof(converted.partition(), "", "first", converted.stamp(), true);

        gate.observe(old);
        assertThrows(StoreException.class, gate::requireOpen);
        gate.examine(gate::requireOpen);
        gate.admit(old, gate.changes());

        StoreException refusal = assertThrows(StoreException.class, gate::requireOpen);
        assertEquals(StoreException.Code.BROKEN, refusal.code());
        assertTrue(String.valueOf(refusal.getMessage()).endsWith("run foreshard init"), refusal.getMessage());
        gate.admit(converted, gate.changes());
        assertTrue(gate.closed().isEmpty());
    }

    @Test
    void allPoolsGiveUpTheirConnectionsWhenOneReachesAnotherServer() {
        List<String> evicted = new ArrayList<>();
        Runnable closedPool = () -> evicted.add("closed");
        gate.addPool(() -> evicted.add("store"));
        gate.addPool(() -> evicted.add("look-ups"));
        gate.addPool(closedPool);
        gate.removePool(closedPool);

        gate.observe(proof("first", "first", 5));
        gate.observe(proof("second", "first", 5));

        assertEquals(List.of("store", "look-ups"), evicted);
    }

    @Test
    void aFormerPrimaryIsNoticedWithoutEtcd() {
        gate.observe(proof("second", "second", 9));

        assertTrue(gate.observe(proof("first", "first", 5)));
        assertFalse(gate.isPlausible(proof("first", "first", 5)));
    }

    @Test
    void aVerdictDoesNotCountForAServerThatWasReachedAfterIt() {
        gate.observe(proof("second", "first", 5));
        long before = gate.changes();
        gate.observe(proof("third", "first", 5));

        gate.admit(proof("second", "second", 5), before);

        assertTrue(gate.closed().isPresent());
    }
}
