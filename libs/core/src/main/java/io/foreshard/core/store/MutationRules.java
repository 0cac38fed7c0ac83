package io.foreshard.core.store;

import static io.foreshard.core.store.MutationResult.failed;
import static io.foreshard.core.store.MutationResult.unchanged;

import io.foreshard.core.store.ItemValue.HashValue;
import io.foreshard.core.store.ItemValue.StringValue;
import io.foreshard.core.store.Mutation.Add;
import io.foreshard.core.store.Mutation.Append;
import io.foreshard.core.store.Mutation.Delete;
import io.foreshard.core.store.Mutation.Expire;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.Mutation.Failure;
import io.foreshard.core.store.Mutation.HashAdd;
import io.foreshard.core.store.Mutation.HashPut;
import io.foreshard.core.store.Mutation.HashRemove;
import io.foreshard.core.store.Mutation.Put;
import io.foreshard.core.store.Mutation.Reply;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/** What each mutation does to what is there, as Redis 7 does it. Pure. */
public final class MutationRules {

    /** The largest value, field names of a hash included: 16 MiB. */
    public static final long MAX_VALUE_BYTES = 16L << 20;

    /**
     * No hash grows beyond this many fields, because it is read and moved as a whole, and each field takes time and memory however short it is. The stores'
     * scripts have the same number.
     */
    public static final int MAX_FIELDS = 250_000;

    private static final Reply DONE = new Reply.Done();
    private static final Reply NOT_PERFORMED = new Reply.NotPerformed();

    private MutationRules() {}

    /** The effect of this mutation at this time on this version of an item, whose content may be past its expiry. */
    public static MutationResult apply(Mutation mutation, ItemContent held, long version, long nowMillis) {
        ItemContent current = held.at(nowMillis);
        MutationResult result = switch (mutation.kind()) {
            case PUT -> put((Put) mutation, current, nowMillis);
            case DELETE -> delete((Delete) mutation, current);
            case ADD -> add((Add) mutation, current);
            case APPEND -> append((Append) mutation, current);
            case EXPIRE -> expire((Expire) mutation, current, nowMillis);
            case HASH_PUT -> hashPut((HashPut) mutation, current);
            case HASH_REMOVE -> hashRemove((HashRemove) mutation, current);
            case HASH_ADD -> hashAdd((HashAdd) mutation, current);
            case IF_VERSION -> {
                Mutation.IfVersion conditional = (Mutation.IfVersion) mutation;
                yield conditional.version() == version
                        ? apply(conditional.change(), current, version, nowMillis)
                        : unchanged(NOT_PERFORMED);
            }
        };
        return isTooLarge(result, current) ? failed(Failure.TOO_LARGE) : result;
    }

    /** A hash that already has too many fields can still be changed and made smaller. */
    private static boolean isTooLarge(MutationResult result, ItemContent current) {
        Optional<ItemValue> next = result.change().flatMap(ItemContent::value);
        return next.map(ItemValue::size).orElse(0L) > MAX_VALUE_BYTES
                || fieldCount(next) > Math.max(MAX_FIELDS, fieldCount(current.value()));
    }

    private static int fieldCount(Optional<ItemValue> value) {
        return value.orElse(null) instanceof HashValue hash ? hash.fields().size() : 0;
    }

    private static MutationResult put(Put put, ItemContent current, long nowMillis) {
        if (put.returnPrevious() && isHash(current)) {
            return failed(Failure.WRONG_TYPE);
        }
        boolean conditionMet = switch (put.condition()) {
            case ALWAYS -> true;
            case IF_ABSENT -> current.value().isEmpty();
            case IF_PRESENT -> current.value().isPresent();
        };
        if (!conditionMet) {
            return unchanged(put.returnPrevious() ? text(current) : NOT_PERFORMED);
        }
        Reply reply = put.returnPrevious() ? text(current) : DONE;
        return expiring(reply, put.value(), put.expiry(), current, nowMillis);
    }

    private static MutationResult delete(Delete delete, ItemContent current) {
        if (delete.returnPrevious() && isHash(current)) {
            return failed(Failure.WRONG_TYPE);
        }
        if (current.value().isEmpty()) {
            return unchanged(delete.returnPrevious() ? text(current) : NOT_PERFORMED);
        }
        return changed(delete.returnPrevious() ? text(current) : DONE, ItemContent.ABSENT);
    }

    private static MutationResult add(Add add, ItemContent current) {
        if (isHash(current)) {
            return failed(Failure.WRONG_TYPE);
        }
        return sum(string(current), add.delta(), sum -> keepingExpiry(new StringValue(sum), current));
    }

    /** @param holding makes the new content from the sum */
    private static MutationResult sum(Optional<Bytes> number, long delta, Function<Bytes, ItemContent> holding) {
        OptionalLong before = number.map(DecimalInteger::parse).orElse(OptionalLong.of(0));
        if (before.isEmpty()) {
            return failed(Failure.NOT_AN_INTEGER);
        }
        OptionalLong sum = DecimalInteger.sum(before.getAsLong(), delta);
        if (sum.isEmpty()) {
            return failed(Failure.OVERFLOW);
        }
        return changed(new Reply.Amount(sum.getAsLong()), holding.apply(DecimalInteger.format(sum.getAsLong())));
    }

