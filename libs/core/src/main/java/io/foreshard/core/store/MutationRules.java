package io.foreshard.core.store;

import static io.foreshard.core.store.MutationResult.failed;
import static io.foreshard.core.store.MutationResult.unchanged;

import io.foreshard.core.store.ItemValue.StringValue;
import io.foreshard.core.store.Mutation.Add;
import io.foreshard.core.store.Mutation.Append;
import io.foreshard.core.store.Mutation.Delete;
import io.foreshard.core.store.Mutation.Expire;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.Mutation.Failure;
import io.foreshard.core.store.Mutation.HashAdd;
import io.foreshard.core.store.Mutation.Put;
import io.foreshard.core.store.Mutation.Reply;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/** What each mutation does to what is there, as Redis 7 does it. Pure. */
public final class MutationRules {

    /** The largest value, the names of elements included: 16 MiB. */
    public static final long MAX_VALUE_BYTES = 16L << 20;

    /**
     * No collection grows beyond this many elements, because it is cached and moved as a whole, and each element takes time and memory however short it is. The
     * stores' scripts have the same number.
     */
    public static final int MAX_ELEMENTS = 250_000;

    private static final Reply DONE = new Reply.Done();
    private static final Reply NOT_PERFORMED = new Reply.NotPerformed();

    private MutationRules() {}

    /** The effect of this mutation at this time on this version of an item, whose content may be past its expiry. */
    public static MutationResult apply(Mutation mutation, ItemContent stored, long version, long nowMillis) {
        ItemContent current = stored.at(nowMillis);
        MutationResult result = switch (mutation.kind()) {
            case PUT -> put((Put) mutation, current, nowMillis);
            case DELETE -> delete((Delete) mutation, current);
            case ADD -> add((Add) mutation, current);
            case APPEND -> append((Append) mutation, current);
            case EXPIRE -> expire((Expire) mutation, current, nowMillis);
            case PATCH -> patch((Mutation.Patch) mutation, current, nowMillis);
            case HASH_ADD ->
                changeElements(
                        ItemValue.Type.HASH,
                        held -> ElementRules.add((HashAdd) mutation, held),
                        new Expiry.Keep(),
                        current,
                        nowMillis);
            case IF_VERSION -> {
                Mutation.IfVersion conditional = (Mutation.IfVersion) mutation;
                yield conditional.version() == version && conditional.presence().isMet(current)
                        ? apply(conditional.change(), current, version, nowMillis)
                        : unchanged(NOT_PERFORMED);
            }
        };
        return isTooLarge(result, current) ? failed(Failure.TOO_LARGE) : result;
    }

    /** A collection that already has too many elements can still be changed and made smaller. */
    private static boolean isTooLarge(MutationResult result, ItemContent current) {
        Optional<ItemValue> next = result.change().flatMap(ItemContent::value);
        return next.map(ItemValue::size).orElse(0L) > MAX_VALUE_BYTES
                || elementCount(next) > Math.max(MAX_ELEMENTS, elementCount(current.value()));
    }

    private static int elementCount(Optional<ItemValue> value) {
        return value.orElse(null) instanceof ItemValue.CollectionValue held
                ? held.elements().size()
                : 0;
    }

    private static MutationResult put(Put put, ItemContent current, long nowMillis) {
        if (put.returnPrevious() && isCollection(current)) {
            return failed(Failure.WRONG_TYPE);
        }
        if (!put.condition().isMet(current)) {
            return unchanged(put.returnPrevious() ? text(current) : NOT_PERFORMED);
        }
        Reply reply = put.returnPrevious() ? text(current) : DONE;
        return expiring(reply, put.value(), put.expiry(), current, nowMillis);
    }

    private static MutationResult delete(Delete delete, ItemContent current) {
        if (delete.returnPrevious() && isCollection(current)) {
            return failed(Failure.WRONG_TYPE);
        }
        if (current.value().isEmpty()) {
            return unchanged(delete.returnPrevious() ? text(current) : NOT_PERFORMED);
        }
        return changed(delete.returnPrevious() ? text(current) : DONE, ItemContent.ABSENT);
    }

    private static MutationResult add(Add add, ItemContent current) {
        if (isCollection(current)) {
            return failed(Failure.WRONG_TYPE);
        }
        Reply sum = ElementRules.sum(string(current), add.delta());
        return sum instanceof Reply.Amount total
                ? changed(sum, keepingExpiry(new StringValue(DecimalInteger.format(total.value())), current))
                : unchanged(sum);
    }

    private static MutationResult append(Append append, ItemContent current) {
        if (isCollection(current)) {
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
        if (expire.returnValue() && isCollection(current)) {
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

    private static MutationResult patch(Mutation.Patch patch, ItemContent current, long nowMillis) {
        if (patch.hasElements()) {
            return changeElements(
                    patch.type(), held -> ElementRules.patch(patch, held), patch.expiry(), current, nowMillis);
        }
        Reply none = new Reply.Amount(0);
        return current.value()
                .filter(same -> patch.overwrite() == Mutation.Overwrite.ALWAYS)
                .map(value -> expiring(none, value, patch.expiry(), current, nowMillis))
                .orElse(unchanged(none));
    }

    private static MutationResult changeElements(
            ItemValue.Type type,
            Function<ElementDraft, Reply> change,
            Expiry expiry,
            ItemContent current,
            long nowMillis) {
        if (current.value().filter(value -> value.type() != type).isPresent()) {
            return failed(Failure.WRONG_TYPE);
        }
        ElementDraft held = current.value()
                .map(value -> ElementDraft.of((ItemValue.CollectionValue) value))
                .orElseGet(() -> ElementDraft.empty(type));
        Reply reply = change.apply(held);
        if (held.edits() == 0) {
            return unchanged(reply);
        }
        return held.count() == 0
                ? changed(reply, ItemContent.ABSENT)
                : expiring(reply, new ItemValue.CollectionValue(type, held.all()), expiry, current, nowMillis);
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

    private static boolean isCollection(ItemContent content) {
        return content.value().filter(value -> !(value instanceof StringValue)).isPresent();
    }

    private static Optional<Bytes> string(ItemContent content) {
        return content.value().map(value -> ((StringValue) value).bytes());
    }

    private static Reply text(ItemContent content) {
        return new Reply.Text(string(content));
    }
}
