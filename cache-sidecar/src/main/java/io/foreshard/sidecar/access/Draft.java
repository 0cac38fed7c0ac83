package io.foreshard.sidecar.access;

import io.foreshard.core.access.Watermark;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ElementDraft;
import io.foreshard.core.store.ElementRules;
import io.foreshard.core.store.ElementSelection;
import io.foreshard.core.store.ItemContent;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.KeyReservation;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.Mutation.Condition;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.MutationResult;
import io.foreshard.core.store.MutationRules;
import io.foreshard.sidecar.items.ItemCopy;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A private copy of an item, on which commands work. Nobody else sees its changes until they reach the home in one conditional write. A method throws
 * {@link ElementSelection.MissingException} if it needs something that was not read. Belongs to one thread at a time.
 */
public final class Draft {

    private final Optional<ItemCopy> read;
    private final ElementSelection selection;
    private final long nowMillis;

    /** At most one of these two is set. A collection moves to the second when a command opens it. */
    private @Nullable ItemValue value;

    private @Nullable ElementDraft elements;
    private OptionalLong expiresAtMillis = OptionalLong.empty();

    /** What the home is to do with the expiry. A time to live stays a duration, because only the home's clock counts. */
    private Expiry expiry = new Expiry.Never();

    /** The number of commands that had an effect. */
    private int changes;

    private int settledEdits;
    private boolean isReplaced;

