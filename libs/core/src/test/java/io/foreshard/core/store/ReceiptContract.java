package io.foreshard.core.store;

import static io.foreshard.core.store.StoreFixture.accepted;
import static io.foreshard.core.store.StoreFixture.answer;
import static io.foreshard.core.store.StoreFixture.done;
import static io.foreshard.core.store.StoreFixture.move;
import static io.foreshard.core.store.StoreFixture.put;
import static io.foreshard.core.store.StoreFixture.text;
import static io.foreshard.core.store.StoreFixture.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.Mutation.Add;
import io.foreshard.core.store.Mutation.Condition;
import io.foreshard.core.store.Mutation.Delete;
import io.foreshard.core.store.Mutation.Expire;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.Mutation.Put;
import io.foreshard.core.store.Mutation.Reply;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.core.store.StoreException.Code;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a store answers about a batch whose answer was lost, and what it does with one that comes late. */
interface ReceiptContract extends StoreFixture {
    Expiry IN_AN_HOUR = new Expiry.After(3_600_000);

    private BatchId firstBatch() {
        return here().beginBatch(UUID.randomUUID(), 1);
    }

    private BatchId after(BatchId batch) {
        return here().beginBatch(batch.sender(), batch.number() + 1);
    }

    private static List<Write> writes(ItemId item, Mutation... mutations) {
        return Stream.of(mutations)
                .map(mutation -> new Write(item, 1, mutation))
                .toList();
    }

    private static Code failureOf(WriteOutcome outcome) {
        return assertInstanceOf(WriteOutcome.Failed.class, outcome).failure().code();
    }

    private void assertIsRefused(BatchId batch, List<Write> writes) {
        assertEquals(
                Code.OUTCOME_UNKNOWN,
                assertThrows(StoreException.class, () -> here().apply(batch, writes))
                        .code());
    }

    @Test
    default void anInquiryGetsEveryKindOfReplyAlsoAfterTheItemHasChangedAndMoved() {
        ItemId item = itemAt(HERE);
        Bytes binary = Bytes.wrap(new byte[] {0, (byte) 0xff, 10, 32, 39, 92});
        Mutation swap = new Put(new ItemValue.StringValue(binary), IN_AN_HOUR, Condition.ALWAYS, true);
        List<Write> writes = writes(
                item,
                new Delete(false),
                swap,
                new Add(1),
                new Delete(true),
                new Add(-7),
                swap,
                put(""),
                new Delete(true),
                put("a"));
        BatchId batch = firstBatch();
        List<WriteOutcome> answered = here().apply(batch, writes);
        write(here(), item, 1, put("other"));
        Fence fence = new Fence(attempt(), 1);
        move(here(), there(), item, fence);
        done(here(), item, new StoreCommand.DeleteReleased(fence));
        here().trim(0);

        assertEquals(
                List.of(
                        new Reply.NotPerformed(),
                        new Reply.Text(Optional.empty()),
                        new Reply.Failed(Mutation.Failure.NOT_AN_INTEGER),
                        new Reply.Text(Optional.of(binary)),
                        new Reply.Amount(-7),
                        new Reply.Text(Optional.of(Bytes.utf8("-7"))),
                        new Reply.Done(),
                        new Reply.Text(Optional.of(Bytes.EMPTY)),
                        new Reply.Done()),
                answered.stream().map(outcome -> accepted(outcome).reply()).toList());
        assertEquals(answered, here().inquire(batch, writes));
        assertEquals(answered, here().inquire(batch, writes));
    }

    @Test
    default void aWriteThatWasRefusedInItsBatchMayBeSentAgain() {
        List<Write> writes = List.of(new Write(itemAt(THERE), 1, new Add(1)), new Write(itemAt(HERE), 1, new Add(1)));
        BatchId batch = firstBatch();
        var _ = here().apply(batch, writes);

        List<WriteOutcome> found = here().inquire(batch, writes);

        assertEquals(Code.OVERLOADED, failureOf(found.get(0)));
        assertEquals(new Reply.Amount(1), accepted(found.get(1)).reply());
    }

    @Test
    default void anInquiryCancelsABatchThatHasNotArrived() {
        ItemId item = itemAt(HERE);
        BatchId earlier = firstBatch();
        var _ = here().apply(earlier, writes(item, new Add(1)));
        for (BatchId batch : List.of(firstBatch(), after(earlier))) {
            for (Mutation mutation : List.of(new Add(1), new Delete(false))) {
                assertEquals(
                        Code.OVERLOADED,
                        failureOf(here().inquire(batch, writes(item, mutation)).get(0)));
                assertIsRefused(batch, writes(item, mutation));
            }
        }
        assertEquals(answer(text("1"), 1), here().read(item, 1));
    }

