package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.store.Role;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The last act of a seed: an item moves once more, and its home returns to a state that lacks a move, as after a restore or the promotion of a lagging standby.
 * The guarantees on writes do not hold for such a store, which is why this comes after all other checks. What must still hold is that no executor deletes the
 * last copy. Mutable; belongs to one thread.
 */
final class ItemRollback {

    /** This is several times the longest cooldown. */
    private static final long WATCHED_MICROS = 4_000_000;

    private final Cluster cluster;
    private final World world;
    private final Map<StoreServer, Map<ItemId, ModelItem>> backups = new HashMap<>();

    ItemRollback(Cluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
    }

    void backUp() {
        for (StoreServer store : cluster.stores) {
            Map<ItemId, ModelItem> items = new HashMap<>();
            cluster.items()
                    .forEach(item -> items.put(item, store.store.item(item).copy()));
            backups.put(store, items);
        }
    }

    /** The cluster must be quiet. Either the source goes back while the target has a shadow, or the target goes back during the cooldown. */
    void run() {
        ItemId item = world.dice.pick(cluster.items());
        Home before = cluster.map.home(item);
        StoreServer source = cluster.store(before.partition());
        StoreServer target = world.dice.pick(
                cluster.stores.stream().filter(store -> store != source).toList());
        cluster.planner.request(item, before, target.id(), Optional.empty());
        if (world.dice.chance(0.3)) {
            if (runUntil(() -> target.store.item(item).own().role() == Role.SHADOW) && restore(source, item)) {
                watch(item);
            }
        } else if (runUntil(() -> cooling(item).isPresent()) && restore(target, item)) {
            if (world.dice.chance(0.5)) {
                Optional<String> reversed =
                        cooling(item).map(stored -> stored.record().migrationId());
                cluster.planner.request(item, cluster.map.home(item), source.id(), reversed);
            }
            watch(item);
        }
    }

    private Optional<StoredRecord> cooling(ItemId item) {
        return cluster.record(item).filter(stored -> stored.record().state() == MigrationState.COOLDOWN);
    }

    /** Returns whether the home has lost a move or the whole item, and another store still has all of the data. */
    private boolean restore(StoreServer home, ItemId item) {
        ModelItem backup = backups.getOrDefault(home, Map.of()).get(item);
        if (backup == null || !losesMove(backup, home, item)) {
            return false;
        }
        world.log(() -> home.id() + " returns to an earlier state of " + item + ": " + backup.own());
        world.hasRolledBack = true;
        home.store.restore(backup);
        boolean isKept = !keepers(item).isEmpty();
        world.tally.rolledBack += isKept ? 1 : 0;
        return isKept;
    }

    private boolean losesMove(ModelItem backup, StoreServer home, ItemId item) {
        return home.id().equals(cluster.map.home(item).partition())
                && (backup.version() == 0
                        || backup.effective().epoch() < cluster.map.home(item).epoch());
    }

    private void watch(ItemId item) {
        if (runUntil(() -> keepers(item).isEmpty())) {
            throw new Violation("the last copy is never deleted", "no store has all of " + item + " any more");
        }
    }

    private List<StoreServer> keepers(ItemId item) {
        Truth truth = cluster.truth(item);
        return cluster.stores.stream()
                .filter(store -> hasAll(truth, store.store.item(item)))
                .toList();
    }

    private static boolean hasAll(Truth truth, ModelItem held) {
        return ModelRows.isOf(truth.item)
                ? held.rows().orders().containsAll(truth.orders)
                : held.version() == truth.version();
    }

    /** Returns whether the condition has come true in time. */
    private boolean runUntil(BooleanSupplier condition) {
        long untilMicros = world.scheduler.nowMicros() + WATCHED_MICROS;
        while (!condition.getAsBoolean()) {
            if (!world.scheduler.step(untilMicros)) {
                return false;
            }
        }
        return true;
    }
}
