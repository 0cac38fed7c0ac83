package io.foreshard.sidecar.regional;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.foreshard.sidecar.items.Key;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Gathers the uses of the region's own items. Their notes matter only when an item leaves, so they go to Redis in batches, and rarely for the same item.
 * A batch goes out once per second, and a note is renewed after ten minutes at the latest. These notes are the first to go when the index is short of memory.
 * Thread-safe.
 */
final class LocalUses {

    /** A batch is one script, which keeps Redis from answering reads. An item that finds no room is noted at its next use. */
    private static final int MAX_PER_BATCH = 1000;

    private static final int MAX_REMEMBERED = 20_000;
    private static final Duration MAX_RENEWAL_PAUSE = Duration.ofMinutes(10);

    private final Cache<Key, Boolean> recent;
    private final Set<Key> unsent = new HashSet<>();

    LocalUses(Duration lifetime) {
        this.recent = Caffeine.newBuilder()
                .maximumSize(MAX_REMEMBERED)
                .expireAfterWrite(Collections.min(List.of(lifetime.dividedBy(10), MAX_RENEWAL_PAUSE)))
                .executor(Runnable::run)
                .build();
    }

    void add(Key key) {
        if (recent.getIfPresent(key) == null) {
            addNew(key);
        }
    }

    private synchronized void addNew(Key key) {
        if (unsent.size() < MAX_PER_BATCH) {
            unsent.add(key);
            recent.put(key, true);
        }
    }

    /** Forgets an item, and returns whether it was used recently. */
    synchronized boolean remove(Key key) {
        boolean wasUnsent = unsent.remove(key);
        return recent.asMap().remove(key) != null || wasUnsent;
    }

    synchronized boolean hasUnsent() {
        return !unsent.isEmpty();
    }

    synchronized List<Key> takeUnsent() {
        List<Key> taken = List.copyOf(unsent);
        unsent.clear();
        return taken;
    }
}
