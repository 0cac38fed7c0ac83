package io.foreshard.core.store;

import static io.foreshard.core.store.StoreFixture.answered;
import static io.foreshard.core.store.StoreFixture.done;
import static io.foreshard.core.store.StoreFixture.move;
import static io.foreshard.core.store.StoreFixture.put;
import static io.foreshard.core.store.StoreFixture.refusal;
import static io.foreshard.core.store.StoreFixture.snapshot;
import static io.foreshard.core.store.StoreFixture.text;
import static io.foreshard.core.store.StoreFixture.track;
import static io.foreshard.core.store.StoreFixture.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.customers.CustomerCommands;
import io.foreshard.core.customers.CustomerRules;
import io.foreshard.core.customers.KeyCopy;
import io.foreshard.core.customers.KeyPage;
import io.foreshard.core.customers.KeyPosition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The steps of a customer's migration from {@link #HERE} to {@link #THERE}. They raise version floors, so they share the stores that forget. */
interface CustomerMigrationContract extends StoreFixture {
    Home BY_RULE = new Home(HERE, 1);

    /** One attempt at both stores. */
    record Attempt(String customerId, long epoch, CustomerCommands source, CustomerCommands target) {
        static Attempt of(PartitionStore from, PartitionStore to, String customerId, long epoch) {
            return new Attempt(customerId, epoch, at(from, customerId, epoch), at(to, customerId, epoch));
        }

        private static CustomerCommands at(PartitionStore store, String customerId, long epoch) {
            return new CustomerCommands(
                    store.customers(), new HashMap<>(), new CustomerRules(store.id(), customerId, epoch));
        }

        Fence fence() {
            return new Fence(epoch, 1);
        }

        KeyPage read(KeyPosition from) {
            return source.read(BY_RULE, from).value().orElseThrow();
        }

        KeyPosition write(KeyPage page) {
            return target.write(page).value().orElseThrow();
        }

        KeyPosition copyPass(KeyPosition from) {
            KeyPosition reached = from;
            while (reached.pass() == from.pass()) {
                reached = write(read(reached));
            }
            return reached;
        }

        void prepare(KeyPosition from) {
            KeyPosition reached = from;
            while (!reached.equals(KeyPosition.END)) {
                reached = write(source.freeze(reached).value().orElseThrow());
            }
        }

        void finish() {
            assertTrue(target.execute(new StoreCommand.Activate(fence())).done());
            assertTrue(source.execute(
                            new StoreCommand.Release(fence(), target.rules().self()))
                    .done());
        }

        void move() {
            prepare(copyPass(KeyPosition.START));
            finish();
        }

        void abort() {
            assertTrue(source.execute(new StoreCommand.Thaw(fence())).done());
            assertTrue(target.execute(new StoreCommand.Drop(fence())).done());
        }
    }

    private Attempt away(ItemId item) {
        return Attempt.of(here(), there(), item.customerId(), attempt());
    }

    private ItemId written(String customerId, String name, long epoch, String value) {
        ItemId item = new ItemId(customerId, name);
        write(here(), item, epoch, put(value));
        return item;
    }

    private static Optional<ItemValue> valueAt(PartitionStore store, ItemId item, long epoch) {
        return answered(store.read(item, epoch)).value();
    }

