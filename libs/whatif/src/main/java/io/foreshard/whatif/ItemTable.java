package io.foreshard.whatif;

import io.foreshard.analysis.Due;
import io.foreshard.analysis.TrackedItem;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The items that the analyzer remembers, in the place of Flink's state. A limited number of them stay objects until they are {@linkplain #pack packed}, so busy items
 * tend to hold these places. The others are packed as in RocksDB again right after each use: objects that live for a little longer would keep the garbage collector busy.
 * Not thread-safe.
 */
final class ItemTable {

    /** What is known of an item without unpacking it. */
    static final class Entry {
        final ItemId id;
        Home home;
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
    private final int maxUnpacked;
    private int unpackedCount;

    /** The one item that is unpacked beyond the limit, until the next one needs its place. */
    private @Nullable Entry surplus;

    ItemTable(int maxUnpacked) {
        this.maxUnpacked = maxUnpacked;
    }

    Optional<Entry> find(ItemId id) {
        return Optional.ofNullable(entries.get(id));
    }

    Entry add(ItemId id, Home home, Due due) {
        Entry entry = new Entry(id, home, due);
        entries.put(id, entry);
        return entry;
    }

    void remove(Entry entry) {
        pack(entry);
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
        if (surplus != null) {
            pack(surplus);
        }
        surplus = unpackedCount < maxUnpacked ? null : entry;
        TrackedItem item = entry.packed == null ? new TrackedItem() : TrackedItem.fromBytes(entry.packed);
        entry.unpacked = item;
        entry.packed = null;
        unpackedCount++;
        return item;
    }

    /** Frees the place of an item that will not be needed soon. */
    void pack(Entry entry) {
        if (entry.unpacked == null) {
            return;
        }
        try {
            entry.packed = entry.unpacked.toBytes();
        } catch (IOException e) {
            throw new UncheckedIOException("a copy in memory failed", e);
        }
        entry.unpacked = null;
        unpackedCount--;
    }
}
