package io.foreshard.simulation;

import io.foreshard.core.ItemId;
import java.time.Duration;
import java.util.Set;

/**
 * Has one store forget the keys that have ended. It keeps them for no time at all, so that nothing rests on a clock. Mutable; belongs to one thread.
 */
final class Sweeper extends Actor {

    /** Seeds with any other bug forget nothing, so that its search takes no longer. */
    static final Set<Bug> BUGS = Set.of(
            Bug.NO_VERSION_FLOOR,
            Bug.FORGETTING_LOGS_NOTHING,
            Bug.LIVE_KEY_FORGOTTEN,
            Bug.FENCED_RECORD_FORGOTTEN,
            Bug.REDIRECT_FORGOTTEN,
            Bug.CLOSED_HOME_FORGETS,
            Bug.MOVE_PINS_NOTHING,
            Bug.HANDOVER_PINS_NOTHING,
            Bug.REFUSED_ASSIGNMENT_PINS_NOTHING,
            Bug.TARGET_NOT_CLEARED,
            Bug.COPYING_HOME_FORGETS,
            Bug.COPY_LOSES_PIN);

    private final StoreServer server;
    private final long maxGapMicros;

    Sweeper(Cluster cluster, StoreServer server) {
        super(cluster, new Node("sweeper of " + server.id(), 0));
        this.server = server;
        this.maxGapMicros = (long) dice.oneOf(100_000, 600_000, 2_000_000);
    }

    void start() {
        afterBetween(0, maxGapMicros, this::sweep);
    }

    private void sweep() {
        if (!world.profile().isTurmoil()) {
            return;
        }
        for (ItemId item : cluster.values()) {
            Network.Service<Boolean> service =
                    answer -> server.forCustomer(item, "forget " + item, store -> forget(item), answer);
            call(server.node, "sweep", service, isGone -> {});
        }
        start();
    }

    private boolean forget(ItemId item) {
        boolean wasRecord = server.store.item(item).version() > 0;
        boolean isGone = !world.hasRolledBack && server.store.forgetIfDue(item, Duration.ZERO);
        if (isGone && wasRecord) {
            cluster.invariants.forgot(server, item);
        }
        return isGone;
    }
}
