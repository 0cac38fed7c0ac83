package io.foreshard.controlplane.members;

/**
 * What a process understands of the records that other processes write. Releases run side by side during an upgrade, so a feature that an earlier
 * executor would misread waits until {@link Membership#allSupport} its level. Each level includes those before it, and its number never changes.
 */
public enum ProtocolLevel {

    /** Releases 0.1 and 0.2 move single items. They take the request for a whole customer for that of an item named {@code *}. */
    ITEM_MOVES(1),

    /** Release 0.3 adds moves of whole customers, which evacuations and balancing need, and parked cooldowns. */
    CUSTOMER_MOVES(2),

    /** Release 0.6 pins the records that it relies on, and knows version floors, so the stores may forget keys. Sidecars declare a level from here on. */
    FORGETTING(3);

    /** The level that the processes of this release declare. */
    static final ProtocolLevel CURRENT = FORGETTING;

    private final int number;

    ProtocolLevel(int number) {
        this.number = number;
    }

    int number() {
        return number;
    }
}
