package io.foreshard.core.customers;

import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.Role;
import java.util.Optional;

/**
 * One key on its way to its customer's next home. Immutable.
 *
 * @param snapshot is empty if the key has a home of its own. The target then only learns that it must not create the key
 * @param isPinned whether other stores may have records of the key, so that only a retirement may remove it
 */
public record KeyCopy(String itemId, Optional<ItemSnapshot> snapshot, boolean isPinned) {
    /** Returns what the target needs of a record of the source, which is nothing if that holds a mere fence. */
    public static Optional<KeyCopy> of(String itemId, Role role, boolean hasFence, Optional<ItemSnapshot> held) {
        return role == Role.INHERIT
                ? held.map(copy -> new KeyCopy(itemId, held, hasFence))
                : Optional.of(new KeyCopy(itemId, Optional.empty(), false));
    }

    public long bytes() {
        return snapshot.map(ItemSnapshot::bytes).orElse(0L);
    }
}
