package io.foreshard.core.store;

import static io.foreshard.core.store.StoreFixture.done;
import static io.foreshard.core.store.StoreFixture.move;
import static io.foreshard.core.store.StoreFixture.put;
import static io.foreshard.core.store.StoreFixture.refusal;
import static io.foreshard.core.store.StoreFixture.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.Mutation.Delete;
import io.foreshard.core.store.PartitionStore.Listed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Customers' entries, the rule, listing. */
interface CustomerContract extends StoreFixture {

    @Test
    default void aCustomersEntryGoesBeforeTheRule() {
        ItemId item = itemAt(THERE);
        long epoch = attempt();
        Home home = new Home(HERE, epoch);
        assertTrue(here().assignCustomer(item.customerId(), home));
        assertTrue(there().assignCustomer(item.customerId(), home));
        assertEquals(1, write(here(), item, epoch, put("one")).version());
        assertEquals(OwnerRecord.NONE, here().inspect(item).own());
        assertEquals(new Refusal.Stale(home), refusal(here().apply(item, 1, put("two"))));
        assertEquals(new Refusal.Stale(home), refusal(there().apply(item, 1, put("two"))));
        assertEquals(new Refusal.Stale(home), refusal(there().read(item, epoch)));
        assertTrue(here().assignCustomer(item.customerId(), home));
    }

    @Test
    default void aCustomerWithACopyHereIsNotAssigned() {
        ItemId item = itemAt(HERE);
        write(here(), item, 1, put("one"));
        assertFalse(here().assignCustomer(item.customerId(), new Home(THERE, attempt())));
        write(here(), item, 1, new Delete(false));
        assertFalse(here().assignCustomer(item.customerId(), new Home(THERE, attempt())));
        assertEquals(3, write(here(), item, 1, put("still mine")).version());
    }

    @Test
    default void aCustomerWhoseItemsHaveMovedAwayIsNotAssigned() {
        ItemId item = itemAt(HERE);
        write(here(), item, 1, put("one"));
        Fence fence = new Fence(attempt(), 1);
        move(here(), there(), item, fence);
        done(here(), item, new StoreCommand.DeleteReleased(fence));
        assertFalse(here().assignCustomer(item.customerId(), new Home(THERE, attempt())));
        ItemId another = new ItemId(item.customerId(), "another");
        assertEquals(1, write(here(), another, 1, put("still here")).version());
    }

    @Test
    default void aWriteForAKnownCustomerOnlyDoesNotCreateANewOne() {
        ItemId deleted = itemAt(HERE);
        write(here(), deleted, 1, put("one"));
        write(here(), deleted, 1, new Delete(false));
        ItemId unknown = itemAt(HERE);
        ItemId elsewhere = itemAt(THERE);
        List<PartitionStore.Write> writes = Stream.of(
                        new ItemId(deleted.customerId(), "new"), unknown, unknown, elsewhere)
                .map(item -> new PartitionStore.Write(item, 1, put("two"), true, false, false))
                .toList();

        List<WriteOutcome> outcomes = here().apply(writes);

        assertInstanceOf(WriteOutcome.Accepted.class, outcomes.get(0));
        assertEquals(new Refusal.UnknownCustomer(), refusal(outcomes.get(1)));
        assertEquals(new Refusal.UnknownCustomer(), refusal(outcomes.get(2)));
        assertEquals(new Refusal.Stale(new Home(THERE, 1)), refusal(outcomes.get(3)));
        assertEquals(
                new Refusal.UnknownCustomer(),
                refusal(here().apply(writes.subList(1, 2)).get(0)));
        assertEquals(List.of(), here().listKnown(unknown.customerId()));
    }

    @Test
    default void customersOfOneCallAreAssignedEachForItself() {
        ItemId old = itemAt(HERE);
        write(here(), old, 1, put("one"));
        String fresh = customerAt(HERE);
        Home next = new Home(THERE, attempt());
        Map<String, Home> homes = Map.of(old.customerId(), next, fresh, next, customerAt(HERE), new Home(THERE, 1));

        assertEquals(Set.of(fresh), here().assignCustomers(homes));

        assertEquals(Set.of(fresh), here().assignCustomers(homes));
        assertEquals(new Refusal.Stale(next), refusal(here().read(new ItemId(fresh, "x"), 1)));
        assertEquals(2, write(here(), old, 1, put("two")).version());
    }

