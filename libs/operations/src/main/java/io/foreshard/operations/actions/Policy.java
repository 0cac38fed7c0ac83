package io.foreshard.operations.actions;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A placement policy in force. Immutable.
 *
 * @param customers a pattern
 * @param items a pattern
 * @param regions where the data may be; absent for anywhere
 * @param excluded whether the items are neither moved nor prefetched
 * @param demands what it demands, in words
 */
public record Policy(
        String name,
        String customers,
        String items,
        @Nullable List<String> regions,
        @Nullable String pinnedPartition,
        boolean excluded,
        @Nullable Instant updated,
        String demands) {}
