package io.foreshard.sidecar.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.simulation.ModelPartitionStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What {@link FirstHomes} leaves of an item that has to be migrated before it exists. */
class ItemTraceTest {

    private static final PartitionId HERE = new PartitionId("us-1");
    private static final ItemId ITEM = new ItemId("de-1", "new");

    private final ModelPartitionStore store =
            new ModelPartitionStore(HERE, InstantSource.system(), Duration.ofMinutes(1));

    ItemTraceTest() {
        store.initialize(new DefaultRule(List.of(HERE), 1));
    }

    private Optional<ItemValue> value() {
        return store.inspect(ITEM).snapshot().flatMap(ItemSnapshot::value);
    }

    /** Executors migrate only what has a version. */
    @Test
    void an_item_has_existed_without_being_there() {
        assertTrue(FirstHomes.leaveTrace(store, ITEM, 1));
        assertEquals(2, store.inspect(ITEM).snapshot().orElseThrow().version());
        assertEquals(Optional.empty(), value());
        assertFalse(FirstHomes.leaveTrace(store, ITEM, 2), "not its home");
    }

    @Test
    void an_item_that_has_come_meanwhile_keeps_its_value() {
        assertTrue(store.apply(ITEM, 1, new Mutation.Append(Bytes.utf8("x"))) instanceof WriteOutcome.Accepted);
        assertTrue(FirstHomes.leaveTrace(store, ITEM, 1));
        assertEquals(Optional.of(new ItemValue.StringValue(Bytes.utf8("x"))), value());
    }
}