    /** The key holds a value of another type than a command needs. */
    public static final class WrongTypeException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        public WrongTypeException() {
            super(null, null, false, false);
        }
    }

    /** @param read empty if the key was not read yet */
    Draft(Optional<ItemCopy> read, ElementSelection selection, long nowMillis) {
        this.read = read;
        this.selection = selection;
        this.nowMillis = nowMillis;
        read.filter(copy -> copy.expiresAtMillis() > nowMillis).ifPresent(copy -> {
            value = copy.value();
            expiry = value == null ? expiry : new Expiry.Keep();
            expiresAtMillis = copy.expiresAtMillis() == ItemCopy.NEVER
                    ? expiresAtMillis
                    : OptionalLong.of(copy.expiresAtMillis());
        });
    }

    /** Returns a draft that changes independently of this one. */
    Draft fork() {
        Draft fork = new Draft(read, selection, nowMillis);
        fork.value = value;
        fork.elements = elements == null ? null : elements.copy();
        fork.expiresAtMillis = expiresAtMillis;
        fork.expiry = expiry;
        fork.changes = changes;
        fork.settledEdits = settledEdits;
        fork.isReplaced = isReplaced;
        return fork;
    }

    private ItemCopy read() {
        return read.orElseThrow(() -> selection.missing(List.of()));
    }

    /** Returns the type of its value, or empty if it has none. */
    public Optional<ItemValue.Type> type() {
        return content().value().map(ItemValue::type);
    }

    /** An outline stands for a collection that is open. */
    private ItemContent content() {
        var _ = read();
        ItemValue held = elements == null || elements.count() == 0
                ? value
                : new ItemValue.Outline(elements.type(), elements.size());
        return held == null ? ItemContent.ABSENT : new ItemContent(Optional.of(held), expiresAtMillis);
    }

    /** Returns the item with all changes so far, for a command that needs no elements. */
    public ItemCopy copy() {
        ItemCopy first = read();
        ItemContent content = content();
        return new ItemCopy(
                first.key(),
                content.value().orElse(null),
                first.home(),
                first.version() + changes,
                content.expiresAtMillis().orElse(ItemCopy.NEVER),
                first.asOfMillis(),
                Watermark.NONE);
    }

    /** Returns its string, or empty if it has no value. */
    public Optional<Bytes> string() {
        return content().value().map(held -> {
            if (held instanceof ItemValue.StringValue(Bytes bytes)) {
                return bytes;
            }
            throw new WrongTypeException();
        });
    }

    /** Returns its collection, which is empty if it has no value. Changes of that are changes of this draft. */
    public ElementDraft elements(ItemValue.Type type) {
        if (read.isEmpty()) {
            return ElementDraft.unread(type, selection);
        }
        if (type().filter(held -> held != type).isPresent()) {
            throw new WrongTypeException();
        }
        if (elements == null || elements.type() != type) {
            elements = switch (value) {
                case ItemValue.CollectionValue whole -> ElementDraft.of(whole);
                case ItemValue.Excerpt excerpt -> ElementDraft.of(excerpt, selection);
                case null, default -> ElementDraft.empty(type);
            };
            value = null;
            settledEdits = 0;
        }
        return elements;
    }

    /** Returns the write that gives another key all of this one's value, and its expiry. It is empty if there is no value. */
    public Optional<Mutation.Put> asPut() {
        Expiry same = expiry instanceof Expiry.Keep
                ? expiresAtMillis.stream()
                        .<Expiry>mapToObj(Expiry.At::new)
                        .findAny()
                        .orElse(new Expiry.Never())
                : expiry;
        return type().map(type -> new Mutation.Put(whole(type), same, Condition.ALWAYS, false));
    }

    private ItemValue whole(ItemValue.Type type) {
        return type == ItemValue.Type.STRING
                ? Objects.requireNonNull(value)
                : new ItemValue.CollectionValue(type, elements(type).all());
    }

    public Mutation.Reply apply(Mutation mutation) {
        try {
            return switch (mutation) {
                case Mutation.Patch patch -> ElementRules.patch(patch, elements(patch.type()));
                case Mutation.HashAdd add -> ElementRules.add(add, elements(ItemValue.Type.HASH));
                default -> applyToValue(mutation);
            };
        } catch (WrongTypeException e) {
            return new Mutation.Reply.Failed(Mutation.Failure.WRONG_TYPE);
        }
    }

    private Mutation.Reply applyToValue(Mutation mutation) {
        MutationResult result = MutationRules.apply(mutation, content(), read().version() + changes, nowMillis);
        result.change().ifPresent(next -> {
            if (!(mutation instanceof Mutation.Expire) || next.value().isEmpty()) {
                value = next.value().orElse(null);
                elements = null;
                isReplaced = true;
            }
            expiresAtMillis = next.expiresAtMillis();
            expiry = expiryAfter(mutation);
            changes++;
        });
        return result.reply();
    }

    private Expiry expiryAfter(Mutation mutation) {
        Expiry given = switch (mutation) {
            case Mutation.Put put -> put.expiry();
            case Mutation.Expire expire -> expire.expiry();
            default -> expiry;
        };
        if (expiresAtMillis.isEmpty()) {
            return new Expiry.Never();
        }
        return given instanceof Expiry.Keep ? expiry : given;
    }

    /** Ends a command, after which an empty collection does not exist. Returns whether the value is within the limits. */
    boolean settle() {
        ElementDraft open = elements;
        if (open == null) {
            return true;
        }
        boolean isChanged = open.edits() > settledEdits;
        settledEdits = open.edits();
        changes += isChanged ? 1 : 0;
        if (open.count() == 0) {
            elements = null;
            isReplaced |= isChanged;
            expiresAtMillis = OptionalLong.empty();
            expiry = new Expiry.Never();
        }
        return !isChanged || (open.size() <= MutationRules.MAX_VALUE_BYTES && open.count() <= maxCount());
    }

    /** A hash that already has too many fields can still be changed. */
    private int maxCount() {
        int held = switch (read().value()) {
            case ItemValue.CollectionValue whole -> whole.elements().size();
            case ItemValue.Excerpt excerpt -> excerpt.count();
            case null, default -> 0;
        };
        return Math.max(MutationRules.MAX_ELEMENTS, held);
    }

    int changes() {
        return changes;
    }

    /** Returns the bytes that it takes on the heap. */
    long weight() {
        long held = value == null ? 0 : value.weight();
        return Math.max(read.map(ItemCopy::valueWeight).orElse(0L), elements == null ? held : elements.weight());
    }

    boolean hasToBeWritten() {
        return changes > 0 && (type().isPresent() || read().value() != null);
    }

    /** Returns the write that makes the home hold this draft unless the item has changed or expired since it was read. */
    Mutation commit(KeyReservation.Request reservation) {
        Condition presence = read().value() == null ? Condition.IF_ABSENT : Condition.IF_PRESENT;
        return new Mutation.IfVersion(read().itemVersion(), presence, reservation, change());
    }

    private Mutation change() {
        Optional<ItemValue.Type> type = type();
        if (!hasToBeWritten() || type.isEmpty()) {
            return hasToBeWritten() ? new Mutation.Delete(false) : Mutation.Patch.NOTHING;
        }
        Optional<Mutation.Patch> difference =
                elements == null ? Optional.of(Mutation.Patch.setExpiry(expiry)) : elements.difference(expiry);
        return isReplaced || read().value() == null || difference.isEmpty()
                ? new Mutation.Put(whole(type.get()), expiry, Condition.ALWAYS, false)
                : difference.get();
    }
}
