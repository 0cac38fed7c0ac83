package io.foreshard.sidecar.command;

import io.foreshard.core.store.Mutation;
import io.foreshard.sidecar.access.Draft;
import io.foreshard.sidecar.access.WritePath;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.WriteResult;
import io.foreshard.sidecar.resp.Reply;
import java.util.ArrayList;
import java.util.Collections;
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

    /** One atomic change of each key, not of all together. */
    record Write(List<WritePath.Change> changes, WriteAnswer answer) implements Plan {
        public Write {
            changes = List.copyOf(changes);
        }

        @Override
        public List<Key> keys() {
            return changes.stream().map(WritePath.Change::key).toList();
        }
    }

    /**
     * Reads and changes one key atomically.
     *
     * @param work may run several times and on any thread
     * @param heldBytes the memory that it holds beside its request
     */
    record Update(Key key, Function<Draft, Reply> work, long heldBytes) implements Plan {
        public Update(Key key, Function<Draft, Reply> work) {
            this(key, work, 0);
        }

        @Override
        public List<Key> keys() {
            return List.of(key);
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

        CompletableFuture<Reply> update(Key key, Function<Draft, Reply> work);
    }

    /** Carries out a plan that has no other key than that of the draft. */
    default Reply runOn(Draft draft) {
        if (this instanceof Read read) {
            return read.answer().of(Collections.nCopies(read.keys().size(), draft.copy()), draft.nowMillis());
        }
        if (this instanceof Write write) {
            List<Mutation.Reply> replies = new ArrayList<>();
            write.changes().forEach(change -> replies.add(draft.apply(change.mutation())));
            return write.answer().of(replies);
        }
        return this instanceof Update update ? update.work().apply(draft) : ((Answer) this).reply();
    }

    /** Work without any key that is too slow for an event loop. */
    record Computation(Supplier<Reply> work) implements Plan {}

    /** Anything else that takes time, without keys. May fail as a read does. */
    record Inquiry(Supplier<CompletableFuture<Reply>> answer) implements Plan {}

    /** Makes the reply of what was read, in the order of the keys. */
    @FunctionalInterface
    interface ReadAnswer {
        Reply of(List<ItemCopy> copies, long nowMillis);
    }

    /** Makes the reply of what the homes answered, in the order of the changes. */
    @FunctionalInterface
    interface WriteAnswer {
        Reply of(List<Mutation.Reply> replies);
    }
}
