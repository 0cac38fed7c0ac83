package io.foreshard.core.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.PartitionId;
import io.foreshard.core.policy.ReadLeaseProtocol.Reading;
import io.foreshard.core.recovery.PolicySnapshotHead;
import io.foreshard.core.recovery.StoreProof;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReadLeaseProtocolTest {

    private static final PartitionId EU = new PartitionId("eu-1");
    private static final SnapshotSignal HEAD =
            new SnapshotSignal.HeadRead(Optional.of(new PolicySnapshotHead(1, "first db", "policies", "rules")));
    private static final SnapshotSignal DONE = new SnapshotSignal.Done();

    private static SnapshotSignal proofOf(String incarnation) {
        return new SnapshotSignal.Proved(new StoreProof(Optional.of(EU), "db", incarnation, Optional.empty()));
    }

    private static Reading after(Reading begun, SnapshotSignal... answers) {
        Reading reading = begun;
        for (SnapshotSignal answer : answers) {
            reading = ReadLeaseProtocol.step(reading, answer);
        }
        return reading;
    }

    private static void assertEnded(Optional<String> objection, Reading reading) {
        assertEquals(Optional.empty(), reading.effect());
        assertEquals(objection, reading.objection());
    }

    @Test
    void theReadLeaseStandsBetweenTwoReadings() {
        Reading checked = after(ReadLeaseProtocol.lease(EU), HEAD, proofOf("first"), DONE);

        assertEquals(Optional.of(new SnapshotEffect.ExtendLease(ReadLeaseProtocol.PERIOD)), checked.effect());
        assertEnded(Optional.empty(), after(checked, DONE, HEAD, proofOf("first"), DONE));
    }

    @Test
    void aMereReadingRecordsNoReadLease() {
        assertEnded(Optional.empty(), after(ReadLeaseProtocol.read(EU), HEAD, proofOf("first"), DONE));
    }

    @Test
    void aSnapshotThatCannotBeUsedIsNotBorrowed() {
        Reading begun = ReadLeaseProtocol.lease(EU);

        assertEnded(
                Optional.of("has no snapshot of the policies and key rules"),
                after(begun, new SnapshotSignal.HeadRead(Optional.empty())));
        assertEnded(
                Optional.of("has restarted or was restored since it got its snapshot"),
                after(begun, HEAD, proofOf("second")));
        assertEnded(
                Optional.of("is getting a new snapshot"),
                after(begun, HEAD, proofOf("first"), new SnapshotSignal.Conflict()));
    }
}
