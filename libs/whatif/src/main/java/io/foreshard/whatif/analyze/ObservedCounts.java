package io.foreshard.whatif.analyze;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.window.WindowSize;
import io.foreshard.whatif.Access;
import io.foreshard.whatif.AccessLog;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The accesses of one item as the log has them. The analyzer's own history cannot serve for charts and checks, because it clips bursts. */
record ObservedCounts(List<Access> accesses) {

    /** Returns those of the wanted items, in the order of their ids. */
    static SortedMap<ItemId, ObservedCounts> of(AccessLog log, Collection<ItemId> wanted) {
        Map<ItemId, ObservedCounts> items = new HashMap<>();
        wanted.forEach(item -> items.put(item, new ObservedCounts(new ArrayList<>())));
        for (Access access : log.accesses()) {
            ObservedCounts item = items.get(access.item());
            if (item != null) {
                item.accesses.add(access);
            }
        }
        return new TreeMap<>(items);
    }

    long firstMillis() {
        return accesses.get(0).timestampMillis();
    }

    /** Counts the accesses in so many windows from a time on. A region without any is left out. */
    SortedMap<Region, int[]> perWindow(long fromMillis, WindowSize size, int windows) {
        SortedMap<Region, int[]> counts = new TreeMap<>();
        for (Access access : accesses.subList(indexOf(fromMillis), indexOf(fromMillis + windows * size.millis()))) {
            int window = (int) ((access.timestampMillis() - fromMillis) / size.millis());
            counts.computeIfAbsent(access.region(), unseen -> new int[windows])[window]++;
        }
        return counts;
    }

    /** Returns the index of the first access at or after a time. */
    private int indexOf(long millis) {
        int low = 0;
        int high = accesses.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (accesses.get(middle).timestampMillis() < millis) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
