package io.foreshard.core.homes;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a change has learned of the customer's items, and which records follow from that. Immutable.
 *
 * @param atPresent the items that the present home has listed
 * @param isFinal whether the present home had closed before it listed them
 * @param entries the items' own entries in the map
 * @param atNext the items that the next home has listed
 */
record KnownItems(List<ItemId> atPresent, boolean isFinal, Map<ItemId, Home> entries, List<ItemId> atNext) {

    static final KnownItems NONE = listed(List.of(), false);

    static KnownItems listed(List<ItemId> atPresent, boolean isFinal) {
        return new KnownItems(atPresent, isFinal, Map.of(), List.of());
    }

    KnownItems withEntries(Map<ItemId, Home> read) {
        return new KnownItems(atPresent, isFinal, read, atNext);
    }

    KnownItems withAtNext(List<ItemId> listed) {
        return new KnownItems(atPresent, isFinal, entries, listed);
    }

    /** Returns the items that the present home may own. */
    List<ItemId> stayingAt(Home present) {
        return atPresent.stream()
                .filter(item -> entries.getOrDefault(item, present).partition().equals(present.partition()))
                .toList();
    }

    /** The entries count too, since a Redis store of the first release forgot the items that had moved away. */
    List<ItemId> unknownAtNext() {
        Set<ItemId> unknown = new LinkedHashSet<>(atPresent);
        unknown.addAll(entries.keySet());
        atNext.forEach(unknown::remove);
        return List.copyOf(unknown);
    }

    List<ItemId> withoutEntry() {
        return atPresent.stream().filter(item -> !entries.containsKey(item)).toList();
    }
}