    @Test
    default void everyKindOfKeyArrivesAsItWas() {
        String customerId = customerAt(HERE);
        ItemId hash = new ItemId(customerId, "a hash");
        ItemId expiring = new ItemId(customerId, "\0 späť");
        ItemId deleted = written(customerId, "deleted", 1, "one");
        ItemId empty = written(customerId, "*", 1, "");
        Elements.Builder fields = new Elements.Builder();
        fields.add(new byte[] {0, -1}, new byte[0]);
        write(
                here(),
                hash,
                1,
                new Mutation.Put(
                        new ItemValue.CollectionValue(ItemValue.Type.HASH, fields.build()),
                        new Mutation.Expiry.Never(),
                        Mutation.Condition.ALWAYS,
                        false));
        write(here(), expiring, 1, put("soon", new Mutation.Expiry.After(600_000)));
        write(here(), deleted, 1, new Mutation.Delete(false));
        List<ItemId> items = List.of(hash, expiring, deleted, empty);
        List<ItemSnapshot> before =
                items.stream().map(item -> snapshot(here(), item)).toList();
        Attempt attempt = away(hash);

        attempt.move();

        assertEquals(before, items.stream().map(item -> snapshot(there(), item)).toList());
        Home next = new Home(THERE, attempt.epoch());
        items.forEach(
                item -> assertEquals(OwnerRecord.NONE, there().inspect(item).own()));
        assertEquals(new Refusal.Stale(next), refusal(here().apply(empty, 1, put("late"))));
        assertEquals(new Refusal.Stale(next), refusal(there().read(empty, 1)));
        assertEquals(
                before.get(2).version() + 1,
                write(there(), deleted, attempt.epoch(), put("again")).version());
    }

    @Test
    default void writesDuringTheCopyAreSentAgain_andOnlyThose() {
        String customerId = customerAt(HERE);
        ItemId changed = written(customerId, "changed", 1, "one");
        ItemId deleted = written(customerId, "deleted", 1, "one");
        written(customerId, "idle", 1, "one");
        Attempt attempt = away(changed);
        KeyPosition reached = attempt.copyPass(KeyPosition.START);

        write(here(), changed, 1, put("two"));
        write(here(), deleted, 1, new Mutation.Delete(false));
        ItemId created = written(customerId, "created", 1, "new");
        KeyPage last = attempt.source().freeze(reached).value().orElseThrow();

        assertEquals(
                List.of("changed", "created", "deleted"),
                last.keys().stream().map(KeyCopy::itemId).toList());
        assertEquals(new Refusal.Frozen(), refusal(here().apply(changed, 1, put("three"))));
        assertEquals(new Refusal.Frozen(), refusal(here().read(new ItemId(customerId, "unwritten"), 1)));
        assertEquals(new Refusal.NotReady(), refusal(there().read(changed, attempt.epoch())));
        assertEquals(KeyPosition.END, attempt.write(last));
        assertEquals(
                new Refusal.AskMap(), refusal(there().apply(changed, 1, put("early"))), "the epoch is not committed");
        assertEquals(Optional.of(text("two")), valueAt(there(), changed, attempt.epoch()));
        assertEquals(Optional.empty(), valueAt(there(), deleted, attempt.epoch()));
        write(there(), created, attempt.epoch(), put("proves the commit"));
    }

    @Test
    default void aPassThatBeganBeforeTheFreezeIsNotTheLast() {
        ItemId item = written(customerAt(HERE), "item", 1, "one");
        Attempt attempt = away(item);
        KeyPosition second = attempt.copyPass(KeyPosition.START);
        var _ = attempt.read(second);
        write(here(), item, 1, put("two"));

        assertFalse(attempt.source().freeze(second).value().orElseThrow().isFinal());
        attempt.prepare(second);

        assertEquals(Optional.of(text("two")), valueAt(there(), item, attempt.epoch()));
    }

    @Test
    default void aRepeatedPageChangesNothing() {
        ItemId item = written(customerAt(HERE), "item", 1, "one");
        Attempt attempt = away(item);
        KeyPage first = attempt.read(KeyPosition.START);
        KeyPosition second = attempt.write(first);
        write(here(), item, 1, put("two"));
        KeyPosition third = attempt.copyPass(second);

        assertEquals(
                third,
                Attempt.of(here(), there(), item.customerId(), attempt.epoch()).write(first));

        assertEquals(Optional.of(text("two")), snapshot(there(), item).value());
    }

