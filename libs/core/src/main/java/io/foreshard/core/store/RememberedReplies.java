package io.foreshard.core.store;

import io.foreshard.core.store.Mutation.Reply;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Bounds what a {@link Receipt} keeps of a reply. All methods are pure functions.
 *
 * <p>A store keeps only a digest of a long string, in the form of an {@link Reply.Amount}, which no write that returns a string answers otherwise. An inquiry
 * gets the value that the store holds by then, if that has the same digest. If not, the write was done and its reply is lost.
 */
public final class RememberedReplies {

    /** The longest string that is kept for a write that replaces or deletes it, such as GETSET. */
    public static final long MAX_TEXT_BYTES = 4 << 10;

    /** GETEX leaves its string in the item, where an inquiry can read it again. A string up to this length is smaller than the rest of its record. */
    private static final long MAX_READABLE_TEXT_BYTES = 64;

    private RememberedReplies() {}

    /** Returns the length of the longest string that is kept as the reply to this mutation, or 0 if it returns none. */
    public static long maxTextBytes(Mutation mutation) {
        return switch (mutation.kind()) {
            case PUT -> ((Mutation.Put) mutation).returnPrevious() ? MAX_TEXT_BYTES : 0;
            case DELETE -> ((Mutation.Delete) mutation).returnPrevious() ? MAX_TEXT_BYTES : 0;
            case EXPIRE -> ((Mutation.Expire) mutation).returnValue() ? MAX_READABLE_TEXT_BYTES : 0;
            case IF_VERSION -> maxTextBytes(((Mutation.IfVersion) mutation).change());
            case ADD, APPEND, PATCH, HASH_ADD -> 0;
        };
    }

    /** Returns what a store keeps of the reply to this mutation. */
    public static Reply toKeep(Mutation mutation, Reply reply, ToLongFunction<Bytes> digest) {
        Optional<Bytes> text = reply instanceof Reply.Text given ? given.value() : Optional.empty();
        return text.filter(value -> value.length() > maxTextBytes(mutation))
                .<Reply>map(value -> new Reply.Amount(digest.applyAsLong(value)))
                .orElse(reply);
    }

    /** Returns the outcome that an inquiry has found, with the string that the store holds now in place of its digest. */
    public static WriteOutcome restore(
            PartitionStore.Write write, WriteOutcome kept, PartitionStore store, ToLongFunction<Bytes> digest) {
        if (kept instanceof WriteOutcome.Accepted accepted
                && isLost(write.mutation(), accepted.reply())
                && store.inspect(write.item())
                                .snapshot()
                                .flatMap(ItemSnapshot::value)
                                .orElse(null)
                        instanceof ItemValue.StringValue held
                && accepted.reply().equals(new Reply.Amount(digest.applyAsLong(held.bytes())))) {
            return new WriteOutcome.Accepted(
                    new Reply.Text(Optional.of(held.bytes())), accepted.version(), accepted.expiresAtMillis(), false);
        }
        return kept;
    }

    /** Returns whether a store's answer to this mutation is only the digest of the string that its client has asked for. */
    public static boolean isLost(Mutation mutation, Reply reply) {
        return reply instanceof Reply.Amount && maxTextBytes(mutation) > 0;
    }
}
