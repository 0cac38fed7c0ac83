package io.foreshard.core.store;

import static io.foreshard.core.store.StoreFixture.answer;
import static io.foreshard.core.store.StoreFixture.finishMove;
import static io.foreshard.core.store.StoreFixture.moveUpToCommit;
import static io.foreshard.core.store.StoreFixture.put;
import static io.foreshard.core.store.StoreFixture.snapshot;
import static io.foreshard.core.store.StoreFixture.text;
import static io.foreshard.core.store.StoreFixture.write;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.Mutation.Expiry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Erasing what has expired. */
interface ExpiryContract extends StoreFixture {

    private static void eraseAll(PartitionStore store) {
        String cursor = PartitionStore.ItemPage.START;
        do {
            cursor = store.sweep(cursor, 50, Duration.ofHours(1)).next();
        } while (!cursor.equals(PartitionStore.ItemPage.END));
    }

    @Test
    default void anExpiredValueBecomesATombstoneOfTheNextVersion() throws InterruptedException {
        ItemId text = itemAt(HERE);
        ItemId hash = itemAt(HERE);
        ItemId alive = itemAt(HERE);
        writeExpired(text, text("secret"));
        writeExpired(hash, ItemValue.CollectionValue.hash(Map.of(Bytes.utf8("old"), Bytes.utf8("secret"))));
        write(here(), alive, 1, put("stays", new Expiry.After(3_600_000)));
        ItemSnapshot before = snapshot(here(), alive);

        eraseAll(here());
        eraseAll(here());

        assertEquals(before, snapshot(here(), alive));
        for (ItemId item : List.of(text, hash)) {
            assertEquals(Optional.empty(), snapshot(here(), item).value());
            assertEquals(2, snapshot(here(), item).version());
            assertEquals(List.of(item), here().listKnown(item.customerId()));
        }
        write(here(), hash, 1, Mutation.Patch.setFields(Map.of(Bytes.utf8("new"), Bytes.EMPTY), false));
        assertEquals(
                answer(ItemValue.CollectionValue.hash(Map.of(Bytes.utf8("new"), Bytes.EMPTY)), 3),
                here().read(hash, 1));
    }

    @Test
    default void onlyTheHomeErasesAndNotDuringAFreeze() throws InterruptedException {
        ItemId item = itemAt(HERE);
        writeExpired(item, text("secret"));
        Fence fence = new Fence(attempt(), 1);
        moveUpToCommit(here(), there(), item, fence);

        eraseAll(here());
        eraseAll(there());
        assertEquals(
                List.of(1L, 1L),
                List.of(
                        snapshot(here(), item).version(),
                        snapshot(there(), item).version()));
        finishMove(here(), there(), item, fence);
        OwnerRecord owner = there().inspect(item).own();
        eraseAll(here());
        eraseAll(there());

        assertEquals(
                List.of(1L, 2L),
                List.of(
                        snapshot(here(), item).version(),
                        snapshot(there(), item).version()));
        assertEquals(Optional.empty(), snapshot(there(), item).value());
        assertEquals(owner, there().inspect(item).own());
    }

    @Test
    default void erasingNeverTakesAValueThatWasWrittenMeanwhile() throws Exception {
        ItemId item = itemAt(HERE);
        CompletableFuture<Void> writer = CompletableFuture.runAsync(
                () -> {
                    for (int i = 0; i < 100; i++) {
                        write(here(), item, 1, put("short", new Expiry.After(1)));
                        long version = write(here(), item, 1, put("lasting")).version();
                        assertEquals(answer(text("lasting"), version), here().read(item, 1));
                    }
                },
                Thread.ofPlatform().daemon()::start);
        while (!writer.isDone()) {
            eraseAll(here());
        }
        writer.get();
    }
}
