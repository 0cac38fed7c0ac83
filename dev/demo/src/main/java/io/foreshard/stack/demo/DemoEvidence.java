package io.foreshard.stack.demo;

import io.foreshard.core.ItemId;
import io.foreshard.stack.demo.DemoResult.Prefetch;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * All that was seen during the replay. Immutable.
 *
 * @param seed of the run, also for the bootstrap
 * @param startMillis event time at which the replay began
 * @param endMillis event time at which it ended
 * @param served what the sidecars logged
 * @param observations what the client saw
 * @param moves what became of each migration request
 * @param prefetches the counters of all sidecars together, by event time
 */
record DemoEvidence(
        long seed,
        long startMillis,
        long endMillis,
        List<ServedAccess> served,
        List<Observation> observations,
        List<MoveObserved> moves,
        NavigableMap<Long, Prefetch> prefetches) {

    /** Returns what concerns the customers' rows in a table group. Rows are never prefetched. */
    DemoEvidence ofTables(String group) {
        Predicate<ItemId> rows = item -> item.itemId().equals(group);
        return new DemoEvidence(
                seed,
                startMillis,
                endMillis,
                served.stream().filter(access -> rows.test(access.item())).toList(),
                observations.stream()
                        .filter(seen -> rows.test(seen.access().item()))
                        .toList(),
                moves.stream().filter(move -> rows.test(move.item())).toList(),
                new TreeMap<>());
    }

    /** What was counted between two event times. */
    Prefetch prefetched(long fromMillis, long toMillis) {
        Prefetch from = at(fromMillis);
        Prefetch to = at(toMillis);
        return new Prefetch(
                to.fetched() - from.fetched(),
                to.hits() - from.hits(),
                to.beforeFirstAccess() - from.beforeFirstAccess(),
                to.wasted() - from.wasted(),
                to.refreshed() - from.refreshed());
    }

    /** What was counted over the last half. */
    Prefetch latePrefetches() {
        return prefetched(middleMillis(), Long.MAX_VALUE);
    }

    List<MoveObserved> committed() {
        return moves.stream().filter(MoveObserved::committed).toList();
    }

    /** Event time at which the last half begins. */
    long middleMillis() {
        return (startMillis + endMillis) / 2;
    }

    private Prefetch at(long eventMillis) {
        Map.Entry<Long, Prefetch> latest = prefetches.floorEntry(eventMillis);
        return latest == null ? new Prefetch(0, 0, 0, 0, 0) : latest.getValue();
    }
}
