package io.foreshard.sidecar.command;

import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.WriteResult;
import io.foreshard.sidecar.resp.Reply;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * RENAME between two customers, with which Spring Session changes the id of a session. The keys may have different homes, so it takes two steps: it writes the new key, and then
 * deletes the old one if that is unchanged. A write to the old key in between is copied too. A failure may leave both keys, but never loses a write.
 */
record Rename(Key from, Key to, Plan.Items items) {

    private static final int MAX_COPIES = 5;
    static final Reply NO_SUCH_KEY = new Reply.Failure("ERR no such key");
    private static final Reply.Failure UNFINISHED = new Reply.Failure(
            "UNKNOWN whether RENAME was completed; the new key was written, and the old one may still exist");

    CompletableFuture<Reply> run() {
        return items.read(from).thenCompose(source -> {
            if (source.value() == null || from.equals(to)) {
                return CompletableFuture.completedFuture(source.value() == null ? NO_SUCH_KEY : Reply.OK);
            }
            return items.write(to, copyOf(source))
                    .thenCompose(copy -> delete(source, copy, 1).exceptionally(Rename::unfinished));
        });
    }

    /** Later writes of the keys must not overtake a step that may still take effect. */
    private static Reply unfinished(Throwable failure) {
        return new Reply.Failure(UNFINISHED.text(), Replies.failedWrite(failure).isInDoubt());
    }

    private CompletableFuture<Reply> delete(ItemCopy source, WriteResult copy, int copies) {
        if (!(copy.reply() instanceof Mutation.Reply.Done) || copies > MAX_COPIES) {
            return CompletableFuture.completedFuture(UNFINISHED);
        }
        return items.write(from, new Mutation.IfVersion(source.itemVersion(), new Mutation.Delete(false)))
                .thenCompose(deleted -> deleted.reply() instanceof Mutation.Reply.Done
                        ? CompletableFuture.completedFuture(Reply.OK)
                        : copyAgain(source, copy, copies));
    }

    /** If the old key is gone meanwhile, the new one stays: another RENAME of the same keys may have deleted it. */
    private CompletableFuture<Reply> copyAgain(ItemCopy copied, WriteResult earlier, int copies) {
        return items.read(from).thenCompose(source -> {
            if (source.value() == null) {
                return CompletableFuture.completedFuture(Reply.OK);
            }
            // The conflict may have been a mere move, and the new key may have moved too.
            CompletableFuture<WriteResult> written = copyOf(source).equals(copyOf(copied))
                    ? CompletableFuture.completedFuture(earlier)
                    : items.write(to, new Mutation.IfVersion(earlier.itemVersion(), copyOf(source)));
            return written.thenCompose(copy -> delete(source, copy, copies + 1));
        });
    }

    private static Mutation copyOf(ItemCopy source) {
        Expiry expiry = source.expiresAtMillis() == ItemCopy.NEVER
                ? new Expiry.Never()
                : new Expiry.At(source.expiresAtMillis());
        return new Mutation.Put(Objects.requireNonNull(source.value()), expiry, Mutation.Condition.ALWAYS, false);
    }
}
