package io.foreshard.core.store;

import static io.foreshard.core.store.StoreFixture.accepted;
import static io.foreshard.core.store.StoreFixture.answer;
import static io.foreshard.core.store.StoreFixture.done;
import static io.foreshard.core.store.StoreFixture.move;
import static io.foreshard.core.store.StoreFixture.operation;
import static io.foreshard.core.store.StoreFixture.put;
import static io.foreshard.core.store.StoreFixture.refusal;
import static io.foreshard.core.store.StoreFixture.snapshot;
import static io.foreshard.core.store.StoreFixture.text;
import static io.foreshard.core.store.StoreFixture.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.store.Mutation.Add;
import io.foreshard.core.store.Mutation.Append;
import io.foreshard.core.store.Mutation.Condition;
import io.foreshard.core.store.Mutation.Delete;
import io.foreshard.core.store.Mutation.Expire;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.Mutation.ExpiryCondition;
import io.foreshard.core.store.Mutation.HashAdd;
import io.foreshard.core.store.Mutation.HashPut;
import io.foreshard.core.store.Mutation.HashRemove;
import io.foreshard.core.store.Mutation.IfVersion;
import io.foreshard.core.store.Mutation.Put;
import io.foreshard.core.store.Mutation.Reply;
import io.foreshard.core.store.PartitionStore.Write;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a store remembers of a write whose attempts overlap, and how much of its reply. */
interface RepetitionContract extends StoreFixture {

    Expiry IN_AN_HOUR = new Expiry.After(3_600_000);

    /** A write that has no effect after {@code before}, and would have one after {@code later}. */
    record Idle(List<Mutation> before, Mutation write, Mutation later) {}

    private static List<Idle> idleWrites() {
        Bytes field = Bytes.utf8("f");
        Mutation hash = new HashPut(Map.of(field, Bytes.utf8("word")), false);
        Mutation delete = new Delete(false);
        return List.of(
                new Idle(List.of(), delete, put("book")),
                new Idle(List.of(put("a"), delete), new Delete(true), put("book")),
                new Idle(List.of(put("a")), new Put(text("b"), IN_AN_HOUR, Condition.IF_ABSENT, false), delete),
                new Idle(List.of(put("a")), new Put(text("b"), IN_AN_HOUR, Condition.IF_ABSENT, true), delete),
                new Idle(List.of(), new Put(text("b"), IN_AN_HOUR, Condition.IF_PRESENT, false), put("a")),
                new Idle(List.of(), put("b", new Expiry.At(1)), put("a")),
                new Idle(List.of(), new Expire(IN_AN_HOUR, false), put("a")),
                new Idle(List.of(), new Expire(IN_AN_HOUR, true), put("a")),
                new Idle(
                        List.of(put("a", IN_AN_HOUR)),
                        new Expire(IN_AN_HOUR, false, ExpiryCondition.IF_NONE),
                        put("b")),
                new Idle(List.of(put("a")), new Expire(new Expiry.Never(), false), put("b", IN_AN_HOUR)),
                new Idle(List.of(put("word")), new Add(1), put("5")),
                new Idle(List.of(hash), new Append(field), delete),
                new Idle(List.of(hash), new HashPut(Map.of(field, field), true), delete),
                new Idle(List.of(), new HashRemove(Set.of(field)), hash),
                new Idle(List.of(hash), new HashAdd(field, 1), delete),
                new Idle(List.of(), new IfVersion(new ItemVersion(1, 1), delete), put("a")));
    }

    private static Write repetition(ItemId item, long epoch, OperationId operation, Mutation mutation) {
        return new Write(item, epoch, operation, mutation, /* onlyIfKnown= */ false, /* mustBeRemembered= */ true);
    }

    @Test
    default void aLateFirstAttemptChangesNothingAfterItsRepetitionHadNoEffect() {
        for (boolean inBatch : List.of(false, true)) {
            for (Idle idle : idleWrites()) {
                ItemId item = itemAt(HERE);
                idle.before().forEach(mutation -> write(here(), item, 1, mutation));
                Write second = repetition(item, 1, operation(), idle.write());
                Write other = new Write(itemAt(HERE), 1, operation(), new Add(1));
                WriteOutcome.Accepted answered =
                        accepted(here().apply(inBatch ? List.of(second, other) : List.of(second))
                                .get(0));
                assertEquals(idle.before().size(), answered.version(), idle::toString);
                long version = write(here(), item, 1, idle.later()).version();

                WriteOutcome.Accepted late = accepted(here().apply(item, 1, second.operation(), idle.write()));

                assertEquals(version, snapshot(here(), item).version(), idle::toString);
                assertEquals(answered.reply(), late.reply(), idle::toString);
            }
        }
    }

    @Test
    default void aRepetitionWithAnEffectIsAppliedOnce() {
        ItemId item = itemAt(HERE);
        Write second = repetition(item, 1, operation(), new Add(2));
        assertFalse(accepted(here().applyOne(second)).repeated());
        assertTrue(accepted(here().applyOne(second)).repeated());
        assertEquals(
                new Reply.Amount(2),
                accepted(here().apply(item, 1, second.operation(), new Add(2))).reply());
        assertEquals(answer(text("2"), 1), here().read(item, 1));
    }

