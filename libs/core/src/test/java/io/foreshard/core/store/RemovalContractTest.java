package io.foreshard.core.store;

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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How every kind of store serves a retirement. It shares the stores of {@link ForgettingContractTest}, because it raises their horizons. */
public abstract class RemovalContractTest extends ForgettingContractTest implements CustomerMigrationContract {
    private static final Mutation DELETE = new Mutation.Delete(false);

    @Test
    void aSearchProposesOnlyKeysThatAreBoundAndHaveEndedLongEnoughAgo() throws InterruptedException {
        ItemId moved = movedThereAndDeleted();
        ItemId alive = itemAt(HERE);
        write(here(), alive, 1, put("stays"));
        move(here(), there(), alive, new Fence(attempt(), 1));
        ItemId pinned = deletedAt(there());
        var _ = there().pinItems(List.of(pinned));
        ItemId unbound = deletedAt(there());
        List<ItemId> all = List.of(moved, alive, pinned, unbound);

        assertEquals(List.of(), proposed(there(), Duration.ofHours(1), all));
        assertEquals(List.of(moved, pinned), proposed(there(), Duration.ZERO, all));
        assertEquals(List.of(), proposed(here(), Duration.ZERO, all));

        ItemSnapshot last = done(there(), moved, new StoreCommand.Freeze(new Fence(attempt(), 1)))
                .finalCopy()
                .orElseThrow();
        assertTrue(last.value().isEmpty() && last.expiresAtMillis().isEmpty(), last.toString());
    }

    @Test
    void aRetiredKeyBeginsAgainAtItsCustomersHomeAndARepetitionLeavesItAlone() {
        ItemId item = movedThereAndDeleted();
        long epoch = attempt();
        long floor = here().removal().raiseHorizon(Horizon.NONE).versionFloor() + ForgettingRules.FLOOR_STEP;
        var _ = here().removal().raiseHorizon(new Horizon(0, 0, floor));
        done(there(), item, new StoreCommand.Freeze(ForgettingRules.fenceOf(epoch)));

        here().removal().forgetItems(List.of(item), epoch);
        there().removal().forgetItems(List.of(item), epoch);

        assertEquals(List.of(), here().listKnown(item.customerId()));
        assertEquals(List.of(), there().listKnown(item.customerId()));
        assertEquals(floor + 1, write(here(), item, 1, put("second life")).version());
        here().removal().forgetItems(List.of(item), epoch);
        assertEquals(
                Optional.of(text("second life")), answered(here().read(item, 1)).value());
    }

    @Test
    void aFenceGoesOnceTheHorizonStopsLateCommandsInItsPlace() {
        ItemId item = movedThereAndDeleted();
        Fence late = here().inspect(item).own().fence();
        ItemSnapshot copy = StoreFixture.snapshot(there(), item);
        long epoch = attempt();
        here().removal().forgetItems(List.of(item), epoch);
        there().removal().forgetItems(List.of(item), epoch);

        var below = here().removal().raiseHorizon(new Horizon(epoch - 1, epoch, 0));
        var first = search(here(), Duration.ZERO);
        assertEquals(epoch, here().inspect(item).own().fence().epoch());
        assertEquals(
                new Horizon(epoch, epoch, below.versionFloor()),
                here().removal().raiseHorizon(new Horizon(epoch, 0, 0)));
        assertTrue(search(here(), Duration.ZERO).removed() > 0, "after " + first);
        assertEquals(OwnerRecord.NONE, here().inspect(item).own());

        assertFalse(here().execute(item, new StoreCommand.InstallShadow(late, copy, 1))
                .done());
        write(here(), item, 1, put("second life"));
        assertFalse(here().execute(item, new StoreCommand.Freeze(late)).done());
        here().removal().forgetItems(List.of(item), epoch);
        assertEquals(
                Optional.of(text("second life")), answered(here().read(item, 1)).value());
        move(here(), there(), item, new Fence(attempt(), 1));
    }

    @Test
    void theHorizonStopsLateChangesOfAHome() {
        ItemId item = itemAt(HERE);
        Home late = new Home(THERE, attempt());
        var _ = here().removal().raiseHorizon(new Horizon(0, late.epoch(), 0));

        assertFalse(here().assignCustomer(item.customerId(), late));
        assertFalse(here().handOverCustomer(item.customerId(), late));
        here().disownItems(List.of(item), new Home(HERE, late.epoch()));

        assertEquals(OwnerRecord.NONE, here().inspect(item).own());
        assertTrue(here().assignCustomer(item.customerId(), new Home(THERE, attempt())));
    }

    @Test
    void anEmptyCustomerIsProposedAndAKeyThatComesMeanwhileSurvivesItsRemoval() throws InterruptedException {
        ItemId item = itemAt(HERE);
        ItemId later = itemAt(HERE);
        Home home = new Home(HERE, attempt());
        assertTrue(here().assignCustomer(item.customerId(), home));
        assertTrue(there().assignCustomer(item.customerId(), home));
        assertTrue(search(here(), Duration.ZERO).customers().contains(item.customerId()));
        assertFalse(search(there(), Duration.ZERO).customers().contains(item.customerId()));
        long version = write(here(), item, home.epoch(), put("new")).version();
        assertFalse(search(here(), Duration.ZERO).customers().contains(item.customerId()));
        long epoch = attempt();
        Home younger = new Home(HERE, attempt());
        assertTrue(here().assignCustomer(later.customerId(), younger));
        long start = here().endOfChangeLog();

        here().removal().forgetCustomers(List.of(item.customerId(), later.customerId()), epoch);

        assertEquals(Optional.of(text("new")), answered(here().read(item, 1)).value());
        assertEquals(younger.epoch(), here().inspect(later).effective().epoch());
        assertEquals(List.of(List.of(home.epoch(), version)), freezesOf(item, start));
    }

    private ItemId movedThereAndDeleted() {
        ItemId item = itemAt(HERE);
        write(here(), item, 1, put("secret"));
        Fence fence = new Fence(attempt(), 1);
        move(here(), there(), item, fence);
        done(here(), item, new StoreCommand.DeleteReleased(fence));
        write(there(), item, fence.epoch(), DELETE);
        return item;
    }

    private ItemId deletedAt(PartitionStore store) {
        ItemId item = itemAt(store.id());
        write(store, item, 1, put("secret"));
        write(store, item, 1, DELETE);
        return item;
    }

    private static List<ItemId> proposed(PartitionStore store, Duration forgetAfter, List<ItemId> among) {
        return among.stream()
                .filter(search(store, forgetAfter).keys()::contains)
                .toList();
    }

    /** Returns all pages as one. They are small, so that the cursor is needed. */
    private static RecordRemoval.Page search(PartitionStore store, Duration forgetAfter) {
        List<ItemId> keys = new ArrayList<>();
        List<String> customers = new ArrayList<>();
        int removed = 0;
        String cursor = PartitionStore.ItemPage.START;
        do {
            RecordRemoval.Page page = store.removal().search(cursor, 2, forgetAfter);
            keys.addAll(page.keys());
            customers.addAll(page.customers());
            removed += page.removed();
            cursor = page.next();
        } while (!cursor.equals(PartitionStore.ItemPage.END));
        return new RecordRemoval.Page(keys, customers, removed, cursor);
    }
}
