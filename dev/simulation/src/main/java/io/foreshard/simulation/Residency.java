package io.foreshard.simulation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An operator who keeps changing a policy that forbids one store to one customer, and the executor that enforces it. Each sidecar learns of the changes in
 * their order, but late. Mutable; belongs to one thread.
 */
final class Residency extends Actor {

    private static final long MAX_GAP_MICROS = 4_000_000;
    private static final long MAX_DELIVERY_MICROS = 1_000_000;
    private static final long SCAN_MICROS = 900_000;

    private final String customerId;

    /** The forbidden store under each version of the policy. The first version is no policy. */
    private final List<Optional<PartitionId>> versions = new ArrayList<>(List.of(Optional.empty()));

    private final Map<Node, Integer> knownVersions = new HashMap<>();
    private final List<Node> sidecars = new ArrayList<>();

    Residency(Cluster cluster, String customerId) {
        super(cluster, new Node("operator", 0));
        this.customerId = customerId;
    }

    void subscribe(Node sidecar) {
        sidecars.add(sidecar);
    }

    /** The first policy may be there before the customer's first write. */
    void start() {
        if (dice.chance(0.5)) {
            versions.add(Optional.of(dice.pick(cluster.stores).id()));
            sidecars.forEach(sidecar -> knownVersions.put(sidecar, 1));
        }
        afterBetween(0, MAX_GAP_MICROS, this::change);
        after(SCAN_MICROS, this::enforce);
    }

    private void change() {
        if (!world.profile().isTurmoil()) {
            return;
        }
        Optional<PartitionId> forbidden = dice.chance(0.2)
                ? Optional.empty()
                : Optional.of(dice.pick(cluster.stores).id());
        world.log(() -> "the policy for " + customerId + " now forbids " + forbidden);
        int version = versions.size();
        versions.add(forbidden);
        sidecars.forEach(sidecar ->
                afterBetween(0, MAX_DELIVERY_MICROS, () -> knownVersions.merge(sidecar, version, Math::max)));
        afterBetween(0, MAX_GAP_MICROS, this::change);
    }

    /** Returns the store that the item must not live in, as far as this sidecar knows. */
    Optional<PartitionId> forbiddenAt(Node sidecar, ItemId item) {
        return forbidden(item, knownVersions.getOrDefault(sidecar, 0));
    }

    boolean forbids(ItemId item, PartitionId store) {
        return forbidden(item, versions.size() - 1).equals(Optional.of(store));
    }

    private Optional<PartitionId> forbidden(ItemId item, int version) {
        return item.customerId().equals(customerId) ? versions.get(version) : Optional.empty();
    }

    /** Returns any store but the forbidden one. */
    PartitionId otherThan(PartitionId forbidden) {
        return dice.pick(cluster.stores.stream()
                .map(StoreServer::id)
                .filter(id -> !id.equals(forbidden))
                .toList());
    }

    private void enforce() {
        for (ItemId item : misplaced()) {
            Home home = cluster.map.home(item);
            if (cluster.record(item).isEmpty() && !world.has(Bug.POLICY_MOVES_NOTHING)) {
                cluster.planner.request(item, home, otherThan(home.partition()), Optional.empty());
            }
        }
        after(SCAN_MICROS, this::enforce);
    }

    /** Returns the items that have a value at a home which the latest policy forbids. */
    List<ItemId> misplaced() {
        return cluster.itemsOf(customerId).stream()
                .filter(item -> forbids(item, cluster.map.home(item).partition()))
                .filter(item ->
                        cluster.truth(item).content().at(nowMillis()).value().isPresent())
                .toList();
    }
}
