package io.foreshard.core.store;

import static io.foreshard.core.store.StoreFixture.done;
import static io.foreshard.core.store.StoreFixture.move;
import static io.foreshard.core.store.StoreFixture.put;
import static io.foreshard.core.store.StoreFixture.text;
import static io.foreshard.core.store.StoreFixture.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.Mutation.Delete;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.PartitionStore.Listed;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Listing the items of all customers. */
interface ListingContract extends StoreFixture {

    /** Everything that pages of this size hold, by item. */
    private static Map<ItemId, Listed> all(PartitionStore store, int limit) {
        Map<ItemId, Listed> all = new HashMap<>();
        String cursor = ItemPage.START;
        for (int pages = 1; pages < 100_000; pages++) {
            ItemPage page = store.listAll(cursor, limit);
            page.items().forEach(listed -> all.put(listed.item(), listed));
            if (page.isLast()) {
                return all;
            }
            cursor = page.next();
        }
        throw new AssertionError("the pages do not end");
    }

    @Test
    default void itemsOfAllCustomersAreListedWhateverTheSizeOfThePages() {
        Set<ItemId> written = new HashSet<>();
        for (int i = 0; i < 40; i++) {
            String customer = customerAt(HERE);
            for (String key : new String[] {"a", "b:c", "*", "\ud83d\ude80 \n", "["}) {
                ItemId item = new ItemId(customer, key);
                write(here(), item, 1, put("12345"));
                written.add(item);
            }
        }
        for (int limit : new int[] {7, 64, PartitionStore.MAX_PAGE}) {
            Map<ItemId, Listed> all = all(here(), limit);
            assertTrue(all.keySet().containsAll(written), () -> "pages of " + limit + " lack some of " + written);
            written.forEach(item -> assertEquals(new Listed(item, Role.INHERIT, 1, 5), all.get(item)));
        }
    }

    @Test
    default void aValueIsListedUntilItIsGoneAndACopyHasItsRole() throws InterruptedException {
        ItemId moved = itemAt(HERE);
        ItemId deleted = itemAt(HERE);
        ItemId expired = itemAt(HERE);
        write(here(), moved, 1, put("one"));
        write(here(), deleted, 1, put("two"));
        write(here(), deleted, 1, new Delete(false));
        writeExpired(expired, text("three"));
        Fence fence = new Fence(attempt(), 1);
        move(here(), there(), moved, fence);

        Map<ItemId, Listed> here = all(here(), 50);
        assertEquals(new Listed(moved, Role.RELEASED, 1, 3), here.get(moved));
        assertEquals(new Listed(moved, Role.OWNER, 1, 3), all(there(), 50).get(moved));
        assertFalse(here.containsKey(deleted));
        assertEquals(List.of(), here().list(expired.customerId(), Optional.empty(), 1));
        assertEquals(new Listed(expired, Role.INHERIT, 1, 5), here.get(expired));

        done(here(), moved, new StoreCommand.DeleteReleased(fence));
        assertFalse(all(here(), 50).containsKey(moved));
    }

    @Test
    default void aPageOfAllItemsHasALimit() {
        assertThrows(IllegalArgumentException.class, () -> here().listAll(ItemPage.START, 0));
        assertThrows(IllegalArgumentException.class, () -> here().listAll(ItemPage.START, PartitionStore.MAX_PAGE + 1));
    }
}
