package io.foreshard.core.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.PartitionId;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SnapshotRulesTest {
    private static final PartitionId EU = new PartitionId("eu-1");

    private static boolean vouches(String incarnation, String stampedBy, String snapshotOf, PartitionId expected) {
        var stamp = new StoreStamp("d", 7, Instant.EPOCH, stampedBy + " ");
        var proof = new StoreProof(Optional.of(EU), "", incarnation, Optional.of(stamp));
        return new PolicySnapshotHead(1, snapshotOf + " ", "p", "a")
                .objection(expected, proof)
                .isEmpty();
    }

    private static SnapshotAck ack(long revision, String keyRules) {
        return new SnapshotAck(EU, revision, Optional.of(keyRules));
    }

    @Test
    void a_store_vouches_only_if_stamp_and_snapshot_are_of_its_present_server() {
        assertTrue(vouches("new", "new", "new", EU));
        assertFalse(vouches("new", "new", "old", EU), "it is audited, and has the snapshot of its backup");
        assertFalse(vouches("new", "old", "new", EU), "it is not audited");
        assertFalse(vouches("/", "/", "/", EU), "it hides its restarts");
        assertFalse(vouches("new", "new", "new", new PartitionId("us-1")));
    }

    @Test
    void before_a_write_the_ack_claims_only_what_also_holds_if_that_fails() {
        SnapshotAck earned = ack(9, "a");
        Optional<PolicySnapshotHead> held = Optional.of(new PolicySnapshotHead(1, "s", "p", "a"));

        assertEquals(earned, earned.beforeWrite(Optional.empty(), Optional.empty()));
        assertEquals(ack(5, "a"), earned.beforeWrite(Optional.of(ack(5, "a")), held));
        assertEquals(ack(0, "a"), earned.beforeWrite(Optional.empty(), held));
        assertEquals(new SnapshotAck(EU, 9, Optional.empty()), ack(9, "b").beforeWrite(Optional.of(earned), held));
    }
}
