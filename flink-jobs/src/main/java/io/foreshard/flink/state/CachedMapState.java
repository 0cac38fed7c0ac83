package io.foreshard.flink.state;

import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.flink.api.common.state.MapState;
import org.jspecify.annotations.Nullable;

/** A {@link MapState} behind the {@link StateCache}. Not thread-safe. */
public final class CachedMapState<K, V> {

    record EntryKey<K>(String customerId, K mapKey) {

        /** The multiplier of Fibonacci hashing puts neighbouring numbers far apart. */
        private static final int GOLDEN_RATIO = 0x9E3779B9;

        /** A record's own hash has the factor of a string's, so numbered items of numbered customers would share few hashes. */
        @Override
        public int hashCode() {
            return customerId.hashCode() * GOLDEN_RATIO + Objects.hashCode(mapKey);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof EntryKey<?> key
                    && customerId.equals(key.customerId)
                    && Objects.equals(mapKey, key.mapKey);
        }
    }

    private final MapState<K, V> state;
    private final UnpackedEntries<EntryKey<K>, V> cached;
    private final Supplier<String> currentKey;

    CachedMapState(MapState<K, V> state, UnpackedEntries<EntryKey<K>, V> cached, Supplier<String> currentKey) {
        this.state = state;
        this.cached = cached;
        this.currentKey = currentKey;
    }

    public @Nullable V get(K key) throws Exception {
        return cached.get(entryKey(key), () -> state.get(key));
    }

    public void put(K key, V value) throws Exception {
        state.put(key, value);
        cached.put(entryKey(key), value);
    }

    public void remove(K key) throws Exception {
        state.remove(key);
        cached.remove(entryKey(key));
    }

    /** Reads all entries from Flink. The cache would not notice a change through the iterator or its entries, so use {@link #put} and {@link #remove}. */
    public Iterable<Map.Entry<K, V>> entries() throws Exception {
        return state.entries();
    }

    public void clear() throws Exception {
        state.keys().forEach(key -> cached.remove(entryKey(key)));
        state.clear();
    }

    private EntryKey<K> entryKey(K key) {
        return new EntryKey<>(currentKey.get(), key);
    }
}