    @Test
    default void aFirstAttemptWithoutAnEffectLeavesNoRecordEvenBesideARepetition() {
        ItemId item = itemAt(HERE);
        Write first = new Write(item, 1, operation(), new Delete(false));
        here().apply(List.of(first, repetition(itemAt(HERE), 1, operation(), new Delete(false))));
        assertFalse(accepted(here().applyOne(first)).repeated());
    }

    @Test
    default void aRememberedWriteWithoutAnEffectCreatesNeitherItsItemNorItsCustomer() {
        ItemId item = itemAt(HERE);
        accepted(here().applyOne(repetition(item, 1, operation(), new Delete(false))));
        assertEquals(Optional.empty(), here().inspect(item).snapshot());
        assertTrue(here().assignCustomer(item.customerId(), new Home(THERE, attempt())));
    }

    @Test
    default void aWriteWithoutAnEffectStaysRememberedAfterAnAbortedMove() {
        ItemId item = itemAt(HERE);
        write(here(), item, 1, put("first"));
        Write second =
                repetition(item, 1, operation(), new Put(text("second"), IN_AN_HOUR, Condition.IF_ABSENT, false));
        accepted(here().applyOne(second));
        Fence fence = new Fence(attempt(), 1);
        done(here(), item, new StoreCommand.Freeze(fence));
        done(here(), item, new StoreCommand.Thaw(fence));
        write(here(), item, 1, new Delete(false));

        accepted(here().apply(item, 1, second.operation(), second.mutation()));

        assertEquals(Optional.empty(), snapshot(here(), item).value());
    }

    @Test
    default void aCopyReplacesTheRecordOfAnAttemptThatHadNoEffectThere() {
        ItemId item = itemAt(HERE);
        OperationId id = operation();
        Mutation claim = new Put(text("mine"), new Expiry.Never(), Condition.IF_PRESENT, false);
        accepted(here().applyOne(repetition(item, 1, id, claim)));
        Home abroad = new Home(THERE, attempt());
        assertTrue(
                here().assignCustomer(item.customerId(), abroad) && there().assignCustomer(item.customerId(), abroad));
        write(there(), item, abroad.epoch(), put("free"));
        assertEquals(
                new Reply.Done(),
                accepted(there().applyOne(repetition(item, abroad.epoch(), id, claim)))
                        .reply());
        Fence back = new Fence(attempt(), 1);

        move(there(), here(), item, back);

        refusal(here().apply(item, 1, id, claim));
        assertEquals(
                new Reply.Done(),
                accepted(here().applyOne(repetition(item, back.epoch(), id, claim)))
                        .reply());
    }

    @Test
    default void getexDoesNotStoreItsValueAgainAndItsRepetitionReadsIt() {
        ItemId item = itemAt(HERE);
        String page = "p".repeat(1_000);
        write(here(), item, 1, put(page));
        Mutation getex = new Expire(IN_AN_HOUR, true);
        OperationId id = operation();
        Reply whole = new Reply.Text(Optional.of(Bytes.utf8(page)));
        assertEquals(whole, accepted(here().apply(item, 1, id, getex)).reply());
        assertEquals(whole, write(here(), item, 1, getex).reply());

        assertTrue(snapshot(here(), item).bytes() < 2L * page.length());
        assertEquals(
                whole, accepted(here().applyOne(repetition(item, 1, id, getex))).reply());
        Fence fence = new Fence(attempt(), 1);
        move(here(), there(), item, fence);
        Reply afterMove = accepted(there().applyOne(repetition(item, fence.epoch(), id, getex)))
                .reply();
        assertEquals(here().getClass() == there().getClass(), afterMove.equals(whole));
        assertEquals(3, snapshot(there(), item).version());
    }

    @Test
    default void aRepetitionNeverGetsAnotherValueInPlaceOfOneThatWasTooLongToKeep() {
        String longValue = "v".repeat((int) RememberedReplies.MAX_TEXT_BYTES + 1);
        List<Mutation> returning = List.of(
                new Expire(IN_AN_HOUR, true),
                new Delete(true),
                new Put(text("short"), new Expiry.Never(), Condition.ALWAYS, true),
                new Put(text("short"), new Expiry.Never(), Condition.IF_ABSENT, true));
        for (Mutation mutation : returning) {
            ItemId item = itemAt(HERE);
            write(here(), item, 1, put(longValue));
            Write write = repetition(item, 1, operation(), mutation);
            assertEquals(
                    new Reply.Text(Optional.of(Bytes.utf8(longValue))),
                    accepted(here().applyOne(write)).reply());
            long version = write(here(), item, 1, put("other")).version();

            WriteOutcome.Accepted again = accepted(here().applyOne(write));

            assertTrue(RememberedReplies.isLost(mutation, again.reply()), mutation::toString);
            assertEquals(answer(text("other"), version), here().read(item, 1));
            assertTrue(snapshot(here(), item).bytes() < 1_000, mutation::toString);
        }
    }

    @Test
    default void aReplacedValueUpToTheBoundIsKeptWhole() {
        ItemId item = itemAt(HERE);
        String value = "v".repeat((int) RememberedReplies.MAX_TEXT_BYTES);
        write(here(), item, 1, put(value));
        OperationId id = operation();
        accepted(here().apply(item, 1, id, new Delete(true)));
        assertEquals(
                new Reply.Text(Optional.of(Bytes.utf8(value))),
                accepted(here().apply(item, 1, id, new Delete(true))).reply());
    }
}
