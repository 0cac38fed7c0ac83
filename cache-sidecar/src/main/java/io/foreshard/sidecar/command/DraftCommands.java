package io.foreshard.sidecar.command;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ElementDraft;
import io.foreshard.core.store.Elements;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.JointWrites;
import io.foreshard.core.store.Mutation;
import io.foreshard.sidecar.access.Draft;
import io.foreshard.sidecar.access.Drafts;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Makes the plans of commands whose meaning is a function on {@link Drafts}. Stateless. */
final class DraftCommands {

    static final String ONE_CUSTOMER = "must belong to one customer, and be at most " + JointWrites.MAX_WRITES
            + "; FORESHARD.KEY shows the customer of a key, and sidecar.keyRules chooses it";

    private DraftCommands() {}

    /** The meaning of a command. It may run several times and on any thread, and checks all that can fail before it changes anything. */
    @FunctionalInterface
    interface OnKeys {
        Reply on(Drafts drafts) throws CommandException;
    }

    /** The meaning of a command on the collection at its first key, which is empty if the key does not exist. */
    @FunctionalInterface
    interface OnElements {
        Reply on(ElementDraft elements) throws CommandException;
    }

    static Plan read(Arguments arguments, ItemValue.Type type, OnElements meaning) throws CommandException {
        Key key = arguments.key(1);
        return read(List.of(key), drafts -> meaning.on(drafts.of(key).elements(type)));
    }

    static Plan write(Arguments arguments, ItemValue.Type type, OnElements meaning) throws CommandException {
        Key key = arguments.key(1);
        return write(List.of(key), drafts -> meaning.on(drafts.of(key).elements(type)));
    }

    static Plan read(List<Key> keys, OnKeys meaning) throws CommandException {
        requireOneCustomer(keys);
        return new Plan.Read(keys, new Query(keys, meaning));
    }

    static Plan write(List<Key> keys, OnKeys meaning) throws CommandException {
        requireOneCustomer(keys);
        return new Plan.Update(keys, drafts -> run(keys, meaning, drafts), 0);
    }

    /** Returns a command that writes the result of reading some keys to another one, which it replaces. It replies the number of elements. */
    static Plan store(Key target, List<Key> sources, ItemValue.Type type, Result result) throws CommandException {
        return write(Stream.concat(Stream.of(target), sources.stream()).toList(), drafts -> {
            Elements elements = result.of(drafts);
            Mutation.Reply stored = drafts.of(target)
                    .apply(
                            elements.isEmpty()
                                    ? new Mutation.Delete(false)
                                    : new Mutation.Put(
                                            new ItemValue.CollectionValue(type, elements),
                                            new Mutation.Expiry.Never(),
                                            Mutation.Condition.ALWAYS,
                                            false));
            return Replies.unlessFailed(stored, new Reply.Amount(elements.size()));
        });
    }

    /** Computes the elements to store. */
    @FunctionalInterface
    interface Result {
        Elements of(Drafts drafts) throws CommandException;
    }

    /** Gives a key another string and keeps its expiry. Returns the reply unless that fails. */
    static Reply replaceString(Draft draft, Bytes value, Reply reply) {
        Mutation put = new Mutation.Put(
                new ItemValue.StringValue(value), new Mutation.Expiry.Keep(), Mutation.Condition.ALWAYS, false);
        return Replies.unlessFailed(draft.apply(put), reply);
    }

    static void requireOneCustomer(Collection<Key> keys) throws CommandException {
        if (!Plan.canBeAtomic(keys)) {
            throw CommandException.unsupported("the keys of this command " + ONE_CUSTOMER);
        }
    }

    private static Reply run(List<Key> keys, OnKeys meaning, Drafts drafts) {
        return drafts.step(keys, () -> {
            try {
                return meaning.on(drafts);
            } catch (CommandException e) {
                return e.reply();
            } catch (Draft.WrongTypeException e) {
                return Replies.WRONG_TYPE;
            }
        });
    }

    private record Query(List<Key> keys, OnKeys meaning) implements Plan.ReadAnswer {

        @Override
        public Reply of(List<ItemCopy> copies, long nowMillis) {
            return on(keys, Drafts.of(copies, nowMillis));
        }

        @Override
        public Reply on(List<Key> same, Drafts drafts) {
            return run(keys, meaning, drafts);
        }

        @Override
        public boolean readsElements() {
            return true;
        }
    }
}
