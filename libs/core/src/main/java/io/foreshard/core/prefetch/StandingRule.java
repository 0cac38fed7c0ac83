package io.foreshard.core.prefetch;

import io.foreshard.core.Setting;
import java.io.Serializable;
import java.time.Duration;

/**
 * Predicts that a region which has used an item lately will read it again. The region therefore keeps a <em>standing copy</em>, and fetches it again after a
 * change. The same rule decides in a sidecar and in the benchmark. Immutable.
 */
public record StandingRule(
        @Setting(
                value = "7d",
                range = "0s..90d",
                text = "How long a region keeps a distant item after its last use; 0s turns standing copies off")
        Duration lifetime,

        @Setting(
                value = "8",
                range = "0..1000",
                text = "How often a copy is fetched again after a change although nobody reads it")
        int refreshes,

        @Setting(
                key = "memory",
                value = "64MiB",
                range = "64KiB..1024GiB",
                text = "Memory that standing copies and their index may take in the region's cache")
        long memoryBytes)
        implements Serializable {

    /** An item is fetched at most once in this time, so that rapid changes share a fetch. */
    public static final long MERGE_MILLIS = 1000;

    /** Locks, tokens and rate windows end before a copy could pay. */
    private static final long SHORT_LIFE_MILLIS = 60_000;

    public boolean isOn() {
        return !lifetime.isZero();
    }

    /** Returns whether an item that ends at this time is worth a standing copy. */
    public static boolean livesLongEnough(long endMillis, long nowMillis) {
        return endMillis > nowMillis + SHORT_LIFE_MILLIS;
    }

    /** Returns whether a value is small enough. One large value must not displace all others. */
    public boolean fits(long valueBytes) {
        return valueBytes < memoryBytes / 10;
    }

    public boolean keeps(long lastUseMillis, long nowMillis) {
        return nowMillis < lastUseMillis + lifetime.toMillis();
    }

    /** Returns whether a changed item is fetched again. */
    public boolean fetchesAgain(long lastUseMillis, int unreadRefreshes, long nowMillis) {
        return keeps(lastUseMillis, nowMillis) && unreadRefreshes < refreshes;
    }
}
