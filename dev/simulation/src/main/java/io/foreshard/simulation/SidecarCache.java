package io.foreshard.simulation;

import io.foreshard.core.ItemId;
import io.foreshard.core.StableHash;
import io.foreshard.core.access.Floors;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.access.Staleness;
import io.foreshard.core.access.Watermark;
import io.foreshard.core.store.ChangeLogPage;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.ItemValue;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The process-local cache of one sidecar: core's floors decide what goes in, core's watermarks what comes out. Mutable;
 * belongs to one thread.
 */
final class SidecarCache {

    static final Duration BOUND = Duration.ofMillis(1_200);
    private static final int[] SLOTS = {1, 2, 16};

    final long clockSkewMillis;
    private final Cluster cluster;
    private final World world;
    private final Floors floors;
    private final Staleness staleness;
    private final Map<ItemId, Copy> copies = new HashMap<>();
    private final Map<ItemId, ItemVersion> highest = new HashMap<>();

    /** @param asOfMillis clock time before the home was asked */
    record Copy(Optional<ItemValue> value, ItemVersion itemVersion, long asOfMillis, Watermark watermark) {
        boolean isNewerThan(Copy other) {
            return other.itemVersion.mayPrecede(itemVersion)
                    || (itemVersion.equals(other.itemVersion) && asOfMillis > other.asOfMillis);
        }
    }

    SidecarCache(Cluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.clockSkewMillis = 2 * world.profile().skewMillis() + 1;
        this.floors = new Floors(SLOTS[world.dice.below(SLOTS.length)], clockSkewMillis);
        this.staleness = new Staleness(BOUND, Duration.ofMillis(clockSkewMillis));
    }

    /** What may be served without asking anybody. */
    Optional<Copy> peek(ItemId item, long nowMillis) {
        return Optional.ofNullable(copies.get(item))
                .filter(copy -> watermarkOf(copy).vouchesFor(copy.asOfMillis(), staleness.oldestMillis(nowMillis)));
    }

    /** An item without a record may be created at another home. */
    private static Watermark watermarkOf(Copy copy) {
        return ForgettingRules.hasRecord(copy.itemVersion().version()) ? copy.watermark() : Watermark.NONE;
    }

    long token(ItemId item) {
        return floors.token(hash(item));
    }

    /** The home answered this to a read that began after the token was taken. */
    void fill(ItemId item, Copy copy, long token, long nowMillis, Bug uncheckedWith) {
        floors.confirm(hash(item), copy.itemVersion(), nowMillis, token);
        boolean admitted = floors.admitsFill(hash(item), copy.itemVersion(), token) || world.has(uncheckedWith);
        Copy held = copies.get(item);
        if (admitted && (held == null || copy.isNewerThan(held))) {
            neverBack(item, copy.itemVersion());
            copies.put(item, copy);
        } else {
            dropBelow(item, copy.itemVersion());
        }
    }

    private void neverBack(ItemId item, ItemVersion itemVersion) {
        ItemVersion before = highest.getOrDefault(item, itemVersion);
        if (cluster.truth(item).isBelow(itemVersion, before)) {
            throw new Violation(
                    "a cache entry never goes back",
                    "a fill of " + item + " with " + itemVersion + " after one with " + before);
        }
        highest.put(item, itemVersion);
    }

    boolean holds(ItemId item) {
        return copies.containsKey(item);
    }

    /** This process wrote this state. */
    void wrote(ItemId item, ItemVersion itemVersion, long token, long nowMillis) {
        floors.confirm(hash(item), itemVersion, nowMillis, token);
        dropBelow(item, itemVersion);
    }

    /** Somebody wrote this state, or the home at this epoch is about to change. */
    void changed(ChangeLogPage.Entry change, long nowMillis) {
        ItemId item = change.item();
        ItemVersion itemVersion = new ItemVersion(change.epoch(), change.version());
        if (change.kind() == ChangeLogPage.Kind.FREEZE) {
            floors.close(hash(item), itemVersion, nowMillis);
            copies.computeIfPresent(
                    item, (key, held) -> held.itemVersion().epoch() <= itemVersion.epoch() ? null : held);
        } else {
            floors.raise(hash(item), itemVersion, nowMillis);
            dropBelow(item, itemVersion);
        }
    }

    private void dropBelow(ItemId item, ItemVersion itemVersion) {
        copies.computeIfPresent(item, (key, held) -> held.itemVersion().mayPrecede(itemVersion) ? null : held);
    }

    private static long hash(ItemId item) {
        return StableHash.of(item.key());
    }
}
