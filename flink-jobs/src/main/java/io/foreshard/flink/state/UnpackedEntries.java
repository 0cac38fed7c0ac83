package io.foreshard.flink.state;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import org.jspecify.annotations.Nullable;

/**
 * The cached entries of one state. Caffeine admits by frequency, so the pass over all items at the end of a window does not displace the busy ones. The values
 * are soft references, because their size varies a hundredfold and a small heap must not run out. Not thread-safe.
 */
final class UnpackedEntries<K, V> {

    /** Reads one entry from Flink. */
    interface BackendRead<V> {
        @Nullable
        V read() throws Exception;
    }

    private enum Caching {
        UNDECIDED,
        ON,
        OFF
    }

    private final Cache<K, V> entries;
    private Caching caching;

    UnpackedEntries(int capacity) {
        entries = Caffeine.newBuilder()
                .maximumSize(capacity)
                .softValues()
                .executor(Runnable::run)
                .build();
        caching = capacity == 0 ? Caching.OFF : Caching.UNDECIDED;
    }

    @Nullable
    V get(K key, BackendRead<V> backend) throws Exception {
        V cached = caching == Caching.ON ? entries.getIfPresent(key) : null;
        if (cached != null) {
            return cached;
        }
        V stored = backend.read();
        if (stored != null) {
            decideOnce(stored, backend);
            put(key, stored);
        }
        return stored;
    }

    /**
     * A backend that returns the same object twice keeps its state on the heap, and needs no cache. A cache would even harm it: that backend copies an entry on
     * the first read during a checkpoint, so that the operator does not change what is being written.
     */
    @SuppressWarnings("ReferenceEquality")
    private void decideOnce(V stored, BackendRead<V> backend) throws Exception {
        if (caching == Caching.UNDECIDED) {
            caching = backend.read() == stored ? Caching.OFF : Caching.ON;
        }
    }

    @SuppressWarnings("ReferenceEquality") // an entry that was changed in place is cached already
    void put(K key, V value) {
        if (caching == Caching.ON && entries.policy().getIfPresentQuietly(key) != value) {
            entries.put(key, value);
        }
    }

    void remove(K key) {
        entries.invalidate(key);
    }
}
