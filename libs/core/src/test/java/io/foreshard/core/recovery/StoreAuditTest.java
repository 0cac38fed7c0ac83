package io.foreshard.core.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A store has the copy of a key without an entry, and the map has the key's customer in another partition since epoch 7. */
class StoreAuditTest {

    private static final PartitionId EU = new PartitionId("eu-1");
    private static final ItemId CART = new ItemId("anna", "cart");

    @Test
    void aKeyThatWasForgottenBeforeItsCustomerLeftIsFenced() {
        List<Correction> corrections = audit(Optional.empty());
        assertEquals(
                List.of(Role.RELEASED),
                corrections.stream()
                        .map(step -> ((Correction.Replace) step).next().role())
                        .toList());
    }

    @Test
    void aKeyOfACustomerWhoHasJustReturnedIsLeftAlone() {
        assertEquals(List.of(), audit(Optional.of(new Home(EU, 9))));
    }

    private static List<Correction> audit(Optional<Home> customerAtStore) {
        MapRecords.Entry entry = new MapRecords.Entry(new Home(new PartitionId("us-1"), 7), false, 8);
        MapRecords map = new MapRecords(
                "anna", Optional.empty(), Optional.of(entry), Map.of(), Map.of(), 0, MapRecords.Change.NONE);
        StoreRecords store = new StoreRecords(customerAtStore, Map.of(CART, new ItemRecord(OwnerRecord.NONE, 3)));
        return new StoreAudit(EU, new DefaultRule(List.of(EU), 1), map, store).corrections();
    }
}
