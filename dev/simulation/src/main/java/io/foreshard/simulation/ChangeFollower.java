package io.foreshard.simulation;

import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Watermark;
import io.foreshard.core.store.ChangeLogPage;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Follows all change feeds for one sidecar: drops what was overwritten and moves the watermarks on. After a gap it starts at
 * the end again. Mutable; belongs to one thread.
 */
final class ChangeFollower extends Actor {

    private static final long MAX_POLL_MICROS = 250_000;

    private final SidecarCache cache;
    private final ModelRefresher refresher;
    private final Map<ChangeFeed, Integer> offsets = new LinkedHashMap<>();
    private final Map<PartitionId, Watermark> watermarks = new HashMap<>();

    ChangeFollower(Cluster cluster, Node node, SidecarCache cache, ModelRefresher refresher) {
        super(cluster, node);
        this.cache = cache;
        this.refresher = refresher;
        cluster.stores.forEach(store -> watermarks.put(store.id(), new Watermark()));
        gap();
        later();
    }

    Watermark watermark(PartitionId partition) {
        return watermarks.getOrDefault(partition, Watermark.NONE);
    }

    private void later() {
        afterBetween(5_000, MAX_POLL_MICROS, this::poll);
    }

    private void poll() {
        later();
        if (dice.chance(world.profile().loss() / 2)) {
            gap();
            return;
        }
        offsets.replaceAll((feed, offset) -> {
            feed.topic.subList(offset, feed.topic.size()).forEach(page -> accept(feed, page));
            return feed.topic.size();
        });
    }

    /** What was published until now may have been missed. */
    private void gap() {
        world.log(() -> node + " begins to follow the changes anew");
        cluster.feeds.forEach(feed -> offsets.put(feed, feed.topic.size()));
        watermarks.values().forEach(watermark -> watermark.followFrom(nowMillis() + cache.clockSkewMillis));
    }

    private void accept(ChangeFeed feed, ChangeLogPage page) {
        for (ChangeLogPage.Entry change : page.entries()) {
            cache.changed(change, nowMillis());
            if (!cache.holds(change.item())) {
                refresher.dropped(change.item());
            }
        }
        if (!page.full()) {
            watermark(feed.store.id()).advance(page.asOfMillis());
        }
    }
}
