package io.foreshard.simulation;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.homes.HomeGoal;

/**
 * Changes the home of one customer now and then: as a new policy does for a customer without items, and by a migration or a handover for any. It also completes what others
 * have left behind, as every sidecar does. Mutable; belongs to one thread.
 */
final class CustomerMoves extends Actor {

    private static final long FIRST_MICROS = 600_000;
    private static final long MAX_GAP_OF_MIGRATIONS_MICROS = 2_500_000;
    private static final long RECOVERY_MICROS = 700_000;

    private final ItemId item;
    private final long maxGapMicros;

    /** @param item any item of the customer */
    CustomerMoves(Cluster cluster, ItemId item) {
        super(cluster, new Node("mover of " + item.customerId(), 0));
        this.item = item;
        this.maxGapMicros = (long) dice.oneOf(400_000, 2_000_000, 8_000_000);
    }

    void start() {
        if (dice.chance(0.6) || world.migratesCustomers) {
            afterBetween(0, FIRST_MICROS, this::change);
        }
        after(RECOVERY_MICROS, this::recover);
    }

    private void change() {
        if (!world.profile().isTurmoil()) {
            return;
        }
        PartitionId wanted = dice.pick(cluster.stores).id();
        if (world.migratesCustomers && dice.chance(0.8)) {
            cluster.planner.requestCustomer(item);
            afterBetween(0, Math.min(maxGapMicros, MAX_GAP_OF_MIGRATIONS_MICROS), this::change);
            return;
        }
        HomeGoal goal = dice.chance(0.3)
                ? new HomeGoal.AllowedHome(cluster.map.homeOfCustomer(item), wanted, wanted::equals)
                : new HomeGoal.Handover(wanted, "move");
        new HomeChanger(cluster, node, item, goal).start();
        afterBetween(0, maxGapMicros, this::change);
    }

    private void recover() {
        if (ModelHomeEffects.isAnyReserved(cluster.etcd)) {
            new HomeChanger(cluster, node, item, new HomeGoal.Completion()).start();
        }
        after(RECOVERY_MICROS, this::recover);
    }
}