    @Test
    default void afterAHandoverOldItemsStayAndNewOnesAreCreatedAtTheNextHome() {
        ItemId old = itemAt(HERE);
        String customer = old.customerId();
        write(here(), old, 1, put("one"));
        Home next = new Home(THERE, attempt());

        assertTrue(here().handOverCustomer(customer, next));
        here().keepItems(List.of(old), 1, next);
        there().disownItems(List.of(old), next);
        assertTrue(there().handOverCustomer(customer, next));

        assertEquals(2, write(here(), old, 1, put("two")).version());
        assertEquals(new Refusal.AskMap(), refusal(there().apply(old, next.epoch(), put("again"))));
        ItemId later = new ItemId(customer, "later");
        assertEquals(new Refusal.Stale(next), refusal(here().apply(later, 1, put("one"))));
        assertEquals(1, write(there(), later, next.epoch(), put("one")).version());
        assertTrue(here().handOverCustomer(customer, next));
        move(here(), there(), old, new Fence(attempt(), 1));
    }

    @Test
    default void anItemThatIsFrozenDuringAHandoverThawsAsItsOwnOwner() {
        ItemId item = itemAt(HERE);
        write(here(), item, 1, put("one"));
        Fence fence = new Fence(attempt(), 1);
        done(here(), item, new StoreCommand.Freeze(fence));
        Home next = new Home(THERE, attempt());
        assertTrue(here().handOverCustomer(item.customerId(), next));

        here().keepItems(List.of(item), 1, next);

        assertEquals(new Refusal.Frozen(), refusal(here().apply(item, 1, put("two"))));
        done(here(), item, new StoreCommand.Thaw(fence));
        assertEquals(2, write(here(), item, 1, put("two")).version());
    }

    @Test
    default void lateStepsOfAHandoverChangeNothing() {
        ItemId item = itemAt(HERE);
        Home away = new Home(THERE, attempt());
        Home back = new Home(HERE, attempt());
        assertTrue(here().handOverCustomer(item.customerId(), away));
        assertTrue(here().handOverCustomer(item.customerId(), back));
        write(here(), item, back.epoch(), put("one"));

        assertFalse(here().handOverCustomer(item.customerId(), away));
        here().keepItems(List.of(item), 1, away);
        here().disownItems(List.of(item), new Home(HERE, attempt()));
        here().disownItems(List.of(new ItemId(item.customerId(), "created later")), back);

        assertEquals(2, write(here(), item, back.epoch(), put("two")).version());
        assertEquals(List.of(item), here().listKnown(item.customerId()));
    }

    @Test
    default void onlyTheCustomersHomeGivesItAway() {
        assertFalse(here().handOverCustomer(customerAt(THERE), new Home(THERE, attempt())));
        String customer = customerAt(HERE);
        assertFalse(here().handOverCustomer(customer, new Home(THERE, 1)));
        assertTrue(here().handOverCustomer(customer, new Home(THERE, attempt())));
        assertFalse(here().handOverCustomer(customer, new Home(THERE, attempt())));
    }

    @Test
    default void aStoreKnowsDeletedMovedAndDisownedItems() {
        String customer = customerAt(HERE);
        ItemId deleted = new ItemId(customer, "a");
        ItemId disowned = new ItemId(customer, "b");
        ItemId moved = new ItemId(customer, "c");
        write(here(), deleted, 1, put("one"));
        write(here(), deleted, 1, new Delete(false));
        here().disownItems(List.of(disowned), new Home(HERE, attempt()));
        write(here(), moved, 1, put("one"));
        Fence fence = new Fence(attempt(), 1);
        move(here(), there(), moved, fence);
        done(here(), moved, new StoreCommand.DeleteReleased(fence));
        done(here(), new ItemId(customer, "never written"), new StoreCommand.Drop(new Fence(attempt(), 1)));

        assertEquals(List.of(deleted, disowned, moved), here().listKnown(customer));
        assertEquals(List.of(disowned), here().listKnown(customer, Optional.of("a"), 1));
    }

    @Test
    default void aCustomersEpochOnlyGrows() {
        String customer = customerAt(HERE);
        long epoch = attempt();
        assertFalse(here().assignCustomer(customer, new Home(THERE, 1)));
        assertTrue(here().assignCustomer(customer, new Home(HERE, epoch)));
        assertFalse(here().assignCustomer(customer, new Home(THERE, epoch)));
        assertFalse(here().assignCustomer(customer, new Home(THERE, epoch - 1)));
        assertTrue(here().assignCustomer(customer, new Home(THERE, epoch + 1)));
        assertEquals(
                new Refusal.Stale(new Home(THERE, epoch + 1)),
                refusal(here().apply(new ItemId(customer, "x"), epoch, put("x"))));
    }

