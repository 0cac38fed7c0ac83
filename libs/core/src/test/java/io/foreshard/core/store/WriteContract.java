package io.foreshard.core.store;

import static io.foreshard.core.store.StoreFixture.answer;
import static io.foreshard.core.store.StoreFixture.answered;
import static io.foreshard.core.store.StoreFixture.move;
import static io.foreshard.core.store.StoreFixture.put;
import static io.foreshard.core.store.StoreFixture.refusal;
import static io.foreshard.core.store.StoreFixture.snapshot;
import static io.foreshard.core.store.StoreFixture.text;
import static io.foreshard.core.store.StoreFixture.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.ItemValue.StringValue;
import io.foreshard.core.store.Mutation.Add;
import io.foreshard.core.store.Mutation.Condition;
import io.foreshard.core.store.Mutation.Delete;
import io.foreshard.core.store.Mutation.Expire;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.Mutation.Put;
import io.foreshard.core.store.Mutation.Reply;
import io.foreshard.core.store.PartitionStore.Located;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Writes, reads, expiry, values. */
interface WriteContract extends StoreFixture {

    @Test
    default void aFirstWriteIsAcceptedAtTheInheritedEpochAndMakesNoRoleOfItsOwn() {
        ItemId item = itemAt(HERE);
        assertEquals(
                new WriteOutcome.Accepted(new Reply.Done(), 1, OptionalLong.empty(), false),
                here().apply(item, 1, put("one")));
        assertEquals(answer(text("one"), 1), here().read(item, 1));
        assertEquals(OwnerRecord.NONE, here().inspect(item).own());
        assertEquals(Role.OWNER, here().inspect(item).effective().role());
        assertEquals(1, here().inspect(item).effective().epoch());
    }

    @Test
    default void anotherEpochIsRefusedByTheHome() {
        ItemId item = itemAt(HERE);
        assertEquals(new Refusal.Stale(new Home(HERE, 1)), refusal(here().apply(item, 0, put("one"))));
        assertEquals(new Refusal.NotReady(), refusal(here().apply(item, 2, put("one"))));
        assertEquals(new Refusal.Stale(new Home(HERE, 1)), refusal(here().read(item, 0)));
        assertEquals(new Refusal.NotReady(), refusal(here().read(item, 2)));
        assertTrue(here().inspect(item).snapshot().isEmpty());
    }

    @Test
    default void whoIsNotTheHomeByTheRuleNamesTheHome() {
        ItemId item = itemAt(THERE);
        assertEquals(new Refusal.Stale(new Home(THERE, 1)), refusal(here().apply(item, 1, put("one"))));
        assertEquals(new Refusal.Stale(new Home(THERE, 1)), refusal(here().read(item, 1)));
    }

    @Test
    default void aTombstoneKeepsTheVersion() {
        ItemId item = itemAt(HERE);
        write(here(), item, 1, put("one"));
        assertEquals(2, write(here(), item, 1, new Delete(false)).version());
        assertEquals(
                new ReadOutcome.Answered(Optional.empty(), 2, OptionalLong.empty(), OptionalLong.empty()),
                here().read(item, 1));
        assertEquals(2, snapshot(here(), item).version());
        assertEquals(3, write(here(), item, 1, put("again")).version());
    }

    @Test
    default void anItemIsAbsentOnceItsExpiryIsReached() throws InterruptedException {
        ItemId item = itemAt(HERE);
        long expiry = System.currentTimeMillis() + 3_600_000;
        write(here(), item, 1, new Add(41));
        assertEquals(
                OptionalLong.of(expiry),
                write(here(), item, 1, new Expire(new Expiry.At(expiry), false)).expiresAtMillis());
        assertEquals(OptionalLong.of(expiry), answered(here().read(item, 1)).expiresAtMillis());
        assertEquals(1, here().list(item.customerId(), Optional.empty(), 10).size());
        write(here(), item, 1, new Expire(new Expiry.At(System.currentTimeMillis() + 400), false));
        Thread.sleep(500);
        assertEquals(
                new ReadOutcome.Answered(Optional.empty(), 3, OptionalLong.empty(), OptionalLong.empty()),
                here().read(item, 1));
        assertEquals(List.of(), here().list(item.customerId(), Optional.empty(), 10));
        assertEquals(
                new WriteOutcome.Accepted(new Reply.NotPerformed(), 3, OptionalLong.empty(), false),
                here().apply(item, 1, new Delete(false)));
        assertEquals(
                new WriteOutcome.Accepted(new Reply.Amount(1), 4, OptionalLong.empty(), false),
                here().apply(item, 1, new Add(1)));
    }

