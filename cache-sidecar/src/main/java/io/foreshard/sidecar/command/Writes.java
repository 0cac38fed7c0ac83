package io.foreshard.sidecar.command;

import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.Mutation.Condition;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.MutationRules;
import io.foreshard.sidecar.access.Drafts;
import io.foreshard.sidecar.access.WritePath;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Commands that change items. Those with several keys change the keys of each customer atomically, not all of them together. */
final class Writes {

    private Writes() {}

    /** A change of the first key, and the reply to what its home answers. */
    static Plan one(Arguments arguments, Mutation mutation, Function<Mutation.Reply, Reply> answer)
            throws CommandException {
        return new Plan.Write(
                List.of(new WritePath.Change(arguments.key(1), mutation)), replies -> answer.apply(replies.get(0)));
    }

    static Plan one(Arguments arguments, Mutation mutation, Reply done, Reply notPerformed) throws CommandException {
        return one(arguments, mutation, reply -> Replies.of(reply, done, notPerformed));
    }

    /** A change of some elements of the first key, which replies how many. */
    static Plan patch(Arguments arguments, Mutation.Patch patch) throws CommandException {
        return one(arguments, patch, Reply.OK, Reply.NULL);
    }

    /** Removes the elements that the arguments after the key name. */
    static Plan remove(Arguments arguments, ItemValue.Type type) throws CommandException {
        return patch(arguments, Mutation.Patch.remove(type, Set.copyOf(arguments.allFrom(2))));
    }

    private static Mutation.Put put(Arguments arguments, int value, Expiry expiry, Condition condition) {
        return new Mutation.Put(new ItemValue.StringValue(arguments.bytes(value)), expiry, condition, false);
    }

    static Plan set(Arguments arguments) throws CommandException {
        SetOptions options = new SetOptions(arguments, 3, SetOptions.OF_SET);
        ItemValue value = new ItemValue.StringValue(arguments.bytes(2));
        Mutation put = new Mutation.Put(value, options.expiry(), options.condition(), options.returnsPrevious());
        return one(arguments, put, Reply.OK, Reply.NULL);
    }

    static Plan setex(Arguments arguments, Expiries.Unit unit) throws CommandException {
        Expiry expiry = Expiries.positive(arguments, 2, unit);
        return one(arguments, put(arguments, 3, expiry, Condition.ALWAYS), Reply.OK, Reply.NULL);
    }

    static Plan getset(Arguments arguments) throws CommandException {
        ItemValue value = new ItemValue.StringValue(arguments.bytes(2));
        return one(
                arguments, new Mutation.Put(value, new Expiry.Never(), Condition.ALWAYS, true), Reply.NULL, Reply.NULL);
    }

    static Plan setnx(Arguments arguments) throws CommandException {
        Mutation put = put(arguments, 2, new Expiry.Never(), Condition.IF_ABSENT);
        return one(arguments, put, Reply.ONE, Reply.ZERO);
    }

    static Plan msetnx(Arguments arguments) throws CommandException {
        Plan.Write all = mset(arguments);
        return DraftCommands.write(all.keys(), drafts -> {
            if (all.keys().stream().anyMatch(key -> drafts.of(key).type().isPresent())) {
                return Reply.ZERO;
            }
            all.changes().forEach(change -> drafts.of(change.key()).apply(change.mutation()));
            return Reply.ONE;
        });
    }

    static Plan.Write mset(Arguments arguments) throws CommandException {
        if (arguments.count() % 2 == 0) {
            throw CommandException.wrongArity(arguments.command());
        }
        if (arguments.allFrom(1).stream().anyMatch(value -> value.length() > MutationRules.MAX_VALUE_BYTES)) {
            throw new CommandException(Drafts.TOO_LARGE);
        }
        List<WritePath.Change> changes = new ArrayList<>();
        for (int i = 1; i < arguments.count(); i += 2) {
            Mutation put = put(arguments, i + 1, new Expiry.Never(), Condition.ALWAYS);
            changes.add(new WritePath.Change(arguments.key(i), put));
        }
        return new Plan.Write(changes, replies -> firstFailureOr(replies, Reply.OK));
    }

    static Plan delete(Arguments arguments) throws CommandException {
        List<WritePath.Change> changes = new ArrayList<>();
        for (Key key : arguments.keysFrom(1)) {
            changes.add(new WritePath.Change(key, new Mutation.Delete(false)));
        }
        return new Plan.Write(changes, replies -> {
            long done = replies.stream()
                    .filter(Mutation.Reply.Done.class::isInstance)
                    .count();
            return firstFailureOr(replies, new Reply.Amount(done));
        });
    }

    private static Reply firstFailureOr(List<Mutation.Reply> replies, Reply otherwise) {
        for (Mutation.Reply reply : replies) {
            if (reply instanceof Mutation.Reply.Failed failed) {
                return WriteReply.failed(Replies.failure(failed.failure()), replies);
            }
        }
        return otherwise;
    }

    static Plan getdel(Arguments arguments) throws CommandException {
        return one(arguments, new Mutation.Delete(true), Reply.NULL, Reply.NULL);
    }

    /** Redis looks at the item before it looks at the time given, so a wrong time matters only if there is a string. */
    static Plan getex(Arguments arguments) throws CommandException {
        if (arguments.count() == 2) {
            return Reads.get(arguments);
        }
        SetOptions options = new SetOptions(arguments, 2, SetOptions.OF_GETEX);
        Expiry expiry;
        try {
            expiry = options.expiry();
        } catch (CommandException e) {
            return Reads.one(arguments, (copy, now) -> {
                Reply string = Reads.string(copy, now);
                return string instanceof Reply.Bulk ? e.reply() : string;
            });
        }
        return one(arguments, new Mutation.Expire(expiry, true), Reply.NULL, Reply.NULL);
    }

    static Plan add(Arguments arguments, long delta) throws CommandException {
        return one(arguments, new Mutation.Add(delta), Reply.OK, Reply.NULL);
    }

    static Plan decrby(Arguments arguments) throws CommandException {
        long amount = arguments.integer(2);
        if (amount == Long.MIN_VALUE) {
            throw new CommandException("ERR decrement would overflow");
        }
        return add(arguments, -amount);
    }

    static Plan append(Arguments arguments) throws CommandException {
        return one(arguments, new Mutation.Append(arguments.bytes(2)), Reply.OK, Reply.NULL);
    }

    static Plan expire(Arguments arguments, Expiries.Unit unit) throws CommandException {
        Mutation.ExpiryCondition condition = Expiries.condition(arguments, 3);
        Mutation change = new Mutation.Expire(Expiries.any(arguments, 2, unit), false, condition);
        return one(arguments, change, Reply.ONE, Reply.ZERO);
    }

    static Plan persist(Arguments arguments) throws CommandException {
        return one(arguments, new Mutation.Expire(new Expiry.Never(), false), Reply.ONE, Reply.ZERO);
    }
}