    @Test
    default void pagesEndAtTheirNumberOfKeysAndAtTheirSize() {
        String customerId = customerAt(HERE);
        List<ItemId> small = IntStream.range(0, 1_001)
                .mapToObj(i -> new ItemId(customerId, "k" + (10_000 + i)))
                .toList();
        for (List<ItemId> some : List.of(small.subList(0, 500), small.subList(500, 1_001))) {
            here().apply(some.stream()
                            .map(item -> new PartitionStore.Write(item, 1, put("v")))
                            .toList())
                    .forEach(StoreFixture::accepted);
        }
        List.of("x", "y", "z").forEach(name -> written(customerId, name, 1, name.repeat(600_000)));
        Attempt attempt = away(small.get(0));

        List<Integer> sizes = new ArrayList<>();
        KeyPosition reached = KeyPosition.START;
        while (reached.pass() == 0) {
            KeyPage page = attempt.read(reached);
            sizes.add(page.keys().size());
            reached = attempt.write(page);
        }
        attempt.prepare(reached);
        attempt.finish();
        assertTrue(attempt.source()
                .execute(new StoreCommand.DeleteReleased(attempt.fence()))
                .done());

        assertEquals(List.of(1_000, 3, 1), sizes);
        assertEquals(1_004, there().listKnown(customerId).size());
        assertEquals(List.of(), here().listKnown(customerId));
        assertTrue(answered(here().read(itemAt(HERE), 1)).version() >= ForgettingRules.FLOOR_STEP);
    }

    @Test
    default void anAbortLeavesBothStoresAsTheyWere_andItsLateStepsAreRefused() {
        ItemId item = written(customerAt(HERE), "item", 1, "one");
        Attempt attempt = away(item);
        KeyPage first = attempt.read(KeyPosition.START);
        attempt.prepare(attempt.write(first));

        attempt.abort();

        assertEquals(
                Optional.empty(),
                attempt.source().read(BY_RULE, KeyPosition.START).value());
        assertEquals(
                Optional.empty(), attempt.source().freeze(KeyPosition.START).value());
        assertEquals(Optional.empty(), attempt.target().write(first).value());
        assertEquals(
                Optional.empty(), here().customers().record(item.customerId()).home());
        assertEquals(List.of(), there().listKnown(item.customerId()));
        assertEquals(new Refusal.Stale(BY_RULE), refusal(there().read(item, 1)));
        write(here(), item, 1, put("two"));
    }

    @Test
    default void aSourceThatIsBehindTheMapOrIsNoHomeGivesNothing() {
        ItemId item = written(customerAt(HERE), "item", 1, "one");
        long lost = attempt();

        assertEquals(
                Optional.empty(),
                away(item)
                        .source()
                        .read(new Home(HERE, lost), KeyPosition.START)
                        .value());
        assertEquals(
                Optional.empty(),
                away(itemAt(THERE)).source().read(BY_RULE, KeyPosition.START).value());
    }

    @Test
    default void aKeyThatCameFirstIsRefusedUntilItIsGathered_andItsFormerHomeStillKnowsIt() {
        ItemId early = written(customerAt(HERE), "early", 1, "one");
        Fence own = new Fence(attempt(), 1);
        move(here(), there(), early, own);
        Attempt attempt = away(early);

        attempt.move();
        assertEquals(new Refusal.NotReady(), refusal(there().read(early, attempt.epoch())));
        assertTrue(attempt.target().gather(List.of("early")).done());

        assertEquals(Role.INHERIT, there().inspect(early).own().role());
        assertEquals(Optional.of(text("one")), valueAt(there(), early, attempt.epoch()));
        assertEquals(new Refusal.Stale(new Home(THERE, attempt.epoch())), refusal(there().read(early, own.epoch())));

        Attempt back = Attempt.of(there(), here(), early.customerId(), attempt());
        back.move();
        assertEquals(Optional.of(text("one")), valueAt(here(), early, back.epoch()));
        assertFalse(here().execute(early, new StoreCommand.DeleteReleased(own)).done());
    }

    @Test
    default void theNextHomeDoesNotCreateAKeyThatLivesElsewhere() {
        ItemId staying = written(customerAt(HERE), "staying", 1, "one");
        Fence out = new Fence(attempt(), 1);
        move(here(), there(), staying, out);
        Fence back = new Fence(attempt(), 1);
        move(there(), here(), staying, back);
        done(there(), staying, new StoreCommand.DeleteReleased(back));
        Attempt attempt = away(staying);

        attempt.move();

        assertEquals(new Refusal.AskMap(), refusal(there().apply(staying, attempt.epoch(), put("twice"))));
        write(here(), staying, back.epoch(), put("two"));
    }