    @Test
    default void anItemOfAnAssignedCustomerIsFrozenAtItsInheritedEpochAndThawsBack() {
        ItemId item = itemAt(THERE);
        long epoch = attempt();
        assertTrue(here().assignCustomer(item.customerId(), new Home(HERE, epoch)));
        write(here(), item, epoch, put("one"));
        assertFalse(here().execute(item, new StoreCommand.Freeze(new Fence(epoch, 9)))
                .done());
        Fence fence = new Fence(attempt(), 1);
        CommandOutcome frozen = done(here(), item, new StoreCommand.Freeze(fence));
        assertEquals(Role.FROZEN, frozen.record().role());
        assertEquals(epoch, frozen.record().epoch());
        assertTrue(frozen.record().inherited());
        CommandOutcome thawed = done(here(), item, new StoreCommand.Thaw(fence));
        assertEquals(Role.INHERIT, thawed.record().role());
        assertEquals(fence, thawed.record().fence());
        assertTrue(thawed.record().closed());
        assertEquals(2, write(here(), item, epoch, put("two")).version());
    }

    @Test
    default void theSameRuleAgainIsFineAndAnotherOfTheSameEpochIsNot() {
        here().initialize(RULE);
        DefaultRule other = new DefaultRule(List.of(HERE), RULE.epoch());
        StoreException refused = assertThrows(StoreException.class, () -> here().initialize(other));
        assertEquals(StoreException.Code.BROKEN, refused.code());
        assertEquals(1, write(here(), itemAt(HERE), 1, put("x")).version());
    }

    @Test
    default void itemsAreListedInPagesByTheirBytes() {
        String customer = customerAt(HERE);
        // U+FF5E sorts below U+1F680 by bytes of UTF-8 and above it by chars of Java.
        List<String> keys = List.of("A", "B", "a", "a:b", "aa", "é", "\uff5e", "\ud83d\ude80");
        keys.forEach(key -> write(here(), new ItemId(customer, key), 1, put("12345")));
        here().apply(new ItemId(customer + "x", "other"), 1, put("y"));
        List<String> seen = new ArrayList<>();
        Optional<String> after = Optional.empty();
        for (int page = 0; page < 4; page++) {
            List<Listed> listed = here().list(customer, after, 3);
            listed.forEach(entry -> seen.add(entry.item().itemId()));
            after = seen.isEmpty() ? after : Optional.of(seen.getLast());
        }
        assertEquals(keys, seen);
        assertEquals(
                new Listed(new ItemId(customer, "A"), Role.INHERIT, 1, 5),
                here().list(customer, Optional.empty(), 1).get(0));
    }

    @Test
    default void aListHoldsWhatIsPresentWhateverItsRole() {
        String customer = customerAt(HERE);
        ItemId moved = new ItemId(customer, "moved");
        ItemId deleted = new ItemId(customer, "deleted");
        write(here(), moved, 1, put("one"));
        write(here(), deleted, 1, put("two"));
        write(here(), deleted, 1, new Delete(false));
        Fence fence = new Fence(attempt(), 1);
        move(here(), there(), moved, fence);
        assertEquals(List.of(new Listed(moved, Role.RELEASED, 1, 3)), here().list(customer, Optional.empty(), 9));
        assertEquals(List.of(new Listed(moved, Role.OWNER, 1, 3)), there().list(customer, Optional.empty(), 9));
        done(here(), moved, new StoreCommand.DeleteReleased(fence));
        assertEquals(List.of(), here().list(customer, Optional.empty(), 9));
        assertEquals(List.of(), here().list(customerAt(HERE), Optional.empty(), 9));
    }

    @Test
    default void aPageHasALimit() {
        assertThrows(IllegalArgumentException.class, () -> here().list("c", Optional.empty(), 0));
        assertThrows(
                IllegalArgumentException.class, () -> here().list("c", Optional.empty(), PartitionStore.MAX_PAGE + 1));
        assertThrows(IllegalArgumentException.class, () -> here().changesSince(0, 0));
    }

    @Test
    default void sizeCountsWhatIsPresent() {
        PartitionStore.Size before = here().size();
        ItemId item = itemAt(HERE);
        write(here(), item, 1, put("1234567890"));
        PartitionStore.Size after = here().size();
        assertEquals(before.items() + 1, after.items());
        assertEquals(before.bytes() + 10, after.bytes());
        write(here(), item, 1, new Delete(false));
        assertEquals(before, here().size());
    }
}
