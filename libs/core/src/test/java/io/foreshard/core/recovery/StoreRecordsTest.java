package io.foreshard.core.recovery;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.Role;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The map gives a key a home of epoch 6 elsewhere, and its customer has come to this store at epoch 26. */
class StoreRecordsTest {

    private static final PartitionId HERE = new PartitionId("eu-1");
    private static final ItemId KEY = new ItemId("ann", "cart");

    @Test
    void aCopyThatWasFrozenBeforeItsMoveDoesNotVoidThatMove() {
        assertFalse(frozenAt(3, 6).hasGathered(HERE, KEY, 6));
    }

    @Test
    void aCopyThatWasFrozenAfterTheCustomerCameVoidsTheOlderHome() {
        assertTrue(frozenAt(26, 30).hasGathered(HERE, KEY, 6));
    }

    private static StoreRecords frozenAt(long epoch, long attempt) {
        var frozen = new OwnerRecord(Role.FROZEN, epoch, new Fence(attempt, 1), false, true, Optional.empty());
        return new StoreRecords(Optional.of(new Home(HERE, 26)), Map.of(KEY, new ItemRecord(frozen, 4)));
    }
}
