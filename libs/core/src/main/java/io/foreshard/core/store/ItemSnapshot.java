package io.foreshard.core.store;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * One version of an item, complete enough to travel.
 *
 * @param value absent for a tombstone
 * @param version at least 1
 * @param expiresAtMillis absolute, if it expires
 */
public record ItemSnapshot(Optional<ItemValue> value, long version, OptionalLong expiresAtMillis) {
    public ItemSnapshot {
        if (version < 1) {
            throw new IllegalArgumentException("version " + version + ": expected at least 1");
        }
    }

    /** Whether it stands for rows that the target has to fetch, which may fail for reasons of their own. */
    public boolean isOfRows() {
        return value.filter(ItemValue.RowsValue.class::isInstance).isPresent();
    }

    /** Whether value and expiry are the same, whatever the version. */
    public boolean hasContentOf(ItemSnapshot other) {
        return value.equals(other.value) && expiresAtMillis.equals(other.expiresAtMillis);
    }

    /** What has to be sent with it, roughly. */
    public long bytes() {
        return value.map(ItemValue::size).orElse(0L);
    }
}
