package io.foreshard.core.store;

import static io.foreshard.core.store.StoreFixture.accepted;
import static io.foreshard.core.store.StoreFixture.answer;
import static io.foreshard.core.store.StoreFixture.answered;
import static io.foreshard.core.store.StoreFixture.done;
import static io.foreshard.core.store.StoreFixture.finishMove;
import static io.foreshard.core.store.StoreFixture.moveUpToCommit;
import static io.foreshard.core.store.StoreFixture.put;
import static io.foreshard.core.store.StoreFixture.refusal;
import static io.foreshard.core.store.StoreFixture.text;
import static io.foreshard.core.store.StoreFixture.write;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.ItemId;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.store.Mutation.Add;
import io.foreshard.core.store.Mutation.Condition;
import io.foreshard.core.store.Mutation.Delete;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.Mutation.IfVersion;
import io.foreshard.core.store.Mutation.Put;
import io.foreshard.core.store.Mutation.Reply;
import io.foreshard.core.store.PartitionStore.Write;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Writes that depend on the item's version. */
interface ConditionalWriteContract extends StoreFixture {

    Reply PERFORMED = new Reply.Done();
    Reply CONFLICT = new Reply.NotPerformed();

    @Test
    default void aConditionalWriteNeedsTheVersionThatTheItemHas() {
        ItemId item = itemAt(HERE);
        ItemValue hash = ItemValue.CollectionValue.hash(Map.of(Bytes.utf8("f"), Bytes.utf8("v")));

        assertEquals(
                CONFLICT,
                write(here(), item, 1, new IfVersion(new ItemVersion(1, 1), put("early")))
                        .reply());
        assertEquals(
                PERFORMED,
                write(here(), item, 1, new IfVersion(new ItemVersion(1, 0), put("first")))
                        .reply());
        assertEquals(
                CONFLICT,
                write(here(), item, 1, new IfVersion(new ItemVersion(1, 0), put("late")))
                        .reply());
        assertEquals(
                CONFLICT,
                write(here(), item, 1, new IfVersion(new ItemVersion(1, 0), new Delete(true)))
                        .reply());
        assertEquals(answer(text("first"), 1), here().read(item, 1));
        assertEquals(
                PERFORMED,
                write(
                                here(),
                                item,
                                1,
                                new IfVersion(
                                        new ItemVersion(1, 1),
                                        new Put(hash, new Expiry.Keep(), Condition.IF_PRESENT, false)))
                        .reply());
        assertEquals(answer(hash, 2), here().read(item, 1));
        assertEquals(
                PERFORMED,
                write(here(), item, 1, new IfVersion(new ItemVersion(1, 2), new Delete(false)))
                        .reply());
        assertEquals(
                CONFLICT,
                write(here(), item, 1, new IfVersion(new ItemVersion(1, 0), put("as if it had never existed")))
                        .reply());
    }

    @Test
    default void aConditionalWriteIsRefusedDuringAMoveAndDoneAfterIt() {
        ItemId item = itemAt(HERE);
        Mutation first = new IfVersion(new ItemVersion(1, 0), put("first"));
        accepted(here().apply(item, 1, first));
        Fence fence = new Fence(attempt(), 1);
        moveUpToCommit(here(), there(), item, fence);
        assertEquals(
                new Refusal.Frozen(),
                refusal(here().apply(item, 1, new IfVersion(new ItemVersion(1, 1), put("frozen")))));
        finishMove(here(), there(), item, fence);
        assertEquals(
                PERFORMED,
                write(there(), item, fence.epoch(), new IfVersion(new ItemVersion(fence.epoch(), 1), put("second")))
                        .reply());

        assertEquals(answer(text("second"), 2), there().read(item, fence.epoch()));
    }

    /** A store cannot tell whether the item has moved, or has reached this version in another life. */
    @Test
    default void aConditionalWriteMeetsAConflictUnderAnotherEpochThanThatOfItsRead() {
        ItemId item = itemAt(HERE);
        write(here(), item, 1, put("first"));
        Fence fence = new Fence(attempt(), 1);
        moveUpToCommit(here(), there(), item, fence);
        finishMove(here(), there(), item, fence);
        Mutation late = new IfVersion(new ItemVersion(1, 1), put("late"));

        assertEquals(CONFLICT, write(there(), item, fence.epoch(), late).reply());
        assertEquals(answer(text("first"), 1), there().read(item, fence.epoch()));
    }

    @Test
    default void aConditionalWriteSeesTheEarlierWritesOfItsBatch() {
        ItemId item = itemAt(HERE);
        List<Write> writes = Stream.of(
                        new Add(5),
                        new IfVersion(new ItemVersion(1, 0), put("a")),
                        new IfVersion(new ItemVersion(1, 1), put("b")),
                        new IfVersion(new ItemVersion(1, 1), put("c")),
                        new IfVersion(new ItemVersion(1, 2), put("d")))
                .map(mutation -> new Write(item, 1, mutation))
                .toList();

        List<Reply> replies = here().apply(writes).stream()
                .map(outcome -> accepted(outcome).reply())
                .toList();

        assertEquals(List.of(new Reply.Amount(5), CONFLICT, PERFORMED, CONFLICT, PERFORMED), replies);
        assertEquals(answer(text("d"), 3), here().read(item, 1));
    }

    @Test
    default void ofConcurrentConditionalWritesOnlyOneReplacesAVersion() throws Exception {
        ItemId item = itemAt(HERE);
        ItemId other = itemAt(HERE);
        write(here(), item, 1, put("0"));
        Callable<Void> counter = () -> {
            for (int done = 0; done < 25; ) {
                ReadOutcome.Answered seen = answered(here().read(item, 1));
                long count =
                        Long.parseLong(((ItemValue.StringValue) seen.value().orElseThrow())
                                .bytes()
                                .utf8());
                Write next = new Write(
                        item, 1, new IfVersion(new ItemVersion(1, seen.version()), put(Long.toString(count + 1))));
                List<Write> call = done % 2 == 0 ? List.of(next) : List.of(next, new Write(other, 1, new Add(1)));
                done += accepted(here().apply(call).get(0)).reply().equals(PERFORMED) ? 1 : 0;
            }
            return null;
        };
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            for (Future<Void> result : threads.invokeAll(Collections.nCopies(4, counter))) {
                result.get();
            }
        } finally {
            threads.shutdownNow();
        }

        assertEquals(answer(text("100"), 101), here().read(item, 1));
    }
}
