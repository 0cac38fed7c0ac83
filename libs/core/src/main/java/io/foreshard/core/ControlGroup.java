package io.foreshard.core;

import java.io.Serializable;

/**
 * Customers that are never migrated or prefetched, chosen by a salted hash: the unbiased measure of what Foreshard
 * brings. It is empty unless a share is configured. Immutable.
 */
public record ControlGroup(
        @Setting(value = "foreshard", text = "Any text; another one selects other customers")
        String salt,

        @Setting(
                value = "0",
                range = "0..1",
                text = "Share of customers whose items are never migrated or prefetched, as a baseline for the benefit")
        double share)
        implements Serializable {

    public ControlGroup {
        if (!(share >= 0 && share <= 1)) {
            throw new IllegalArgumentException("control group share " + share + ": expected 0 to 1");
        }
    }

    public boolean contains(String customerId) {
        return StableHash.fraction(salt + ":" + customerId) < share;
    }
}