    @Test
    default void theLongestTimeToLiveIsTaken() {
        ItemId item = itemAt(HERE);
        write(here(), item, 1, put("v"));
        Expire longest = new Expire(new Expiry.After(Expiry.After.MAX_MILLIS), false);
        WriteOutcome.Accepted outcome = write(here(), item, 1, longest);
        assertEquals(new Reply.Done(), outcome.reply());
        assertTrue(outcome.expiresAtMillis().orElseThrow() > Expiry.After.MAX_MILLIS);
        assertEquals(outcome.expiresAtMillis(), answered(here().read(item, 1)).expiresAtMillis());
    }

    @Test
    default void anItemIsAbsentOnceItsTimeToLiveIsOver() throws InterruptedException {
        ItemId item = itemAt(HERE);
        ItemId lasting = itemAt(HERE);
        write(here(), item, 1, put("v", new Expiry.After(200)));
        write(here(), lasting, 1, put("v", new Expiry.After(200_000)));
        Thread.sleep(300);
        assertEquals(Optional.of(text("v")), answered(here().read(lasting, 1)).value());
        assertEquals(Optional.empty(), answered(here().read(item, 1)).value());
    }

    @Test
    default void anOutlineHasTheTypeAndSizeOfAValueThatWasMovedAndGivenAnExpiry() {
        ItemId string = itemAt(HERE);
        ItemId hash = itemAt(HERE);
        write(here(), string, 1, put("seven b"));
        write(here(), hash, 1, Mutation.Patch.setFields(Map.of(Bytes.utf8("name"), Bytes.utf8("ada")), false));
        long epoch = attempt();
        move(here(), there(), string, new Fence(epoch, 1));
        move(here(), there(), hash, new Fence(epoch, 1));
        var expire = new Mutation.Expire(new Expiry.After(200_000), false);
        write(there(), string, epoch, expire);
        write(there(), hash, epoch, expire);
        Located ofString = new Located(string, epoch, ReadPurpose.OUTLINE);

        List<ReadOutcome> outcomes = there().read(List.of(
                ofString,
                new Located(hash, epoch, ReadPurpose.OUTLINE),
                new Located(itemAt(THERE), 1, ReadPurpose.OUTLINE),
                new Located(string, epoch)));

        assertEquals(
                List.of(
                        Optional.of(new ItemValue.Outline(ItemValue.Type.STRING, 7)),
                        Optional.of(new ItemValue.Outline(ItemValue.Type.HASH, 7)),
                        Optional.empty(),
                        Optional.of(text("seven b"))),
                outcomes.stream().map(outcome -> answered(outcome).value()).toList());
        assertEquals(
                answered(outcomes.get(3)).expiresAtMillis(),
                answered(outcomes.get(0)).expiresAtMillis());
        assertEquals(outcomes.subList(0, 1), there().read(List.of(ofString)));
    }

    @Test
    default void readsOfABatchAreJudgedOneByOneInTheOrderAsked() {
        ItemId mine = itemAt(HERE);
        ItemId theirs = itemAt(THERE);
        ItemId never = itemAt(HERE);
        ItemId moved = itemAt(HERE);
        write(here(), mine, 1, put("mine"));
        write(here(), moved, 1, put("moved"));
        long epoch = attempt();
        move(here(), there(), moved, new Fence(epoch, 1));
        assertEquals(
                List.of(
                        new ReadOutcome.Refused(new Refusal.Stale(new Home(THERE, epoch))),
                        answer(text("mine"), 1),
                        new ReadOutcome.Refused(new Refusal.Stale(new Home(THERE, 1))),
                        new ReadOutcome.Answered(Optional.empty(), 0, OptionalLong.empty(), OptionalLong.empty()),
                        answer(text("mine"), 1),
                        new ReadOutcome.Refused(new Refusal.NotReady())),
                here().read(List.of(
                        new Located(moved, 1),
                        new Located(mine, 1),
                        new Located(theirs, 1),
                        new Located(never, 1),
                        new Located(mine, 1),
                        new Located(mine, 7))));
        assertEquals(List.of(), here().read(List.of()));
    }

    @Test
    default void aBatchHasALimit() {
        ItemId item = itemAt(HERE);
        write(here(), item, 1, put("v"));
        List<Located> most = Collections.nCopies(PartitionStore.MAX_READS, new Located(item, 1));
        assertEquals(Collections.nCopies(PartitionStore.MAX_READS, answer(text("v"), 1)), here().read(most));
        List<Located> tooMany = Collections.nCopies(PartitionStore.MAX_READS + 1, new Located(item, 1));
        assertThrows(IllegalArgumentException.class, () -> here().read(tooMany));
    }

