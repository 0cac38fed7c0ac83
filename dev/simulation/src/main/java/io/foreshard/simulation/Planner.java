package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.Verdict;
import io.foreshard.simulation.RequestQueue.Request;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Asks for moves now and then, and for reverse moves of some that were committed. Mutable; belongs to one thread. */
final class Planner extends Actor {

    private static final long MAX_GAP_MICROS = 2_000_000;
    private static final long MAX_REGRET_MICROS = 900_000;

    private final double regret;
    private final double probation;
    private int asked;
    private boolean over;

    Planner(Cluster cluster) {
        super(cluster, new Node("planner", 0));
        this.regret = dice.oneOf(0, 0.3, 0.6);
        this.probation = dice.oneOf(0, 0.2, 0.5);
    }

    void start() {
        // A move keeps its key from being forgotten.
        afterBetween(50_000, world.forgets && !world.retires ? 4 * MAX_GAP_MICROS : MAX_GAP_MICROS / 4, this::plan);
    }

    void finish() {
        over = true;
    }

    private void plan() {
        if (over) {
            return;
        }
        ItemId item = dice.pick(cluster.items());
        List<Home> known = cluster.truth(item).homes();
        boolean stale = dice.chance(world.profile().staleMap() / 3);
        Home source = stale ? dice.pick(known) : known.getLast();
        List<PartitionId> others = cluster.stores.stream()
                .map(StoreServer::id)
                .filter(id -> !id.equals(source.partition()))
                .toList();
        request(item, source, dice.pick(others), Optional.empty());
        afterBetween(1_000, world.retires ? 3 * MAX_GAP_MICROS : MAX_GAP_MICROS, this::plan);
    }

    /** Asks for the migration of the item's whole customer to any other store. */
    void requestCustomer(ItemId item) {
        Home home = cluster.map.homeOfCustomer(item);
        List<StoreServer> others = cluster.stores.stream()
                .filter(store -> !store.id().equals(home.partition()))
                .toList();
        request(ShardMapView.wholeCustomer(item), home, dice.pick(others).id(), Optional.empty());
    }

    /** Perhaps it was a mistake. */
    void onCommit(MigrationRecord record, Home home) {
        if (!over && dice.chance(regret)) {
            PartitionId back = record.sourceHome().partition();
            Optional<String> reversed = Optional.of(record.migrationId()).filter(any -> !record.isOfCustomer());
            afterBetween(20_000, MAX_REGRET_MICROS, () -> {
                if (!over) {
                    request(record.item(), home, back, reversed);
                }
            });
        }
    }

    /** A move that the policy forbids is refused. One that is under way when the policy changes goes on. */
    void request(ItemId item, Home source, PartitionId target, Optional<String> reverses) {
        if (cluster.residency.forbids(item, target)) {
            return;
        }
        asked++;
        Verdict verdict = dice.chance(probation) && reverses.isEmpty() ? Verdict.PROBATION : Verdict.CONFIDENT;
        Instant deadline = now().plusMillis(dice.between(1_500, 6_000));
        cluster.requests.add(new Request("m" + asked, item, source, target, verdict, deadline, reverses));
    }
}
