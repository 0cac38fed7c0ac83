package io.foreshard.partitions.codec;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.ItemValue.HashValue;
import io.foreshard.core.store.ItemValue.StringValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.Mutation.Add;
import io.foreshard.core.store.Mutation.Append;
import io.foreshard.core.store.Mutation.Delete;
import io.foreshard.core.store.Mutation.Expire;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.Mutation.HashAdd;
import io.foreshard.core.store.Mutation.HashPut;
import io.foreshard.core.store.Mutation.HashRemove;
import io.foreshard.core.store.Mutation.Put;
import io.foreshard.core.store.RememberedReplies;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * A mutation as one list of arguments; what a mutation has no use for is empty, false or 0.
 *
 * @param value to put, to append, or the fields to set
 * @param expiry NEVER, KEEP, AT or AFTER
 * @param expiryMillis the time for AT, the time to live for AFTER
 * @param condition of a PUT or, in other words, of an EXPIRE
 * @param flag return the previous value; for HASH_PUT: only if absent
 * @param amount to add; for a mutation that returns a string, the length of the longest one that the store remembers
 * @param names the field to add to, or the fields to remove
 * @param ifVersion the version that the item must have; the other components then describe the change
 */
public record FlatMutation(
        Mutation.Kind kind,
        Optional<ItemValue> value,
        String expiry,
        long expiryMillis,
        String condition,
        boolean flag,
        long amount,
        Set<Bytes> names,
        OptionalLong ifVersion) {

    /** The condition that is always met. */
    private static final String ALWAYS = "ALWAYS";

    public static FlatMutation of(Mutation mutation) {
        return switch (mutation.kind()) {
            case PUT -> {
                Put put = (Put) mutation;
                yield expiring(put, Optional.of(put.value()), put.expiry(), put.condition(), put.returnPrevious());
            }
            case DELETE ->
                plain(
                        mutation,
                        Optional.empty(),
                        ((Delete) mutation).returnPrevious(),
                        RememberedReplies.maxTextBytes(mutation),
                        Set.of());
            case ADD -> plain(mutation, Optional.empty(), false, ((Add) mutation).delta(), Set.of());
            case APPEND -> {
                ItemValue suffix = new StringValue(((Append) mutation).suffix());
                yield plain(mutation, Optional.of(suffix), false, 0, Set.of());
            }
            case EXPIRE -> {
                Expire expire = (Expire) mutation;
                yield expiring(expire, Optional.empty(), expire.expiry(), expire.condition(), expire.returnValue());
            }
            case HASH_PUT -> {
                HashPut put = (HashPut) mutation;
                yield plain(mutation, Optional.of(new HashValue(put.fields())), put.onlyIfAbsent(), 0, Set.of());
            }
            case HASH_REMOVE -> plain(mutation, Optional.empty(), false, 0, ((HashRemove) mutation).fields());
            case HASH_ADD -> {
                HashAdd add = (HashAdd) mutation;
                yield plain(mutation, Optional.empty(), false, add.delta(), Set.of(add.field()));
            }
            case IF_VERSION -> {
                Mutation.IfVersion conditional = (Mutation.IfVersion) mutation;
                yield of(conditional.change()).ifVersion(conditional.version());
            }
        };
    }

    private FlatMutation ifVersion(long version) {
        return new FlatMutation(
                kind, value, expiry, expiryMillis, condition, flag, amount, names, OptionalLong.of(version));
    }

    private static FlatMutation expiring(
            Mutation mutation, Optional<ItemValue> value, Expiry expiry, Enum<?> condition, boolean flag) {
        return new FlatMutation(
                mutation.kind(),
                value,
                name(expiry),
                millis(expiry),
                condition.name(),
                flag,
                RememberedReplies.maxTextBytes(mutation),
                Set.of(),
                OptionalLong.empty());
    }

    private static FlatMutation plain(
            Mutation mutation, Optional<ItemValue> value, boolean flag, long amount, Set<Bytes> names) {
        return new FlatMutation(mutation.kind(), value, "KEEP", 0, ALWAYS, flag, amount, names, OptionalLong.empty());
    }

    private static String name(Expiry expiry) {
        if (expiry instanceof Expiry.At) {
            return "AT";
        }
        if (expiry instanceof Expiry.After) {
            return "AFTER";
        }
        return expiry instanceof Expiry.Keep ? "KEEP" : "NEVER";
    }

    private static long millis(Expiry expiry) {
        if (expiry instanceof Expiry.After after) {
            return after.millis();
        }
        return expiry instanceof Expiry.At at ? at.epochMillis() : 0;
    }
}
