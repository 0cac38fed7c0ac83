package io.foreshard.configuration;

import io.foreshard.core.Setting;
import java.io.Serializable;
import java.time.Duration;

/** How the shard map is kept. Immutable. */
public record ShardMapConfiguration(
        @Setting(
                value = "1000000",
                range = "1..100000000",
                text = "Entries of the shard map that a sidecar keeps in memory, up to a 12th of its heap")
        int localEntries,

        @Setting(
                value = "1m",
                range = "1s..1d",
                text = "How long a store keeps the receipt of a batch of writes, for a sidecar that has got no answer")
        Duration operationRetryWindow,

        @Setting(
                value = "local",
                text =
                        "Where a new customer is created: local (in the region of its first write) or hash (spread over all"
                                + " partitions, which suits an import from one place)")
        FirstHome firstHome,

        @Setting(
                value = "1h",
                range = "1s..365d",
                text =
                        "How long a store keeps the record of a key that has expired or was deleted, but at least for operationRetryWindow")
        Duration forgetAfter)
        implements Serializable {

    /** Where a new customer is created, unless a policy forbids that. */
    public enum FirstHome {
        /** In the region of the sidecar that gets its first write. */
        LOCAL,
        /** Where the default rule says. */
        HASH
    }

    /** With the defaults for where items are created. */
    public ShardMapConfiguration(int localEntries, Duration operationRetryWindow) {
        this(localEntries, operationRetryWindow, FirstHome.LOCAL, Duration.ofHours(1));
    }

    /** Returns how long the record of an ended key is kept. A file with a long retry window need not give {@code forgetAfter}. */
    public Duration keptAfterEnd() {
        return forgetAfter.compareTo(operationRetryWindow) < 0 ? operationRetryWindow : forgetAfter;
    }
}