    @Test
    default void anyBytesAreAValue() {
        byte[] mebibyte = new byte[1 << 20];
        new Random(7).nextBytes(mebibyte);
        byte[] all = new byte[256];
        for (int i = 0; i < all.length; i++) {
            all[i] = (byte) i;
        }
        for (byte[] content : List.of(new byte[0], all, mebibyte)) {
            ItemId item = itemAt(HERE);
            StringValue value = new StringValue(Bytes.wrap(content));
            write(here(), item, 1, new Put(value, new Expiry.Never(), Condition.ALWAYS, false));
            assertEquals(answer(value, 1), here().read(item, 1));
            move(here(), there(), item, new Fence(attempt(), 1));
            assertEquals(Optional.of(value), snapshot(there(), item).value());
        }
    }

    @Test
    default void theLargestValueIsTakenAndOneByteMoreIsNot() {
        ItemId item = itemAt(HERE);
        StringValue largest = new StringValue(Bytes.wrap(new byte[(int) MutationRules.MAX_VALUE_BYTES]));
        write(here(), item, 1, new Put(largest, new Expiry.Never(), Condition.ALWAYS, false));
        assertEquals(
                new Reply.Failed(Mutation.Failure.TOO_LARGE),
                write(here(), item, 1, new Mutation.Append(Bytes.utf8("x"))).reply());
        StringValue tooLarge = new StringValue(Bytes.wrap(new byte[(int) MutationRules.MAX_VALUE_BYTES + 1]));
        assertEquals(
                new Reply.Failed(Mutation.Failure.TOO_LARGE),
                write(here(), item, 1, new Put(tooLarge, new Expiry.Never(), Condition.ALWAYS, false))
                        .reply());
        assertEquals(answer(largest, 1), here().read(item, 1));
    }

    @Test
    default void theLargestNameAndTheLargestValueOfAFieldAreReadAndMoved() {
        Bytes largest = Bytes.wrap(new byte[(int) MutationRules.MAX_VALUE_BYTES]);
        for (Map<Bytes, Bytes> fields : List.of(Map.of(largest, Bytes.EMPTY), Map.of(Bytes.EMPTY, largest))) {
            ItemId item = itemAt(HERE);
            write(here(), item, 1, Mutation.Patch.setFields(fields, false));

            assertIsMovedAndRead(item, ItemValue.CollectionValue.hash(fields));
        }
    }

    @Test
    default void aHashWithTheMostFieldsIsReadAndMovedAndGetsNoFurtherOne() {
        ItemId item = itemAt(HERE);
        Bytes one = Bytes.utf8("1");
        Map<Bytes, Bytes> fields = new HashMap<>();
        for (int i = 0; i < 250_000; i++) {
            fields.put(Bytes.utf8(Integer.toString(i, Character.MAX_RADIX)), one);
        }
        ItemValue.CollectionValue full = ItemValue.CollectionValue.hash(fields);
        write(here(), item, 1, new Put(full, new Expiry.Never(), Condition.ALWAYS, false));

        assertEquals(
                new Reply.Failed(Mutation.Failure.TOO_LARGE),
                write(here(), item, 1, new Mutation.HashAdd(Bytes.utf8("one more"), 1))
                        .reply());
        assertEquals(
                new Reply.Amount(0),
                write(here(), item, 1, Mutation.Patch.setFields(Map.of(one, one), false))
                        .reply());
        assertIsMovedAndRead(item, full);
    }

    /** A failure must not print the value. */
    private void assertIsMovedAndRead(ItemId item, ItemValue.CollectionValue hash) {
        Fence fence = new Fence(attempt(), 1);
        move(here(), there(), item, fence);
        assertTrue(Optional.of(hash)
                .equals(StoreFixture.answered(there().read(item, fence.epoch())).value()));
    }

    @Test
    default void hashesAreValuesToo() {
        ItemId item = itemAt(HERE);
        ItemValue.CollectionValue hash = ItemValue.CollectionValue.hash(Map.of(
                Bytes.EMPTY,
                Bytes.EMPTY,
                Bytes.utf8("näme \"x\"\\"),
                Bytes.wrap(new byte[] {0, -1, 13, 10}),
                Bytes.wrap(new byte[] {(byte) 0xac, (byte) 0xed, 0, 5}),
                Bytes.utf8("\ud83d\ude80")));
        write(here(), item, 1, new Put(hash, new Expiry.Never(), Condition.ALWAYS, false));
        assertEquals(answer(hash, 1), here().read(item, 1));
        move(here(), there(), item, new Fence(attempt(), 1));
        assertEquals(Optional.of(hash), snapshot(there(), item).value());
    }

    @Test
    default void anyTextIsAnIdentity() {
        String customer = customerAt(HERE);
        for (String key : List.of(
                "a:b", "with space", "quote'\"\\", "\u0000", "\n\r", "*?[]{}", "日本\ud83d\ude80", "x".repeat(400))) {
            ItemId item = new ItemId(customer, key);
            write(here(), item, 1, put(key));
            assertEquals(answer(text(key), 1), here().read(item, 1));
        }
        assertFalse(here().list(customer, Optional.empty(), 100).isEmpty());
    }
}
