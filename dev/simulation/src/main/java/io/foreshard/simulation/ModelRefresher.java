package io.foreshard.simulation;

import io.foreshard.core.ItemId;
import io.foreshard.core.prefetch.StandingRule;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Fetches a sidecar's copies again after their items have changed, by core's {@link StandingRule}. Its reads race with writes, moves and faults like those of
 * clients. The region's Redis is not modelled. Mutable; belongs to one thread.
 */
final class ModelRefresher extends Actor {

    private static final StandingRule RULE = new StandingRule(Duration.ofSeconds(5), 3, Long.MAX_VALUE);
    private static final long MAX_DELAY_MICROS = 300_000;

    private final Consumer<ItemId> fetch;
    private final Map<ItemId, Use> uses = new HashMap<>();
    private final Set<ItemId> due = new HashSet<>();

    private record Use(long atMillis, int unreadRefreshes) {}

    ModelRefresher(Cluster cluster, Node node, Consumer<ItemId> fetch) {
        super(cluster, node);
        this.fetch = fetch;
    }

    void used(ItemId item) {
        uses.put(item, new Use(nowMillis(), 0));
    }

    /** A change has left the cache without this item. Rapid changes share a fetch. */
    void dropped(ItemId item) {
        Use use = uses.get(item);
        if (world.refreshes
                && use != null
                && RULE.fetchesAgain(use.atMillis(), use.unreadRefreshes(), nowMillis())
                && due.add(item)) {
            uses.put(item, new Use(use.atMillis(), use.unreadRefreshes() + 1));
            afterBetween(0, MAX_DELAY_MICROS, () -> {
                due.remove(item);
                world.log(() -> node + " refreshes its copy of " + item);
                fetch.accept(item);
            });
        }
    }
}
