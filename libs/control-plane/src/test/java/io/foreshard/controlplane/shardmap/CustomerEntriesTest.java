package io.foreshard.controlplane.shardmap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class CustomerEntriesTest {

    private static final DefaultRule RULE = new DefaultRule(List.of(new PartitionId("us-1")), 1);
    private static final Home MOVED = new Home(new PartitionId("eu-1"), 7);
    private static final Optional<MapEntry> ENTRY =
            Optional.of(new MapEntry(MOVED, Optional.empty(), Optional.empty(), 7));

    /** A copy of all entries for each change would take minutes. */
    @Test
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void theMoveOfALargeCustomerIsTakenInKeyByKey() {
        CustomerEntries entries = new CustomerEntries(10);
        for (int revision = 1; revision <= 100_000; revision++) {
            entries.apply(new ShardMapChange.OfItem(order(revision), ENTRY, revision));
        }
        entries.apply(new ShardMapChange.OfItem(order(12), Optional.empty(), 100_001));

        assertEquals(RULE.homeOf("anna"), entries.locate(order(10), RULE, 0).home(), "the listing had this change");
        assertEquals(MOVED, entries.locate(order(11), RULE, 0).home());
        assertEquals(RULE.homeOf("anna"), entries.locate(order(12), RULE, 0).home());
        assertEquals(1 + 100_000 - 11, entries.weight());
    }

    private static ItemId order(int number) {
        return new ItemId("anna", "order" + number);
    }
}