    @Test
    default void aBatchIsAppliedOnceAndNotAfterALaterOne() {
        ItemId item = itemAt(HERE);
        List<Write> writes = writes(item, new Add(1));
        BatchId first = firstBatch();
        BatchId second = after(first);
        List<WriteOutcome> answered = here().apply(second, writes);

        assertIsRefused(second, writes);
        assertIsRefused(first, writes);

        assertEquals(
                Code.OUTCOME_UNKNOWN, failureOf(here().inquire(first, writes).get(0)));
        assertEquals(answered, here().inquire(second, writes));
        assertEquals(answer(text("1"), 1), here().read(item, 1));
    }

    @Test
    default void ofABatchAndItsInquiryOneComesFirst() throws Exception {
        ItemId item = itemAt(HERE);
        List<Write> writes = writes(item, new Add(1));
        var _ = here().apply(writes);
        AtomicLong applied = new AtomicLong(1);
        for (int round = 0; round < 40; round++) {
            BatchId batch = firstBatch();
            List<Callable<Void>> calls = new ArrayList<>();
            calls.add(() -> {
                try {
                    var _ = here().apply(batch, writes);
                } catch (StoreException e) {
                    assertEquals(Code.OUTCOME_UNKNOWN, e.code());
                }
                return null;
            });
            calls.add(() -> {
                applied.addAndGet(here().inquire(batch, writes).get(0) instanceof WriteOutcome.Accepted ? 1 : 0);
                return null;
            });
            ConcurrencyContract.together(calls);

            assertEquals(answer(text(applied.toString()), applied.get()), here().read(item, 1));
        }
    }

    @Test
    default void aMissingReceiptProvesNothingAtAnotherServerOrAfterItsTime() {
        List<Write> writes = writes(itemAt(HERE), new Add(1));
        BatchId now = firstBatch();
        for (String server : List.of("another", "")) {
            BatchId beforeRestart = new BatchId(UUID.randomUUID(), 1, server, now.nanos(), now.storeMillis());
            assertEquals(List.of(new WriteOutcome.Missing()), here().inquire(beforeRestart, writes));
        }
        Duration age = Duration.ofDays(2);
        BatchId old = new BatchId(
                now.sender(), 1, now.server(), now.nanos() - age.toNanos(), now.storeMillis() - age.toMillis());

        assertEquals(Code.OUTCOME_UNKNOWN, failureOf(here().inquire(old, writes).get(0)));
    }

    @Test
    default void aBatchIsIgnoredIfItsProcessWasPausedForTooLongBeforeItWasSent() {
        ItemId item = itemAt(HERE);
        BatchId now = firstBatch();
        Duration age = PartitionStore.MAX_WRITE_DELAY.plusSeconds(10);
        BatchId late = new BatchId(
                now.sender(), 1, now.server(), now.nanos() - age.toNanos(), now.storeMillis() - age.toMillis());

        here().apply(late, writes(item, new Add(1), put("a")))
                .forEach(outcome -> assertEquals(Code.OVERLOADED, failureOf(outcome)));

        assertEquals(Optional.empty(), here().inspect(item).snapshot());
    }

    @Test
    default void aLongStringThatStaysInItsItemIsReadAgainEvenDuringAFreeze() {
        ItemId item = itemAt(HERE);
        String page = "p".repeat(1_000);
        write(here(), item, 1, put(page));
        List<Write> getex = writes(item, new Expire(IN_AN_HOUR, true));
        BatchId batch = firstBatch();
        var _ = here().apply(batch, getex);
        var _ = here().apply(getex);
        done(here(), item, new StoreCommand.Freeze(new Fence(attempt(), 1)));

        assertEquals(
                new Reply.Text(Optional.of(Bytes.utf8(page))),
                accepted(here().inquire(batch, getex).get(0)).reply());
    }

    @Test
    default void anInquiryNeverGetsAnotherValueInPlaceOfOneThatWasTooLongToKeep() {
        String longest = "v".repeat((int) RememberedReplies.MAX_TEXT_BYTES);
        List<Mutation> returning = List.of(
                new Expire(IN_AN_HOUR, true),
                new Delete(true),
                new Put(text("short"), new Expiry.Never(), Condition.ALWAYS, true));
        for (Mutation mutation : returning) {
            List<Write> writes =
                    writes(itemAt(HERE), put(longest + "v"), mutation, put(longest), new Delete(true), put("other"));
            BatchId batch = firstBatch();
            List<WriteOutcome> answered = here().apply(batch, writes);

            List<WriteOutcome> found = here().inquire(batch, writes);

            assertEquals(
                    new Reply.Text(Optional.of(Bytes.utf8(longest + "v"))),
                    accepted(answered.get(1)).reply());
            assertTrue(RememberedReplies.isLost(mutation, accepted(found.get(1)).reply()), mutation::toString);
            assertEquals(
                    new Reply.Text(Optional.of(Bytes.utf8(longest))),
                    accepted(found.get(3)).reply());
        }
    }
}
