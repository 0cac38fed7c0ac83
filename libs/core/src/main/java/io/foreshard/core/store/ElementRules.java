package io.foreshard.core.store;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the mutations of elements do to a collection of their type. One that fails leaves it as it was. Stateless. */
public final class ElementRules {

    private ElementRules() {}

    /** Leaves the expiry to the caller. */
    public static Mutation.Reply patch(Mutation.Patch patch, ElementDraft held) {
        Elements put = patch.put();
        List<Bytes> names =
                Stream.concat(put.names().stream(), patch.removed().stream()).toList();
        List<@Nullable Bytes> before = held.getAll(names);
        int added = 0;
        int removed = 0;
        long growth = put.contentBytes();
        for (int i = 0; i < names.size(); i++) {
            Bytes old = before.get(i);
            added += old == null && i < put.size() ? 1 : 0;
            removed += old != null && i >= put.size() ? 1 : 0;
            growth -= old == null ? 0 : names.get(i).length() + old.length();
        }
        if (patch.overwrite() == Mutation.Overwrite.NEVER && added == 0) {
            return new Mutation.Reply.Amount(0);
        }
        if (held.size() + growth > MutationRules.MAX_VALUE_BYTES
                || (added > removed && held.count() + added - removed > MutationRules.MAX_ELEMENTS)) {
            return new Mutation.Reply.Failed(Mutation.Failure.TOO_LARGE);
        }
        for (int i = 0; i < names.size(); i++) {
            Bytes old = before.get(i);
            if (i >= put.size() && old != null) {
                held.remove(new Element(names.get(i), old));
            } else if (i < put.size()
                    && (patch.overwrite() == Mutation.Overwrite.ALWAYS
                            || !put.value(i).equals(old))) {
                held.put(names.get(i), put.value(i));
            }
        }
        return new Mutation.Reply.Amount((long) added + removed);
    }

    public static Mutation.Reply add(Mutation.HashAdd add, ElementDraft held) {
        Mutation.Reply sum = sum(Optional.ofNullable(held.get(add.field())), add.delta());
        if (!(sum instanceof Mutation.Reply.Amount total)) {
            return sum;
        }
        Mutation.Reply stored =
                patch(Mutation.Patch.setFields(Map.of(add.field(), DecimalInteger.format(total.value())), false), held);
        return stored instanceof Mutation.Reply.Failed ? stored : sum;
    }

    /** Adds to a decimal integer, which counts as 0 if it is absent. */
    static Mutation.Reply sum(Optional<Bytes> number, long delta) {
        OptionalLong before = number.map(DecimalInteger::parse).orElse(OptionalLong.of(0));
        if (before.isEmpty()) {
            return new Mutation.Reply.Failed(Mutation.Failure.NOT_AN_INTEGER);
        }
        OptionalLong sum = DecimalInteger.sum(before.getAsLong(), delta);
        return sum.isEmpty()
                ? new Mutation.Reply.Failed(Mutation.Failure.OVERFLOW)
                : new Mutation.Reply.Amount(sum.getAsLong());
    }
}
