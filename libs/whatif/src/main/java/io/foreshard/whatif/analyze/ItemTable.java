package io.foreshard.whatif.analyze;

import static java.util.Objects.requireNonNull;

import io.foreshard.analysis.Due;
import io.foreshard.analysis.TrackedItem;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The items that the analyzer remembers, in the place of Flink's state. Only the recently used ones are kept as objects. The others are packed as they are in
 * RocksDB, which takes a tenth of the memory. Not thread-safe.
 */
final class ItemTable {

    static final int MAX_UNPACKED = 20_000;

    /** What is known of an item without unpacking it. */
    static final class Entry {
        final ItemId id;
        final Home home;
        Due due;

        /** Whether its windows stay open until it is needed again. */
        boolean dormant;

        private @Nullable TrackedItem unpacked;
        private byte @Nullable [] packed;

        private Entry(ItemId id, Home home, Due due) {
            this.id = id;
            this.home = home;
            this.due = due;
        }
    }

    private final Map<ItemId, Entry> entries = new HashMap<>();
    private final Queue<Entry> unpacked = new ArrayDeque<>();

    Optional<Entry> find(ItemId id) {
        return Optional.ofNullable(entries.get(id));
    }

    Entry add(ItemId id, Home home, Due due) {
        Entry entry = new Entry(id, home, due);
        entries.put(id, entry);
        return entry;
    }

    void remove(Entry entry) {
        entries.remove(entry.id);
    }

    /** Returns all items in the order of their ids. */
    List<Entry> sorted() {
        return entries.values().stream()
                .sorted(Comparator.comparing(entry -> entry.id))
                .toList();
    }

    /** Returns an item's state, which may be changed until the next call. */
    TrackedItem open(Entry entry) {
        try {
            return entry.unpacked != null ? entry.unpacked : unpack(entry);
        } catch (IOException e) {
            throw new UncheckedIOException("a copy in memory failed", e);
        }
    }

    private TrackedItem unpack(Entry entry) throws IOException {
        if (unpacked.size() == MAX_UNPACKED) {
            Entry oldest = unpacked.remove();
            oldest.packed = requireNonNull(oldest.unpacked).toBytes();
            oldest.unpacked = null;
        }
        TrackedItem item = entry.packed == null ? new TrackedItem() : TrackedItem.fromBytes(entry.packed);
        entry.unpacked = item;
        entry.packed = null;
        unpacked.add(entry);
        return item;
    }
}
