package io.foreshard.controlplane.members;

/**
 * What an executor understands of the records that other processes write. Releases run side by side during an upgrade, so a feature that an earlier
 * executor would misread waits until {@link Membership#allSupport} its level. Each level includes those before it, and its number never changes.
 */
public enum ProtocolLevel {

    /** Releases 0.1 and 0.2 move single items. They take the request for a whole customer for that of an item named {@code *}. */
    ITEM_MOVES(1),

    /** Release 0.3 adds moves of whole customers, which evacuations and balancing need, and parked cooldowns. */
    CUSTOMER_MOVES(2);

    /** The level that the executors of this release declare. */
    static final ProtocolLevel CURRENT = CUSTOMER_MOVES;

    private final int number;

    ProtocolLevel(int number) {
        this.number = number;
    }

    int number() {
        return number;
    }
}
