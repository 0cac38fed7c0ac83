package io.foreshard.operations.kafka;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/** Keeps one value per key, for a limited number of keys: those that were published last, in whatever order they are added. Not thread-safe. */
final class LatestValues<V> {

    private final int maxKeys;
    private final BiPredicate<V, V> replaces;
    private final Map<String, Entry<V>> byKey = new HashMap<>();
    private final TreeSet<Entry<V>> byTime = new TreeSet<>(
            Comparator.<Entry<V>, Instant>comparing(Entry::published).thenComparing(Entry::key));

    private record Entry<V>(String key, Instant published, V value) {}

    /** @param replaces whether an added value takes the place of the known one, which is its second argument */
    LatestValues(int maxKeys, BiPredicate<V, V> replaces) {
        this.maxKeys = maxKeys;
        this.replaces = replaces;
    }

    /** Returns when the value was published that had to make room, if there is one. */
    Optional<Instant> add(String key, Instant published, V value) {
        Entry<V> known = byKey.get(key);
        if (known != null) {
            if (!replaces.test(value, known.value())) {
                return Optional.empty();
            }
            byTime.remove(known);
        }
        Entry<V> entry = new Entry<>(key, published, value);
        byKey.put(key, entry);
        byTime.add(entry);
        return byKey.size() > maxKeys ? Optional.of(removeOldest()) : Optional.empty();
    }

    void removeBefore(Instant time) {
        while (!byTime.isEmpty() && byTime.first().published().isBefore(time)) {
            removeOldest();
        }
    }

    private Instant removeOldest() {
        Entry<V> oldest = byTime.first();
        byTime.remove(oldest);
        byKey.remove(oldest.key());
        return oldest.published();
    }

    void clear() {
        byKey.clear();
        byTime.clear();
    }

    /** Returns the values with the oldest first. */
    List<V> list() {
        return byTime.stream().map(Entry::value).toList();
    }
}
