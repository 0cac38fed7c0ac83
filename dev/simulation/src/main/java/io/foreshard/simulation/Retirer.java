package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.homes.HomeGoal;
import io.foreshard.core.retirement.Retirement;
import io.foreshard.core.retirement.RetirementCandidates;
import io.foreshard.core.store.Horizon;
import io.foreshard.core.store.RecordRemoval;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * An executor that believes to be elected: it searches the stores, retires what they propose, and raises their horizons. It keeps ended keys for no time at
 * all, and does not wait for its earlier rounds, so that these overlap. Mutable; belongs to one thread.
 */
final class Retirer extends Actor {
    /** Seeds with any other bug retire nothing, so that its search takes no longer. */
    static final Set<Bug> BUGS = Set.of(
            Bug.LATE_COMMAND_PASSES_HORIZON,
            Bug.LATE_HOME_PASSES_HORIZON,
            Bug.FENCE_REMOVED_ABOVE_HORIZON,
            Bug.HORIZON_PASSES_OPEN_RESERVATION,
            Bug.LATE_FORGETTING_OBEYED,
            Bug.RETIRED_WITHOUT_FREEZE,
            Bug.LIVE_KEY_RETIRED,
            Bug.RETIREMENT_RAISES_NO_FLOOR,
            Bug.MARKS_IGNORED,
            Bug.CUSTOMER_RETIRED_AWAY_FROM_RULE,
            Bug.RETIRED_ENTRY_RESTORED,
            Bug.AUDIT_IGNORES_RETIREMENTS,
            Bug.OLD_COPY_RAISES_NO_FLOOR);

    private final long maxGapMicros = (long) dice.oneOf(200_000, 500_000, 1_500_000);

    private boolean begins = true;

    Retirer(Cluster cluster) {
        super(cluster, new Node("retirer", 0));
    }

    /** Without new retirements, it still ends the open one. */
    void beginNewOnes(boolean wanted) {
        begins = wanted;
    }

    void start() {
        afterBetween(0, maxGapMicros, this::round);
    }

    private void round() {
        start();
        if (cluster.retirements.head().isOpen()) {
            if (dice.chance(0.5)) {
                new RetirementRun(cluster, node, Retirement.ofOpenOne(Retirement.Goal.FINISH)).perform();
            }
        } else if (begins) {
            cluster.stores.forEach(this::search);
        }
        if (begins) {
            askEtcd("read the horizon of moves", this::horizonOfMoves, this::raise);
        }
    }

    private Horizon horizonOfMoves() {
        return cluster.retirements.head().horizonOfMoves(cluster.etcd.revision(), cluster.records());
    }

    private void raise(Horizon horizon) {
        for (StoreServer server : cluster.stores) {
            ask(server.node, "raise " + horizon, () -> server.store.raiseHorizon(horizon), raised -> {});
        }
    }

    private void search(StoreServer server) {
        Network.Service<RecordRemoval.Page> service = answer -> server.whenDrained(() -> {
            answer.accept(server.store.removal().search("", 1, Duration.ZERO));
        });
        call(server.node, "search", service, this::retire);
    }

    private void retire(RecordRemoval.Page found) {
        if (!begins) {
            return;
        }
        found.customers().forEach(this::returnToRule);
        if (!found.keys().isEmpty() || (!found.customers().isEmpty() && dice.chance(0.5))) {
            // A store's answer may be old by the time of the freeze.
            List<ItemId> keys = dice.chance(0.2) ? cluster.values() : found.keys();
            var candidates = new RetirementCandidates(keys, found.customers(), Long.MAX_VALUE);
            new RetirementRun(cluster, node, Retirement.of(candidates)).perform();
        }
    }

    private void returnToRule(String customerId) {
        ItemId item = cluster.itemsOf(customerId).get(0);
        PartitionId byRule = cluster.map.rule().homeOf(customerId).partition();
        Home present = cluster.map.homeOfCustomer(item);
        if (!present.partition().equals(byRule) && !world.has(Bug.CUSTOMER_RETIRED_AWAY_FROM_RULE)) {
            long revision =
                    cluster.etcd.unchanged(ShardMapView.customerKey(item)).modified();
            new HomeChanger(cluster, node, item, new HomeGoal.RuleHome(byRule, revision)).start();
        }
    }
}
