package io.foreshard.core.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.MapRecords.Change;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Records without an entry that are no remains of a retirement, and that the simulation does not meet: those of open handovers and of a change of the rule. */
class MissedRetirementsTest {
    private static final PartitionId BY_RULE = new PartitionId("eu-1");
    private static final PartitionId OTHER = new PartitionId("us-1");
    private static final DefaultRule RULE = new DefaultRule(List.of(BY_RULE), 2);
    private static final ItemId CART = new ItemId("anna", "cart");
    private static final long UP_TO = 100;

    @Test
    void anOwnerWithoutAnEntryWasRetiredUnlessItsMoveIsLaterThanTheRetirement() {
        assertEquals(
                Map.of(CART, UP_TO),
                missed(OTHER, Change.NONE, Optional.empty(), record(Role.OWNER, 40, 40), true)
                        .items());
        assertEquals(
                Map.of(),
                missed(OTHER, Change.NONE, Optional.empty(), record(Role.OWNER, 140, 140), true)
                        .items());
    }

    @Test
    void whatAHandoverHasKeptStaysAlthoughItHasNoEntryYet() {
        assertEquals(
                Map.of(),
                missed(BY_RULE, Change.HANDOVER, Optional.empty(), record(Role.OWNER, 2, 0), true)
                        .items());
    }

    @Test
    void aDisownedKeyGoesOnlyIfNoHandoverCanRelyOnIt() {
        ItemRecord disowned = new ItemRecord(record(Role.RELEASED, 0, 0).own(), 0);

        assertEquals(
                Map.of(),
                missed(OTHER, Change.HANDOVER, Optional.empty(), disowned, true).items());
        assertEquals(
                Map.of(),
                missed(OTHER, Change.NONE, Optional.empty(), disowned, false).items());
        assertEquals(
                Map.of(CART, UP_TO),
                missed(OTHER, Change.NONE, Optional.empty(), disowned, true).items());
    }

    @Test
    void aCustomerThatAChangeOfTheRuleHasNotedStaysWithItsKeys() {
        ItemRecord alive = record(Role.INHERIT, 0, 0);
        MissedRetirements noted = missed(BY_RULE, Change.NONE, Optional.of(new Home(BY_RULE, 2)), alive, true);
        MissedRetirements retired = missed(OTHER, Change.NONE, Optional.of(new Home(OTHER, 40)), alive, true);

        assertFalse(noted.includesCustomer());
        assertEquals(Map.of(), noted.items());
        assertTrue(retired.includesCustomer());
        assertEquals(Map.of(CART, UP_TO), retired.items());
    }

    private static ItemRecord record(Role role, long epoch, long fence) {
        return new ItemRecord(new OwnerRecord(role, epoch, new Fence(fence, 0), false, false, Optional.empty()), 7);
    }

    private static MissedRetirements missed(
            PartitionId store, Change change, Optional<Home> customer, ItemRecord held, boolean isClosed) {
        var map = new MapRecords("anna", Optional.empty(), Optional.empty(), Map.of(), Map.of(), 0, change);
        return new MissedRetirements(store, RULE, map, new StoreRecords(customer, Map.of(CART, held)), UP_TO, isClosed);
    }
}
