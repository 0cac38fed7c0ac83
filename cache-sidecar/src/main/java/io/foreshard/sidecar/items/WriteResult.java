package io.foreshard.sidecar.items;

import io.foreshard.core.Home;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.WriteOutcome;
import java.util.Optional;

/**
 * A write that the home judged. Immutable.
 *
 * @param version of the item afterwards
 * @param endMillis when the item ends by the home's clock: 0 if the write has left it without a value, and {@link ItemCopy#NEVER} if it does not expire
 * @param isTracked whether the change log will report the next change, so that a cache may keep this state
 */
public record WriteResult(Key key, Mutation.Reply reply, Home home, long version, long endMillis, boolean isTracked) {

    public static WriteResult of(Key key, Mutation mutation, Home home, WriteOutcome.Accepted accepted) {
        boolean gone = !ForgettingRules.hasRecord(accepted.version()) || deletes(mutation, accepted.reply());
        long end = gone ? 0 : accepted.expiresAtMillis().orElse(ItemCopy.NEVER);
        return new WriteResult(key, accepted.reply(), home, accepted.version(), end, accepted.isTracked());
    }

    /** Other writes can end an item too, such as the removal of a collection's last element. The next read shows that. */
    private static boolean deletes(Mutation mutation, Mutation.Reply reply) {
        if (mutation instanceof Mutation.IfVersion conditional) {
            return !(reply instanceof Mutation.Reply.Failed || reply instanceof Mutation.Reply.NotPerformed)
                    && deletes(conditional.change(), reply);
        }
        return mutation instanceof Mutation.Delete && !(reply instanceof Mutation.Reply.Failed);
    }

    /** Returns the string that a {@code SET} has left, if a cache may keep it. */
    public Optional<ItemValue> valueAfter(Mutation mutation) {
        boolean isDone = reply instanceof Mutation.Reply.Done && isTracked && endMillis > 0;
        return isDone && mutation instanceof Mutation.Put put && leavesString(put)
                ? Optional.of(put.value())
                : Optional.empty();
    }

    /** A time that has passed by the home's clock deletes the item, and the reply does not show that. */
    private static boolean leavesString(Mutation.Put put) {
        return put.value() instanceof ItemValue.StringValue && !(put.expiry() instanceof Mutation.Expiry.At);
    }

    public ItemVersion itemVersion() {
        return new ItemVersion(home.epoch(), version);
    }
}