    /** An executor that was replaced learns from the target that nothing is left, and sends that as a page. */
    @Test
    default void aPageAfterTheLastLeavesTheTargetActive() {
        ItemId item = written(customerAt(HERE), "item", 1, "one");
        Attempt attempt = away(item);
        attempt.prepare(attempt.copyPass(KeyPosition.START));
        KeyPage late = attempt.source().freeze(KeyPosition.END).value().orElseThrow();
        attempt.finish();

        assertEquals(KeyPosition.END, attempt.write(late));

        write(there(), item, attempt.epoch(), put("two"));
    }

    @Test
    default void aMoveBackDoesNotReviveTheOldCopies() {
        ItemId gone = written(customerAt(HERE), "gone", 1, "one");
        Attempt attempt = away(gone);
        attempt.move();
        there().removal().forgetItems(List.of(gone), attempt());

        Attempt back = Attempt.of(there(), here(), gone.customerId(), attempt());
        back.move();
        assertTrue(attempt.source()
                .execute(new StoreCommand.DeleteReleased(attempt.fence()))
                .done());

        assertEquals(Optional.empty(), valueAt(here(), gone, back.epoch()));
    }

    @Test
    default void aLateDeletionOfOldCopiesSparesTheKeysThatHaveComeBack() {
        ItemId item = written(customerAt(HERE), "item", 1, "one");
        Attempt attempt = away(item);
        attempt.move();
        Attempt back = Attempt.of(there(), here(), item.customerId(), attempt());
        back.move();

        assertTrue(attempt.source()
                .execute(new StoreCommand.DeleteReleased(attempt.fence()))
                .done());

        assertEquals(Optional.of(text("one")), valueAt(here(), item, back.epoch()));
    }

    /** An attempt that has waited for this very key in vain deletes the old copies of the move that it has replaced. */
    @Test
    default void theCleanUpOfAnAbortDoesNotFenceTheMigrationOfAKey() {
        ItemId item = written(customerAt(HERE), "item", 1, "one");
        var _ = here().pinItems(List.of(item));
        away(item).move();
        Fence ofKey = new Fence(attempt(), 1);

        Attempt.of(there(), here(), item.customerId(), attempt()).abort();

        assertEquals(List.of(), here().listKnown(item.customerId()));
        move(there(), here(), item, ofKey);
    }

    @Test
    default void copiesAreNotListedAsKeysThatLiveThere() {
        ItemId item = written(customerAt(HERE), "item", 1, "one");
        Function<PartitionStore, Role> role = store ->
                store.list(item.customerId(), Optional.empty(), 1).get(0).role();
        Attempt attempt = away(item);

        KeyPosition reached = attempt.copyPass(KeyPosition.START);
        assertEquals(List.of(Role.INHERIT, Role.SHADOW), List.of(role.apply(here()), role.apply(there())));
        attempt.prepare(reached);
        attempt.finish();
        assertEquals(List.of(Role.RELEASED, Role.INHERIT), List.of(role.apply(here()), role.apply(there())));
    }

    @Test
    default void noCacheReliesOnTheLogOfASource() {
        ItemId item = written(customerAt(HERE), "item", 1, "one");
        assertTrue(track(here(), item, 1).isTracked());
        long from = here().endOfChangeLog();

        var _ = away(item).read(KeyPosition.START);

        assertEquals(
                List.of(ChangeLogPage.Kind.FREEZE),
                here().changesSince(from, 1_000).entries().stream()
                        .filter(entry -> entry.item().equals(item))
                        .map(ChangeLogPage.Entry::kind)
                        .toList());
        assertFalse(track(here(), item, 1).isTracked());
        assertFalse(write(here(), item, 1, put("two")).isTracked());
    }
}
