package io.foreshard.sidecar.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.store.ItemValue;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;

/**
 * Decides whether a bounded read loads a large collection for the caches, or asks its home for a few elements. Loading pays only if the value is read often before
 * its next change. So once a copy is outdated, it is loaded again only after the partial reads of one version have cost about as much. Thread-safe.
 */
public final class LargeCollections {

    private static final long MIN_BYTES = 64 << 10;

    /** A partial read costs about as much as loading this many bytes. */
    private static final long BYTES_PER_READ = 16 << 10;

    private static final int MAX_KEYS = 4_096;

    private final ReadPath reads;
    private final Cache<Key, Use> uses =
            Caffeine.newBuilder().maximumSize(MAX_KEYS).build();

    private record Use(ItemVersion version, long bytesToPay) {}

    public LargeCollections(ReadPath reads) {
        this.reads = reads;
    }

    /** A key with {@code staleIfError} always needs its copy. */
    public boolean isReadInPart(Key key, long nowMillis) {
        Use use = uses.getIfPresent(key);
        return use != null
                && use.bytesToPay() > 0
                && reads.cached(key, nowMillis) == null
                && !reads.hasStaleIfError(key);
    }

    /** Takes note of what has answered a bounded read of elements. */
    public void note(ItemCopy copy) {
        Use fresh = new Use(copy.itemVersion(), copy.size());
        if (copy.size() < MIN_BYTES) {
            uses.invalidate(copy.key());
        } else if (copy.value() instanceof ItemValue.Excerpt) {
            uses.asMap()
                    .merge(
                            copy.key(),
                            fresh,
                            (earlier, _) -> earlier.version().equals(fresh.version())
                                    ? new Use(earlier.version(), earlier.bytesToPay() - BYTES_PER_READ)
                                    : fresh);
        } else {
            uses.put(copy.key(), fresh);
        }
    }
}
