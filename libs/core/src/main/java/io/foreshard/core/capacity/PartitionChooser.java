package io.foreshard.core.capacity;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.StableHash;
import io.foreshard.core.Topology;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Chooses a partition, for new customers and for every kind of move. It leaves out those that cannot take the item, and draws among the others of one region in
 * proportion to their free capacity, so that a new partition fills.
 *
 * <p>The draw is weighted rendezvous hashing of the customer (Schindelhauer and Schomaker 2005). So a customer's items stay together, processes that know the
 * same sizes choose alike, and a burst of customers does not all go to the emptiest partition. Immutable, if the function is.
 *
 * @param headroom share of its capacity from which on a partition takes nothing
 * @param states a partition without one is taken to be empty and healthy
 */
public record PartitionChooser(
        Topology topology, double headroom, Function<PartitionId, Optional<PartitionState>> states) {

    /** Keeps the first few bytes of empty partitions from deciding everything. */
    private static final double MIN_FREE_BYTES = 1 << 16;

    /** Returns a chooser to which all partitions are empty and healthy. */
    public static PartitionChooser ignoringStates(Topology topology) {
        return new PartitionChooser(topology, 1, partition -> Optional.empty());
    }

    /** Returns a partition of the nearest region in which an allowed one takes the item, or empty if there is none. */
    public Optional<PartitionId> nearest(ItemId item, Region from, Predicate<PartitionId> isAllowed) {
        return topology.regions().stream()
                .sorted(Comparator.comparing((Region region) -> !region.equals(from))
                        .thenComparingDouble(region -> topology.roundTripMillis(from, region)))
                .flatMap(region -> within(item, region, isAllowed).stream())
                .findFirst();
    }

    /** Returns an allowed partition of this region that takes the item, or empty if there is none. */
    public Optional<PartitionId> within(ItemId item, Region region, Predicate<PartitionId> isAllowed) {
        List<PartitionId> candidates = topology.partitionsFor(item, region).stream()
                .filter(isAllowed.and(this::accepts))
                .toList();
        return draw(item.customerId(), candidates);
    }

    /** Returns whether the partition is reachable, not drained and not full. */
    public boolean accepts(PartitionId partition) {
        return states.apply(partition).flatMap(this::obstacleOf).isEmpty();
    }

    /** Returns whether the partition is not drained and not full, for a caller that knows by itself whether it answers. */
    public boolean hasRoom(PartitionId partition) {
        return states.apply(partition).flatMap(this::lackOfRoom).isEmpty();
    }

    /** Returns why the partition does not take the item, or empty if it does. */
    public Optional<String> obstacleAt(PartitionId partition, ItemId item) {
        Optional<Region> region = topology.regionOf(partition);
        if (region.isEmpty()) {
            return Optional.of(partition + " is not in the configuration");
        }
        if (!topology.partitionsFor(item, region.get()).contains(partition)) {
            return Optional.of(partition + " cannot hold tables");
        }
        return states.apply(partition).flatMap(this::obstacleOf);
    }

    private Optional<String> obstacleOf(PartitionState state) {
        return state.reachable() ? lackOfRoom(state) : Optional.of(state.partition() + " does not answer");
    }

    private Optional<String> lackOfRoom(PartitionState state) {
        if (state.draining()) {
            return Optional.of(state.partition() + " is being drained");
        }
        return state.fill() < headroom ? Optional.empty() : Optional.of(state.partition() + " is full");
    }

    /** A partition without a limit counts as large as the largest limit beside it, and at least twice as large as the fullest partition. */
    private Optional<PartitionId> draw(String customerId, List<PartitionId> candidates) {
        if (candidates.size() == 1) {
            return Optional.of(candidates.get(0));
        }
        double unlimited = candidates.stream()
                .flatMap(partition -> states.apply(partition).stream())
                .mapToDouble(state -> Math.max(2.0 * state.bytes(), headroom * state.capacityBytes()))
                .max()
                .orElse(0);
        return candidates.stream().max(Comparator.comparingDouble(partition -> {
            double uniform = StableHash.fraction(customerId + ':' + partition.name());
            return freeBytes(partition, unlimited) / -Math.log(uniform);
        }));
    }

    private double freeBytes(PartitionId partition, double unlimited) {
        double free = states.apply(partition)
                .map(state ->
                        (state.capacityBytes() > 0 ? headroom * state.capacityBytes() : unlimited) - state.bytes())
                .orElse(unlimited);
        return Math.max(MIN_FREE_BYTES, free);
    }
}
