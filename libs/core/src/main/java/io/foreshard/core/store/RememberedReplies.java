package io.foreshard.core.store;

import io.foreshard.core.store.Mutation.Reply;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Bounds what a store remembers of a reply. All methods are pure functions.
 *
 * <p>A store keeps only a digest of a long string, in the form of an {@link Reply.Amount}, which every release can move and which no write that returns a
 * string answers otherwise. A repetition gets the item's present value if that has the same digest. If not, the write was done and its reply is lost. Each
 * kind of store has a digest of its own, so a move to another kind loses such a reply too.
 */
public final class RememberedReplies {

    /** The longest string that is kept for a write that replaces or deletes it, such as GETSET. */
    public static final long MAX_TEXT_BYTES = 4 << 10;

    /** GETEX leaves its string in the item, where a repetition can read it again. A string up to this length is smaller than the rest of its record. */
    private static final long MAX_READABLE_TEXT_BYTES = 64;

    private RememberedReplies() {}

    /** Returns the length of the longest string that is kept as the reply to this mutation, or 0 if it returns none. */
    public static long maxTextBytes(Mutation mutation) {
        return switch (mutation.kind()) {
            case PUT -> ((Mutation.Put) mutation).returnPrevious() ? MAX_TEXT_BYTES : 0;
            case DELETE -> ((Mutation.Delete) mutation).returnPrevious() ? MAX_TEXT_BYTES : 0;
            case EXPIRE -> ((Mutation.Expire) mutation).returnValue() ? MAX_READABLE_TEXT_BYTES : 0;
            case IF_VERSION -> maxTextBytes(((Mutation.IfVersion) mutation).change());
            case ADD, APPEND, HASH_PUT, HASH_REMOVE, HASH_ADD -> 0;
        };
    }

    /** Returns what a store keeps of the reply to this mutation. */
    public static Reply toKeep(Mutation mutation, Reply reply, ToLongFunction<Bytes> digest) {
        Optional<Bytes> text = reply instanceof Reply.Text given ? given.value() : Optional.empty();
        return text.filter(value -> value.length() > maxTextBytes(mutation))
                .<Reply>map(value -> new Reply.Amount(digest.applyAsLong(value)))
                .orElse(reply);
    }

    /** Returns what a store answers to a repetition, given what it has kept and what the item holds now. */
    public static Reply toRepeat(Mutation mutation, Reply kept, ItemContent present, ToLongFunction<Bytes> digest) {
        if (isLost(mutation, kept) && present.value().orElse(null) instanceof ItemValue.StringValue string) {
            boolean isSame = kept.equals(new Reply.Amount(digest.applyAsLong(string.bytes())));
            return isSame ? new Reply.Text(Optional.of(string.bytes())) : kept;
        }
        return kept;
    }

    /** Returns whether a store's answer to this mutation is only the digest of the string that its client has asked for. */
    public static boolean isLost(Mutation mutation, Reply reply) {
        return reply instanceof Reply.Amount && maxTextBytes(mutation) > 0;
    }
}
