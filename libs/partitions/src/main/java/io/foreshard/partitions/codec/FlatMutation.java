package io.foreshard.partitions.codec;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Elements;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.KeyReservation;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.RememberedReplies;
import java.util.Optional;
import java.util.Set;

/**
 * A mutation as one list of arguments; what a mutation has no use for is empty, false or 0.
 *
 * @param type of the value to put, or of the collection to change
 * @param string to put or to append
 * @param elements to put
 * @param names the field to add to, or the elements to remove
 * @param expiry NEVER, KEEP, AT or AFTER
 * @param expiryMillis the time for AT, the time to live for AFTER
 * @param condition of a PUT or, in other words, of an EXPIRE or a PATCH
 * @param flag return the previous value
 * @param amount to add; for a mutation that returns a string, the length of the longest one that the store remembers
 * @param guard of a conditional write; the other components then describe the change
 */
public record FlatMutation(
        Mutation.Kind kind,
        Optional<ItemValue.Type> type,
        Optional<Bytes> string,
        Elements elements,
        Set<Bytes> names,
        String expiry,
        long expiryMillis,
        String condition,
        boolean flag,
        long amount,
        Optional<Guard> guard) {

    /** @param presence 1 if the item must have a value, 0 if it must have none, and -1 for either */
    public record Guard(long version, int presence, long holder, long reservedMillis) {

        /** Returns its four numbers with commas between them. */
        public String text() {
            return version + "," + presence + "," + holder + "," + reservedMillis;
        }
    }

    public static FlatMutation of(Mutation mutation) {
        Builder flat = new Builder();
        flat.amount = RememberedReplies.maxTextBytes(mutation);
        flat.flag = flat.amount > 0;
        return flat.with(mutation);
    }

    /** The arguments so far. */
    private static final class Builder {

        Optional<ItemValue.Type> type = Optional.empty();
        Optional<Bytes> string = Optional.empty();
        Elements elements = Elements.NONE;
        Set<Bytes> names = Set.of();
        Expiry expiry = new Expiry.Keep();
        Enum<?> condition = Mutation.Condition.ALWAYS;
        boolean flag;
        long amount;
        Optional<Guard> guard = Optional.empty();

        FlatMutation with(Mutation mutation) {
            switch (mutation) {
                case Mutation.Put put -> put(put);
                case Mutation.Delete _ -> {}
                case Mutation.Add add -> amount = add.delta();
                case Mutation.Append append -> string = Optional.of(append.suffix());
                case Mutation.Expire expire -> {
                    expiry = expire.expiry();
                    condition = expire.condition();
                }
                case Mutation.Patch patch -> patch(patch);
                case Mutation.HashAdd add -> {
                    type = Optional.of(ItemValue.Type.HASH);
                    names = Set.of(add.field());
                    amount = add.delta();
                }
                case Mutation.IfVersion conditional -> {
                    guard = Optional.of(guardOf(conditional));
                    return with(conditional.change());
                }
            }
            return new FlatMutation(
                    mutation.kind(),
                    type,
                    string,
                    elements,
                    names,
                    name(expiry),
                    millis(expiry),
                    condition.name(),
                    flag,
                    amount,
                    guard);
        }

        private void put(Mutation.Put put) {
            type = Optional.of(put.value().type());
            if (put.value() instanceof ItemValue.StringValue(Bytes bytes)) {
                string = Optional.of(bytes);
            } else {
                elements = ((ItemValue.CollectionValue) put.value()).elements();
            }
            expiry = put.expiry();
            condition = put.condition();
        }

        private void patch(Mutation.Patch patch) {
            type = patch.hasElements() ? Optional.of(patch.type()) : Optional.empty();
            elements = patch.put();
            names = patch.removed();
            expiry = patch.expiry();
            condition = patch.overwrite();
        }
    }

    private static Guard guardOf(Mutation.IfVersion conditional) {
        int presence = switch (conditional.presence()) {
            case IF_PRESENT -> 1;
            case IF_ABSENT -> 0;
            case ALWAYS -> -1;
        };
        KeyReservation.Request request = conditional.reservation();
        return new Guard(conditional.version(), presence, request.holder(), request.millis());
    }

    private static String name(Expiry expiry) {
        return switch (expiry) {
            case Expiry.At _ -> "AT";
            case Expiry.After _ -> "AFTER";
            case Expiry.Keep _ -> "KEEP";
            case Expiry.Never _ -> "NEVER";
        };
    }

    private static long millis(Expiry expiry) {
        if (expiry instanceof Expiry.After after) {
            return after.millis();
        }
        return expiry instanceof Expiry.At at ? at.epochMillis() : 0;
    }
}
