package io.foreshard.core.store;

import static io.foreshard.core.store.StoreFixture.accepted;
import static io.foreshard.core.store.StoreFixture.answered;
import static io.foreshard.core.store.StoreFixture.done;
import static io.foreshard.core.store.StoreFixture.move;
import static io.foreshard.core.store.StoreFixture.put;
import static io.foreshard.core.store.StoreFixture.text;
import static io.foreshard.core.store.StoreFixture.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.store.Mutation.Expiry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** How every kind of store forgets. The suite has stores of its own, because forgetting raises all new versions. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class ForgettingContractTest implements StoreFixture {

    private static final Mutation DELETE = new Mutation.Delete(false);

    @Test
    void endedKeysLeaveNoRecordAndLiveOnesAreUntouched() throws InterruptedException {
        ItemId deleted = ended();
        ItemId expired = itemAt(HERE);
        ItemId hash = itemAt(HERE);
        ItemId alive = itemAt(HERE);
        writeExpired(expired, text("session"));
        writeExpired(hash, ItemValue.CollectionValue.hash(Map.of(Bytes.utf8("user"), Bytes.utf8("ann"))));
        write(here(), alive, 1, put("stays", new Expiry.After(3_600_000)));
        ReadOutcome before = here().read(alive, 1);

        forget();

        assertEquals(List.of(), known(deleted, expired, hash));
        assertEquals(before, here().read(alive, 1));
    }

    @Test
    void aRecordStaysForItsTime() {
        ItemId item = ended();
        sweep(Duration.ofHours(1));

        assertEquals(List.of(item), known(item));

        forget();
        assertEquals(List.of(), known(item));
    }

    @Test
    void theTimeOfAnEarlierEndDoesNotCountForTheNextLife() throws InterruptedException {
        ItemId item = ended();
        sweep(Duration.ofHours(1));
        Thread.sleep(20);
        write(here(), item, 1, new Mutation.Add(1));
        sweep(Duration.ZERO);
        ReadOutcome.Answered alive = answered(here().read(item, 1));
        assertEquals(Optional.of(text("1")), alive.value());
        assertTrue(alive.expiresAtMillis().isEmpty());
    }

    @Test
    void versionsKeepGrowingForEveryKindOfWrite() throws InterruptedException {
        List<ItemId> items = IntStream.range(0, 4).mapToObj(i -> ended()).toList();
        long last = versionOf(items.get(0));
        forget();

        long floor = versionOf(items.get(0));
        assertTrue(floor > last && floor % 1_000_000_000 == 0, floor + " after " + last);
        assertEquals(floor, write(here(), items.get(0), 1, DELETE).version());
        assertEquals(floor + 1, write(here(), items.get(0), 1, put("again")).version());
        assertEquals(
                floor + 1,
                write(here(), items.get(1), 1, new Mutation.Append(Bytes.utf8("again")))
                        .version());
        List<WriteOutcome> batch = here().apply(items.subList(2, 4).stream()
                .map(item -> new PartitionStore.Write(item, 1, put("again")))
                .toList());
        batch.forEach(outcome -> assertEquals(floor + 1, accepted(outcome).version()));
    }

    @Test
    void aConditionalWriteDoesNotPassOnAVersionFromBeforeAForgottenLife() throws InterruptedException {
        ItemId item = itemAt(HERE);
        long unwritten = versionOf(item);
        long first = write(here(), item, 1, put("first life")).version();
        write(here(), item, 1, DELETE);
        forget();

        for (long seen : List.of(unwritten, first)) {
            assertEquals(
                    new Mutation.Reply.NotPerformed(),
                    write(here(), item, 1, new Mutation.IfVersion(new ItemVersion(1, seen), put("late")))
                            .reply());
        }
        assertEquals(
                new Mutation.Reply.Done(),
                write(here(), item, 1, new Mutation.IfVersion(new ItemVersion(1, versionOf(item)), put("second life")))
                        .reply());
    }

    @Test
    void cachesAreToldThatTheKeyMayGetAnotherHome() throws InterruptedException {
        ItemId item = ended();
        long version = versionOf(item);
        long start = here().endOfChangeLog();
        forget();

        assertEquals(List.of(List.of(1L, version)), freezesOf(item, start));
        assertTrue(here().assignCustomer(item.customerId(), new Home(THERE, attempt())));
    }

    @Test
    void whatAMoveOrAHandoverReliesOnStays() throws InterruptedException {
        ItemId pinned = ended();
        ItemId aborted = ended();
        ItemId moved = ended();
        ItemId closed = ended();
        assertEquals(List.of(pinned), here().pinItems(List.of(itemAt(HERE), pinned)));
        done(here(), aborted, new StoreCommand.Thaw(new Fence(attempt(), 1)));
        move(here(), there(), moved, new Fence(attempt(), 1));
        assertTrue(here().handOverCustomer(closed.customerId(), new Home(THERE, attempt())));

        forget();

        assertEquals(List.of(pinned, aborted, moved, closed), known(pinned, aborted, moved, closed));
        move(here(), there(), pinned, new Fence(attempt(), 1));
    }

    @Test
    void anAssignmentThatWasRefusedStaysRefused() throws InterruptedException {
        ItemId item = ended();
        Home next = new Home(THERE, attempt());
        assertFalse(here().assignCustomer(item.customerId(), next));
        forget();
        assertFalse(here().assignCustomer(item.customerId(), next));
    }

    @Test
    void forgettingNeverTakesAValueThatWasWrittenMeanwhile() throws Exception {
        ItemId item = itemAt(HERE);
        CompletableFuture<Void> writer = CompletableFuture.runAsync(
                () -> {
                    long last = 0;
                    for (int i = 0; i < 100; i++) {
                        long version = write(here(), item, 1, put("lasting")).version();
                        assertTrue(version > last, version + " after " + last);
                        assertEquals(StoreFixture.answer(text("lasting"), version), here().read(item, 1));
                        last = write(here(), item, 1, DELETE).version();
                        LockSupport.parkNanos(i * 200_000L);
                    }
                },
                Thread.ofPlatform().daemon()::start);
        while (!writer.isDone()) {
            here().trim(0);
            sweep(Duration.ZERO);
        }
        writer.get();
    }

    /** Returns epoch and version of the item's FREEZE entries in the change log. */
    protected final List<List<Long>> freezesOf(ItemId item, long start) throws InterruptedException {
        List<List<Long>> entries = new ArrayList<>();
        for (int tries = 0; entries.isEmpty() && tries < 1_000; tries++) {
            Thread.sleep(10); // PostgreSQL shows an entry only when all older transactions have ended.
            here().changesSince(start, 1_000).entries().stream()
                    .filter(entry -> entry.item().equals(item) && entry.kind() == ChangeLogPage.Kind.FREEZE)
                    .forEach(entry -> entries.add(List.of(entry.epoch(), entry.version())));
        }
        return entries;
    }

    private ItemId ended() {
        ItemId item = itemAt(HERE);
        write(here(), item, 1, put("secret"));
        write(here(), item, 1, DELETE);
        return item;
    }

    private long versionOf(ItemId item) {
        return answered(here().read(item, 1)).version();
    }

    private List<ItemId> known(ItemId... items) {
        return List.of(items).stream()
                .flatMap(item -> here().listKnown(item.customerId()).stream())
                .toList();
    }

    /** The first pass erases values and notes ends, and the second finds them due. */
    protected final void forget() {
        sweep(Duration.ZERO);
        sweep(Duration.ZERO);
    }

    private void sweep(Duration forgetAfter) {
        String cursor = PartitionStore.ItemPage.START;
        do {
            cursor = here().sweep(cursor, 10, forgetAfter).next();
        } while (!cursor.equals(PartitionStore.ItemPage.END));
    }
}
