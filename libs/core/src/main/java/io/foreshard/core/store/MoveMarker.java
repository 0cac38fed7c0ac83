package io.foreshard.core.store;

import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import java.util.Optional;

/** Takes the place of the home in a store's record of a customer, while the customer migrates. The stores' scripts have the same names. */
public enum MoveMarker {
    /** The source is still the home, and notes which keys are written. It forgets no key, and tracks none for caches. */
    COPYING("copying-for-move"),
    /** The same for a customer that lives there by the default rule, whose epoch may change meanwhile. */
    COPYING_BY_RULE("copying-by-rule"),
    FROZEN("frozen-for-move"),
    /** The target is receiving the keys. The record has the epoch of the attempt. */
    SHADOW("shadow-for-move"),
    /** The target has all keys, and serves clients that have the epoch of the attempt. */
    PREPARED("prepared-for-move");

    private static final MoveMarker[] ALL = values();

    private final String home;

    MoveMarker(String home) {
        this.home = home;
    }

    public Home at(long epoch) {
        return new Home(new PartitionId(home), epoch);
    }

    public static Optional<MoveMarker> of(Optional<Home> record) {
        return record.isEmpty()
                ? Optional.empty()
                : named(record.get().partition().name());
    }

    public static Optional<MoveMarker> named(String home) {
        for (MoveMarker marker : ALL) {
            if (marker.home.equals(home)) {
                return Optional.of(marker);
            }
        }
        return Optional.empty();
    }

    public boolean isAtSource() {
        return this != SHADOW && this != PREPARED;
    }
}
