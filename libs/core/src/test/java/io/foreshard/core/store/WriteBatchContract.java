package io.foreshard.core.store;

import static io.foreshard.core.store.StoreFixture.accepted;
import static io.foreshard.core.store.StoreFixture.answered;
import static io.foreshard.core.store.StoreFixture.put;
import static io.foreshard.core.store.StoreFixture.refusal;
import static io.foreshard.core.store.StoreFixture.snapshot;
import static io.foreshard.core.store.StoreFixture.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.ChangeLogPage.Entry;
import io.foreshard.core.store.Mutation.Add;
import io.foreshard.core.store.Mutation.Append;
import io.foreshard.core.store.Mutation.Delete;
import io.foreshard.core.store.Mutation.Expire;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.Mutation.Failure;
import io.foreshard.core.store.Mutation.HashAdd;
import io.foreshard.core.store.Mutation.Reply;
import io.foreshard.core.store.PartitionStore.Write;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Several writes in one call. */
interface WriteBatchContract extends StoreFixture {

    private static Write write(ItemId item, Mutation mutation) {
        return new Write(item, 1, mutation);
    }

    private static List<Reply> replies(List<WriteOutcome> outcomes) {
        return outcomes.stream().map(outcome -> accepted(outcome).reply()).toList();
    }

    private static Append append(String text) {
        return new Append(Bytes.utf8(text));
    }

    @Test
    default void writesOfABatchAreDoneAndAnsweredInTheirOrder() {
        ItemId text = itemAt(HERE);
        ItemId hash = itemAt(HERE);
        Bytes one = Bytes.utf8("one");
        Bytes two = Bytes.utf8("two");
        List<WriteOutcome> outcomes = here().apply(List.of(
                write(text, append("a")),
                write(hash, Mutation.Patch.setFields(Map.of(one, Bytes.utf8("1"), two, Bytes.utf8("2")), false)),
                write(text, append("bc")),
                write(hash, new HashAdd(one, 4)),
                write(text, new Add(1)),
                write(hash, Mutation.Patch.remove(ItemValue.Type.HASH, Set.of(two, Bytes.utf8("three")))),
                write(text, append("d"))));
        assertEquals(
                List.of(
                        new Reply.Amount(1),
                        new Reply.Amount(2),
                        new Reply.Amount(3),
                        new Reply.Amount(5),
                        new Reply.Failed(Failure.NOT_AN_INTEGER),
                        new Reply.Amount(1),
                        new Reply.Amount(4)),
                replies(outcomes));
        assertEquals(
                List.of(1L, 1L, 2L, 2L, 2L, 3L, 3L),
                outcomes.stream().map(outcome -> accepted(outcome).version()).toList());
        assertEquals(Optional.of(text("abcd")), answered(here().read(text, 1)).value());
        assertEquals(
                Optional.of(ItemValue.CollectionValue.hash(Map.of(one, Bytes.utf8("5")))),
                answered(here().read(hash, 1)).value());
        assertEquals(List.of(), here().apply(List.of()));
    }

    @Test
    default void aFieldMayHaveAnEmptyName() {
        ItemId item = itemAt(HERE);
        List<WriteOutcome> outcomes = here().apply(List.of(
                write(
                        item,
                        Mutation.Patch.setFields(
                                Map.of(Bytes.EMPTY, Bytes.utf8("1"), Bytes.utf8("other"), Bytes.EMPTY), false)),
                write(item, Mutation.Patch.remove(ItemValue.Type.HASH, Set.of(Bytes.EMPTY)))));
        assertEquals(List.of(new Reply.Amount(2), new Reply.Amount(1)), replies(outcomes));
        assertEquals(
                Optional.of(ItemValue.CollectionValue.hash(Map.of(Bytes.utf8("other"), Bytes.EMPTY))),
                answered(here().read(item, 1)).value());
    }

    @Test
    default void aTimeToLiveOfABatchBeginsWhenTheStoreReceivesIt() {
        List<ItemId> items = List.of(itemAt(HERE), itemAt(HERE));
        long before = StoreFixture.clockOf(here());
        List<WriteOutcome> outcomes = here().apply(List.of(
                write(items.get(0), put("v", new Expiry.After(60_000))),
                write(items.get(1), put("v", new Expiry.At(1))),
                write(
                        itemAt(HERE),
                        new Mutation.Put(text("v"), new Expiry.After(60_000), Mutation.Condition.IF_ABSENT, false))));

        long begin = accepted(outcomes.get(0)).expiresAtMillis().orElseThrow() - 60_000;
        assertTrue(
                before - 1_000 <= begin && begin <= StoreFixture.clockOf(here()) + 1_000, begin + " after " + before);
        assertEquals(begin + 60_000, accepted(outcomes.get(2)).expiresAtMillis().orElseThrow());
        assertEquals(Optional.empty(), answered(here().read(items.get(1), 1)).value());
    }

    /** The second command of a counter with an expiry; each is judged by what those before it left. */
    @Test
    default void anExpiryOfABatchIsSetOnlyIfTheOneHeldAllowsIt() {
        ItemId item = itemAt(HERE);
        Mutation first = new Expire(new Expiry.At(4_000_000_000_000L), false, Mutation.ExpiryCondition.IF_NONE);
        Mutation later = new Expire(new Expiry.At(5_000_000_000_000L), false, Mutation.ExpiryCondition.IF_LATER);
        assertEquals(
                List.of(
                        new Reply.Amount(1),
                        new Reply.Done(),
                        new Reply.Amount(2),
                        new Reply.NotPerformed(),
                        new Reply.Done(),
                        new Reply.NotPerformed()),
                replies(here().apply(Stream.of(new Add(1), first, new Add(1), first, later, later)
                        .map(mutation -> write(item, mutation))
                        .toList())));
        assertEquals(
                5_000_000_000_000L,
                answered(here().read(item, 1)).expiresAtMillis().orElseThrow());
    }

