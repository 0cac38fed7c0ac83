package io.foreshard.partitions;

import static io.foreshard.core.store.StoreFixture.accepted;
import static io.foreshard.core.store.StoreFixture.answer;
import static io.foreshard.core.store.StoreFixture.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.core.store.WriteOutcome;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What the stores on real servers add to the contract of receipts: they have clocks of their own, and can erase a customer. */
public interface ServerWriteContract extends StoreFixture {

    /** The store ignores the first attempt, as it would one that was an hour on its way. Only that makes the client ask for the time again. */
    @Test
    default void aWriteIsAppliedOnceAfterTheClockOfItsStoreHasJumpedPastItsDeadline() {
        ItemId item = itemAt(HERE);
        long nanos = System.nanoTime();
        long nowMillis = System.currentTimeMillis();
        here().clock().answered(nowMillis - Duration.ofHours(1).toMillis(), nanos, nanos);

        accepted(here().apply(item, 1, new Mutation.Add(1)));

        assertTrue(StoreFixture.clockOf(here()) > nowMillis - 1_000);
        assertEquals(answer(text("1"), 1), here().read(item, 1));
    }

    @Test
    default void anErasureEmptiesTheReceiptsThatHoldDataOfItsCustomerAndNoOthers() {
        ItemId item = itemAt(HERE);
        List<List<Write>> batches = List.of(
                List.of(new Write(item, 1, new Mutation.Add(4711))),
                List.of(new Write(item, 1, new Mutation.Delete(true))),
                List.of(new Write(itemAt(HERE), 1, new Mutation.Add(1))));
        List<BatchId> ids = batches.stream()
                .map(_ -> here().beginBatch(UUID.randomUUID(), 1))
                .toList();
        for (int i = 0; i < ids.size(); i++) {
            accepted(here().apply(ids.get(i), batches.get(i)).getFirst());
        }
        ItemErasure erasure = ((AsyncPartitionStore) here()).itemErasure();
        Home closed = new Home(OwnerRules.CLOSED, attempt());
        assertTrue(erasure.setHome(item.customerId(), closed));

        assertEquals(2, erasure.eraseItems(item.customerId(), closed).replies());

        assertEquals(0, erasure.eraseItems(item.customerId(), closed).replies());
        for (int i = 0; i < 2; i++) {
            var lost = assertInstanceOf(
                    WriteOutcome.Failed.class,
                    here().inquire(ids.get(i), batches.get(i)).getFirst());
            assertEquals(StoreException.Code.OUTCOME_UNKNOWN, lost.failure().code());
        }
        accepted(here().inquire(ids.get(2), batches.get(2)).getFirst());
    }
}
