package io.foreshard.core.store;

import static io.foreshard.core.store.StoreFixture.accepted;
import static io.foreshard.core.store.StoreFixture.answered;
import static io.foreshard.core.store.StoreFixture.done;
import static io.foreshard.core.store.StoreFixture.put;
import static io.foreshard.core.store.StoreFixture.refusal;
import static io.foreshard.core.store.StoreFixture.text;
import static io.foreshard.core.store.StoreFixture.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.access.ItemVersion;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Writes of several keys that take effect together, and the turns and ties that come with them. */
interface JointWriteContract extends StoreFixture {
    private List<ItemId> twoKeys() {
        String customerId = customerAt(HERE);
        List<ItemId> keys = List.of(new ItemId(customerId, "one"), new ItemId(customerId, "two"));
        keys.forEach(key -> write(here(), key, 1, put("old")));
        return keys;
    }

    private List<WriteOutcome> jointly(List<ItemId> keys, Mutation first, Mutation second) {
        return here().apply(List.of(
                new PartitionStore.Write(keys.get(0), 1, first, false, false, false, 1),
                new PartitionStore.Write(keys.get(1), 1, second)));
    }

    private Optional<ItemValue> valueOf(ItemId key) {
        return answered(here().read(key, 1)).value();
    }

    private Mutation ifUnchanged(ItemId key, Mutation change) {
        return new Mutation.IfVersion(
                new ItemVersion(1, answered(here().read(key, 1)).version()), change);
    }

    @Test
    default void aConflictOfTheLastJointWriteStopsTheFirst() {
        List<ItemId> keys = twoKeys();
        Mutation outdated = ifUnchanged(keys.get(1), put("new"));
        write(here(), keys.get(1), 1, put("other"));

        List<WriteOutcome> outcomes = jointly(keys, ifUnchanged(keys.get(0), put("new")), outdated);

        outcomes.forEach(outcome -> assertEquals(
                new Mutation.Reply.NotPerformed(), accepted(outcome).reply()));
        assertEquals(Optional.of(text("old")), valueOf(keys.get(0)));
        jointly(keys, ifUnchanged(keys.get(0), put("new")), ifUnchanged(keys.get(1), new Mutation.Delete(false)));
        assertEquals(
                List.of(Optional.of(text("new")), Optional.empty()),
                keys.stream().map(this::valueOf).toList());
    }

    @Test
    default void aFrozenKeyStopsTheWritesThatAreJoinedWithIt() {
        List<ItemId> keys = twoKeys();
        done(here(), keys.get(1), new StoreCommand.Freeze(new Fence(attempt(), 1)));

        List<WriteOutcome> outcomes = jointly(keys, put("new"), put("new"));

        assertFalse(outcomes.getFirst() instanceof WriteOutcome.Accepted);
        assertEquals(new Refusal.Frozen(), refusal(outcomes.getLast()));
        assertEquals(Optional.of(text("old")), valueOf(keys.get(0)));
    }

    @Test
    default void keysAreTiedFromTheirSecondJointWrite() throws InterruptedException {
        List<ItemId> keys = twoKeys();
        jointly(keys, put("loaded"), put("loaded"));
        assertFalse(here().inspect(keys.getFirst()).isTied());
        Thread.sleep(2); // Writes of one millisecond count as one.
        jointly(keys, put("again"), put("again"));
        keys.forEach(key -> assertTrue(here().inspect(key).isTied()));
    }

    @Test
    default void aReservationKeepsOtherWritersAwayUntilItsHolderHasWritten() {
        ItemId key = twoKeys().getFirst();
        long version = answered(here().read(key, 1)).version();
        var turn = new KeyReservation.Request(7, 60_000);
        write(here(), key, 1, put("other"));

        write(
                here(),
                key,
                1,
                new Mutation.IfVersion(new ItemVersion(1, version), Mutation.Condition.ALWAYS, turn, put("mine")));
        assertEquals(new Refusal.Reserved(), refusal(here().apply(key, 1, put("pushy"))));
        assertEquals(Optional.of(text("other")), valueOf(key));

        write(
                here(),
                key,
                1,
                new Mutation.IfVersion(new ItemVersion(1, version + 1), Mutation.Condition.ALWAYS, turn, put("mine")));
        assertEquals(version + 3, write(here(), key, 1, put("next")).version());
    }
}