    @Test
    default void oneThatIsRefusedLeavesTheOthersAlone() {
        ItemId mine = itemAt(HERE);
        ItemId foreign = itemAt(THERE);
        List<WriteOutcome> outcomes =
                here().apply(List.of(write(mine, new Add(1)), write(foreign, new Add(1)), write(mine, new Add(1))));
        assertEquals(new Reply.Amount(1), accepted(outcomes.get(0)).reply());
        assertEquals(new Refusal.Stale(new Home(THERE, 1)), refusal(outcomes.get(1)));
        assertEquals(new Reply.Amount(2), accepted(outcomes.get(2)).reply());
    }

    /** The later one carries an epoch that the home would accept. */
    @Test
    default void noWriteOvertakesOneOfTheSameItemThatIsRefused() {
        ItemId item = itemAt(HERE);
        List<WriteOutcome> outcomes = here().apply(List.of(
                new Write(item, 0, append("a")), write(item, append("b")), write(itemAt(HERE), append("c"))));
        assertEquals(new Refusal.Stale(new Home(HERE, 1)), refusal(outcomes.get(0)));
        assertEquals(new Refusal.Stale(new Home(HERE, 1)), refusal(outcomes.get(1)));
        assertEquals(new Reply.Amount(1), accepted(outcomes.get(2)).reply());
        assertTrue(here().inspect(item).snapshot().isEmpty());
    }

    /** A store may write in any order, and may have a shortcut for plain writes, so there are many items and two kinds of writes. */
    @Test
    default void noWriteIsDoneWithoutTheOneThatItFollows() {
        for (Mutation mutation : List.of(put("v"), append("v"))) {
            String customer = itemAt(HERE).customerId();
            List<ItemId> items = IntStream.range(0, 60)
                    .mapToObj(i -> new ItemId(customer, "item" + i))
                    .toList();
            assertTrue(here().execute(items.get(10), new StoreCommand.Freeze(new Fence(2, 1)))
                    .done());
            List<Write> batch = IntStream.range(0, 60)
                    .mapToObj(i -> new Write(items.get(i), i == 55 ? 7 : 1, mutation, false, i != 0 && i != 50, false))
                    .toList();

            List<WriteOutcome> outcomes = here().apply(batch);

            assertEquals(new Refusal.Frozen(), refusal(outcomes.get(10)));
            assertEquals(new Refusal.NotReady(), refusal(outcomes.get(55)));
            for (int i = 11; i < 55; i++) {
                assertEquals(
                        i < 50,
                        outcomes.get(i) instanceof WriteOutcome.Failed failed
                                && !failed.failure().code().mayHaveHappened());
            }
            List<Integer> written = IntStream.range(0, 60)
                    .filter(i -> i != 10
                            && answered(here().read(items.get(i), 1)).value().isPresent())
                    .boxed()
                    .toList();
            assertEquals(List.of(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 50, 51, 52, 53, 54), written);
        }
    }

    @Test
    default void eachChangeOfABatchIsInTheLogOnceInTheOrderOfVersions() {
        List<ItemId> items = List.of(trackedItem(), trackedItem(), trackedItem());
        long start = here().endOfChangeLog();
        List<Write> batch = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            batch.add(write(items.get(i % 3), i % 5 == 4 ? new Delete(false) : put("v")));
        }
        var _ = here().apply(batch);
        List<Entry> seen = new ArrayList<>();
        long next = start;
        ChangeLogPage page;
        do {
            page = here().changesSince(next, 7);
            seen.addAll(page.entries());
            next = page.nextSequence();
        } while (page.full());
        for (ItemId item : items) {
            List<Long> versions = seen.stream()
                    .filter(entry -> entry.item().equals(item))
                    .map(Entry::version)
                    .toList();
            assertEquals(IntStream.rangeClosed(2, 11).mapToObj(Long::valueOf).toList(), versions);
        }
    }

    @Test
    default void aBatchOfWritesHasALimit() {
        List<Write> tooMany = Collections.nCopies(PartitionStore.MAX_WRITES + 1, write(itemAt(HERE), new Add(1)));
        assertThrows(IllegalArgumentException.class, () -> here().apply(tooMany));
    }

    /** Batches over the same items in any order: none waits for another for ever, and nothing is lost. */
    @Test
    default void batchesOfManyThreadsOverTheSameItemsAllCount() throws Exception {
        List<ItemId> items = IntStream.range(0, 12).mapToObj(i -> itemAt(HERE)).toList();
        List<Callable<Void>> writers = new ArrayList<>();
        for (int writer = 0; writer < 6; writer++) {
            Random random = new Random(writer);
            writers.add(() -> {
                for (int round = 0; round < 15; round++) {
                    List<ItemId> order = new ArrayList<>(items);
                    Collections.shuffle(order, random);
                    List<WriteOutcome> outcomes = here().apply(order.stream()
                            .map(item -> write(item, new Add(1)))
                            .toList());
                    assertEquals(items.size(), replies(outcomes).size());
                }
                return null;
            });
        }
        ConcurrencyContract.together(writers);
        Long[] expected = new Long[items.size()];
        Arrays.fill(expected, 90L);
        assertEquals(
                List.of(expected),
                items.stream().map(item -> snapshot(here(), item).version()).toList());
    }
}
