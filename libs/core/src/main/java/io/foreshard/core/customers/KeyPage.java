package io.foreshard.core.customers;

import java.util.List;

/** The keys between two positions. Immutable. */
public record KeyPage(KeyPosition from, KeyPosition to, List<KeyCopy> keys) {
    /** Returns whether the source is frozen, and no key follows. */
    public boolean isFinal() {
        return to.equals(KeyPosition.END);
    }

    public long bytes() {
        return keys.stream().mapToLong(KeyCopy::bytes).sum();
    }
}