    private static MutationResult append(Append append, ItemContent current) {
        if (isHash(current)) {
            return failed(Failure.WRONG_TYPE);
        }
        Bytes before = string(current).orElse(Bytes.EMPTY);
        long length = (long) before.length() + append.suffix().length();
        if (length > MAX_VALUE_BYTES) {
            return failed(Failure.TOO_LARGE);
        }
        ItemValue after = new StringValue(before.concat(append.suffix()));
        return changed(new Reply.Amount(length), keepingExpiry(after, current));
    }

    private static MutationResult expire(Expire expire, ItemContent current, long nowMillis) {
        if (expire.returnValue() && isHash(current)) {
            return failed(Failure.WRONG_TYPE);
        }
        boolean nothingToChange = current.value().isEmpty()
                || !expire.condition().isMet(current.expiresAtMillis(), time(expire.expiry(), nowMillis))
                || expire.expiry() instanceof Expiry.Keep
                || (expire.expiry() instanceof Expiry.Never
                        && current.expiresAtMillis().isEmpty());
        if (nothingToChange) {
            return unchanged(expire.returnValue() ? text(current) : NOT_PERFORMED);
        }
        Reply reply = expire.returnValue() ? text(current) : DONE;
        return expiring(reply, current.value().orElseThrow(), expire.expiry(), current, nowMillis);
    }

    private static MutationResult hashPut(HashPut put, ItemContent current) {
        if (isString(current)) {
            return failed(Failure.WRONG_TYPE);
        }
        HashFields fields = fields(current);
        long added = put.fields().keySet().stream()
                .filter(name -> !fields.containsKey(name))
                .count();
        if (put.onlyIfAbsent() && added == 0) {
            return unchanged(new Reply.Amount(0));
        }
        return changed(new Reply.Amount(added), keepingExpiry(new HashValue(fields.with(put.fields())), current));
    }

    private static MutationResult hashRemove(HashRemove remove, ItemContent current) {
        if (isString(current)) {
            return failed(Failure.WRONG_TYPE);
        }
        int before = fields(current).size();
        HashFields fields = fields(current).without(remove.fields());
        Reply removed = new Reply.Amount(before - fields.size());
        if (before == fields.size()) {
            return unchanged(removed);
        }
        return changed(removed, fields.isEmpty() ? ItemContent.ABSENT : keepingExpiry(new HashValue(fields), current));
    }

    private static MutationResult hashAdd(HashAdd add, ItemContent current) {
        if (isString(current)) {
            return failed(Failure.WRONG_TYPE);
        }
        HashFields fields = fields(current);
        return sum(
                Optional.ofNullable(fields.get(add.field())),
                add.delta(),
                sum -> keepingExpiry(new HashValue(fields.with(Map.of(add.field(), sum))), current));
    }

    /** A value with this expiry; one that has passed deletes what is there, and has no effect if nothing is. */
    private static MutationResult expiring(
            Reply reply, ItemValue value, Expiry expiry, ItemContent current, long nowMillis) {
        if (expiry instanceof Expiry.Keep) {
            return changed(reply, keepingExpiry(value, current));
        }
        if (expiry instanceof Expiry.Never) {
            return changed(reply, new ItemContent(Optional.of(value), OptionalLong.empty()));
        }
        long time = time(expiry, nowMillis);
        if (time > nowMillis) {
            return changed(reply, new ItemContent(Optional.of(value), OptionalLong.of(time)));
        }
        return current.value().isPresent() ? changed(reply, ItemContent.ABSENT) : unchanged(reply);
    }

    /** 0 if it is none. */
    private static long time(Expiry expiry, long nowMillis) {
        if (expiry instanceof Expiry.After after) {
            return nowMillis + after.millis();
        }
        return expiry instanceof Expiry.At at ? at.epochMillis() : 0;
    }

    private static MutationResult changed(Reply reply, ItemContent content) {
        return new MutationResult(reply, Optional.of(content));
    }

    private static ItemContent keepingExpiry(ItemValue value, ItemContent current) {
        return new ItemContent(Optional.of(value), current.expiresAtMillis());
    }

    private static boolean isHash(ItemContent content) {
        return content.value().filter(HashValue.class::isInstance).isPresent();
    }

    private static boolean isString(ItemContent content) {
        return content.value().filter(StringValue.class::isInstance).isPresent();
    }

    private static Optional<Bytes> string(ItemContent content) {
        return content.value().map(value -> ((StringValue) value).bytes());
    }

    private static Reply text(ItemContent content) {
        return new Reply.Text(string(content));
    }

    private static HashFields fields(ItemContent content) {
        return content.value().map(value -> ((HashValue) value).fields()).orElse(HashFields.NONE);
    }
}
