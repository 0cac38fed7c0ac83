package io.foreshard.partitions;

import static io.foreshard.core.store.StoreFixture.accepted;
import static io.foreshard.core.store.StoreFixture.answer;
import static io.foreshard.core.store.StoreFixture.operation;
import static io.foreshard.core.store.StoreFixture.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.core.store.WriteOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** What the stores on real servers add to the contract of repeated writes: they have clocks of their own, and can erase a customer. */
public interface ServerWriteContract extends StoreFixture {

    /** The store ignores the first attempt, as it would one that was an hour on its way. Only that makes the client ask for the time again. */
    @Test
    default void aWriteIsAppliedOnceAfterTheClockOfItsStoreHasJumpedPastItsDeadline() {
        ItemId item = itemAt(HERE);
        long nanos = System.nanoTime();
        long nowMillis = System.currentTimeMillis();
        here().clock().answered(nowMillis - Duration.ofHours(1).toMillis(), nanos, nanos);

        accepted(here().apply(item, 1, operation(), new Mutation.Add(1)));

        assertTrue(here().clock().writeDeadline(List.of(), System.nanoTime()) > nowMillis);
        assertEquals(answer(text("1"), 1), here().read(item, 1));
    }

    @Test
    default void aWriteIsIgnoredIfItsProcessWasPausedForTooLongBeforeItWasSent() {
        long longAgo = System.nanoTime()
                - PartitionStore.MAX_WRITE_DELAY.plusSeconds(10).toNanos();
        ItemId item = itemAt(HERE);
        Write late = new Write(item, 1, operation(), new Mutation.Add(1), false, false, OptionalLong.of(longAgo));

        assertEquals(
                StoreException.Code.OVERLOADED,
                assertThrows(StoreException.class, () -> here().applyOne(late)).code());
        here().apply(List.of(late, late)).forEach(outcome -> assertInstanceOf(WriteOutcome.Failed.class, outcome));

        assertEquals(Optional.empty(), here().inspect(item).snapshot());
    }

    @Test
    default void anErasureRemovesTheRecordOfAWriteToAnItemThatNeverExisted() {
        ItemId item = itemAt(HERE);
        accepted(here().applyOne(new Write(
                item, 1, operation(), new Mutation.Delete(false), false, /* mustBeRemembered= */ true)));
        ItemErasure erasure = ((AsyncPartitionStore) here()).itemErasure();
        Home closed = new Home(OwnerRules.CLOSED, attempt());
        assertTrue(erasure.setHome(item.customerId(), closed));

        assertEquals(1, erasure.eraseItems(item.customerId(), closed).replies());
        assertEquals(0, erasure.eraseItems(item.customerId(), closed).replies());
    }
}
