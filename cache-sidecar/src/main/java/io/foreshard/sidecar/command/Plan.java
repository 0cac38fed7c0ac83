package io.foreshard.sidecar.command;

import io.foreshard.core.store.ElementSelection;
import io.foreshard.core.store.JointWrites;
import io.foreshard.core.store.Mutation;
import io.foreshard.sidecar.access.Drafts;
import io.foreshard.sidecar.access.WritePath;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.WriteResult;
import io.foreshard.sidecar.resp.Reply;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** What a command has to do. Immutable. */
public sealed interface Plan {

    /** The keys that it reads or writes; a key may occur twice. */
    default List<Key> keys() {
        return List.of();
    }

    /** Returns whether these keys belong to one customer, and are few enough for one call of a store. */
    static boolean canBeAtomic(Collection<Key> keys) {
        return keys.size() <= 1
                || (keys.stream().distinct().count() <= JointWrites.MAX_WRITES
                        && keys.stream()
                                        .map(key -> key.item().customerId())
                                        .distinct()
                                        .count()
                                == 1);
    }

    /** Returns the memory that it holds beside its request. */
    default long heldBytes() {
        return 0;
    }

    /**
     * Known without reading any item.
     *
     * @param last whether the connection ends with it
     */
    record Answer(Reply reply, boolean last) implements Plan {
        public Answer(Reply reply) {
            this(reply, /* last= */ false);
        }

        /** Returns an answer after which the connection is closed. */
        public static Answer thenClose(Reply reply) {
            return new Answer(reply, /* last= */ true);
        }
    }

    /** No answer: the connection is closed. */
    record Disconnect() implements Plan {}

    /**
     * Reads each key; a key may occur twice.
     *
     * @param needsValues false if the answer can do with their types and sizes
     */
    record Read(List<Key> keys, ReadAnswer answer, long heldBytes, boolean needsValues) implements Plan {
        public Read(List<Key> keys, ReadAnswer answer) {
            this(keys, answer, 0, true);
        }

        static Read ofOutlines(List<Key> keys, ReadAnswer answer) {
            return new Read(keys, answer, 0, false);
        }

        public Read {
            keys = List.copyOf(keys);
        }
    }

    /** Changes that the homes make by themselves. Those of one customer are atomic together. */
    record Write(List<WritePath.Change> changes, WriteAnswer answer, long heldBytes) implements Plan {

        public Write(List<WritePath.Change> changes, WriteAnswer answer) {
            this(changes, answer, 0);
        }

        public Write {
            changes = List.copyOf(changes);
        }

        @Override
        public List<Key> keys() {
            return changes.size() == 1
                    ? List.of(changes.getFirst().key())
                    : changes.stream().map(WritePath.Change::key).distinct().toList();
        }
    }

    /**
     * Reads and changes keys of one customer atomically.
     *
     * @param work may run several times and on any thread
     * @param heldBytes the memory that it holds beside its request
     */
    record Update(List<Key> keys, Function<Drafts, Reply> work, long heldBytes) implements Plan {

        public Update {
            keys = List.copyOf(new LinkedHashSet<>(keys));
        }
    }

    /**
     * Several operations on these keys, each of which is atomic.
     *
     * @param heldBytes the memory that it holds beside its request
     */
    record Steps(List<Key> keys, Function<Items, CompletableFuture<Reply>> run, long heldBytes) implements Plan {
        public Steps {
            keys = List.copyOf(keys);
        }
    }

    /** What {@link Steps} are made of. Results fail with {@link HomeException}. */
    interface Items {
        /** Reads strictly. */
        CompletableFuture<ItemCopy> read(Key key);

        CompletableFuture<WriteResult> write(Key key, Mutation mutation);

        CompletableFuture<Reply> update(List<Key> keys, Function<Drafts, Reply> work);
    }

    /** Carries it out as a part of a transaction, a script or a round. */
    default Reply runOn(Drafts drafts) {
        return switch (this) {
            case Read read -> read.answer().on(read.keys(), drafts);
            case Write write ->
                drafts.step(
                        keys(),
                        () -> write.answer()
                                .of(ElementSelection.forEach(
                                        write.changes(),
                                        change -> drafts.of(change.key()).apply(change.mutation()))));
            case Update update -> update.work().apply(drafts);
            default -> ((Answer) this).reply();
        };
    }

    /** Work without any key that is too slow for an event loop. */
    record Computation(Supplier<Reply> work) implements Plan {}

    /** Anything else that takes time, without keys. May fail as a read does. */
    record Inquiry(Supplier<CompletableFuture<Reply>> answer) implements Plan {}

    /** Makes the reply of what was read, in the order of the keys. */
    @FunctionalInterface
    interface ReadAnswer {
        Reply of(List<ItemCopy> copies, long nowMillis);

        default Reply on(List<Key> keys, Drafts drafts) {
            return drafts.step(
                    keys,
                    () -> of(keys.stream().map(key -> drafts.of(key).copy()).toList(), drafts.nowMillis()));
        }

        /** Returns whether it may need only some elements of a collection, which {@link #on} then asks for. */
        default boolean readsElements() {
            return false;
        }
    }

    /** Makes the reply of what the homes answered, in the order of the changes. */
    @FunctionalInterface
    interface WriteAnswer {
        Reply of(List<Mutation.Reply> replies);
    }
}
