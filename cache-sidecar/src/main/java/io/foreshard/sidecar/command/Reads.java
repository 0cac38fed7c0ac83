package io.foreshard.sidecar.command;

import io.foreshard.core.store.ItemValue;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.resp.Reply;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Commands that look and change nothing. */
final class Reads {

    private Reads() {}

    /** The reply of one copy at a time. */
    @FunctionalInterface
    interface One {
        Reply of(ItemCopy copy, long nowMillis);
    }

    static Plan one(Arguments arguments, One answer) throws CommandException {
        return new Plan.Read(List.of(arguments.key(1)), (copies, now) -> answer.of(copies.get(0), now));
    }

    private static Plan outline(Arguments arguments, One answer) throws CommandException {
        return Plan.Read.ofOutlines(List.of(arguments.key(1)), (copies, now) -> answer.of(copies.get(0), now));
    }

    static Plan get(Arguments arguments) throws CommandException {
        return new Plan.Read(List.of(arguments.key(1)), (copies, now) -> string(copies.get(0), now));
    }

    static Reply string(ItemCopy copy, long nowMillis) {
        ItemValue value = copy.valueAt(nowMillis);
        if (value instanceof ItemValue.StringValue string) {
            return new Reply.Bulk(string.bytes());
        }
        return value == null ? Reply.NULL : Replies.WRONG_TYPE;
    }

    static Plan strlen(Arguments arguments) throws CommandException {
        return outline(arguments, (copy, now) -> {
            ItemValue value = copy.valueAt(now);
            if (value == null) {
                return new Reply.Amount(0);
            }
            return value.type() == ItemValue.Type.STRING ? new Reply.Amount(value.size()) : Replies.WRONG_TYPE;
        });
    }

    static Plan mget(Arguments arguments) throws CommandException {
        return new Plan.Read(
                arguments.keysFrom(1),
                (copies, now) -> Replies.array(copies, copy -> Replies.bulkOrNull(copy.stringAt(now))));
    }

    static Plan exists(Arguments arguments) throws CommandException {
        return Plan.Read.ofOutlines(
                arguments.keysFrom(1),
                (copies, now) -> new Reply.Amount(copies.stream()
                        .filter(copy -> copy.valueAt(now) != null)
                        .count()));
    }

    static Plan ttl(Arguments arguments) throws CommandException {
        return outline(arguments, (copy, now) -> {
            long millis = timeToLive(copy, now);
            return new Reply.Amount(millis < 0 ? millis : (millis + 500) / 1000);
        });
    }

    static Plan pttl(Arguments arguments) throws CommandException {
        return outline(arguments, (copy, now) -> new Reply.Amount(timeToLive(copy, now)));
    }

    static Plan expiryTime(Arguments arguments, long unitMillis) throws CommandException {
        return outline(arguments, (copy, now) -> {
            long left = timeToLive(copy, now);
            return new Reply.Amount(
                    left < 0
                            ? left
                            : Math.round((double) (copy.expiresAtMillis() % unitMillis) / unitMillis)
                                    + copy.expiresAtMillis() / unitMillis);
        });
    }

    /** Redis's numbers: -2 without an item, -1 without an expiry. */
    private static long timeToLive(ItemCopy copy, long nowMillis) {
        if (copy.valueAt(nowMillis) == null) {
            return -2;
        }
        return copy.expiresAtMillis() == ItemCopy.NEVER ? -1 : copy.timeToLiveMillis(nowMillis);
    }

    static Plan type(Arguments arguments) throws CommandException {
        return outline(arguments, (copy, now) -> new Reply.Simple(typeName(copy.valueAt(now))));
    }

    static String typeName(@Nullable ItemValue value) {
        return value == null ? "none" : value.type().name().toLowerCase(Locale.ROOT);
    }
}
