package io.foreshard.partitions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.recovery.PolicySnapshotHead;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreStamp;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.PartitionStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What every real store does with a snapshot of the policies and key rules. The model has no stamps, so this part of the contract is not in core. */
public interface PolicySnapshotContract {
    /** The service of the manual reaches this store, with no more than its rights. */
    PartitionStore here();

    @Test
    default void a_snapshot_replaces_only_the_one_that_was_seen_and_is_no_item() {
        AsyncPartitionStore store = (AsyncPartitionStore) here();
        PolicySnapshotSlot slot = store.stamps().snapshot();
        StoreProof proof = store.stamps().prove();
        var first = new PolicySnapshotHead(1, proof.server(), "a", "rules-a");
        var second = new PolicySnapshotHead(2, proof.server(), "b", "rules-b");
        byte[] large = new byte[2 << 20];
        new Random(1).nextBytes(large);

        assertEquals(Duration.ZERO, slot.remainingLease());
        assertFalse(slot.replace(
                Optional.empty(), new PolicySnapshotHead(1, "earlier server", "a", "rules-a"), Bytes.utf8("x")));
        slot.extendLease(Duration.ofHours(1));
        assertEquals(Optional.empty(), slot.head());
        assertTrue(slot.replace(Optional.empty(), first, Bytes.utf8("x")));
        assertTrue(slot.replace(Optional.of(first), second, Bytes.wrap(large)));
        assertFalse(slot.replace(Optional.empty(), first, Bytes.utf8("late")));
        assertFalse(slot.replace(Optional.of(first), first, Bytes.utf8("late")));
        assertEquals(proof, store.stamps().prove(), "a snapshot is no stamp");

        assertTrue(store.stamps().write(proof, new StoreStamp("d", 1, Instant.EPOCH, proof.server())));
        var _ = store.sweep(PartitionStore.ItemPage.START, 10, Duration.ofHours(1));
        assertEquals(Optional.of(second), slot.head());
        assertEquals(Optional.of(Bytes.wrap(large)), slot.body(second));
        assertEquals(Optional.empty(), slot.body(first));
        assertTrue(slot.remainingLease().toMinutes() > 30, "a loan outlasts snapshots and stamps");
        assertFalse(store.listCustomers(PartitionStore.ItemPage.START, 10)
                .customers()
                .contains(""));
    }
}
