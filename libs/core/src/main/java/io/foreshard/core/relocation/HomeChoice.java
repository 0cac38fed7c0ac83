package io.foreshard.core.relocation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Decides where the future items of a customer are created. */
public final class HomeChoice {

    private HomeChoice() {}

    /**
     * Returns the nearest home that serves a new customer's first item and all later ones. If their policies contradict each other, the first item moves on by itself.
     *
     * @param answers whether the caller can reach a partition
     */
    public static Optional<PartitionId> ofNewCustomer(
            ItemId first, Region here, Targets targets, Predicate<PartitionId> answers) {
        ItemId all = new ItemId(first.customerId(), ItemId.WHOLE_CUSTOMER);
        Predicate<PartitionId> forAll = targets.allowedFor(all).and(answers);
        return targets.chooser()
                .nearest(all, here, forAll.and(targets.allowedFor(first)))
                .or(() -> targets.chooser().nearest(all, here, forAll));
    }

    /** An erased customer keeps its home, or else gets that of the rule. The result is empty if neither can hold it and stays in use. */
    public static Optional<PartitionId> afterErasure(
            Optional<PartitionId> present, PartitionId byRule, Set<PartitionId> able, Set<PartitionId> evacuating) {
        return Stream.concat(present.stream(), Stream.of(byRule))
                .filter(partition -> able.contains(partition) && !evacuating.contains(partition))
                .findFirst();
    }

    /**
     * Returns whether a customer follows an item that has moved, because nothing of it is left elsewhere.
     *
     * @param entries the homes of the customer's items that the shard map names
     * @param ownsAnyValue whether a partition has an item of the customer that is neither deleted nor expired; nothing would ever move the others
     */
    public static boolean followsItem(
            ItemId moved,
            PartitionId target,
            PartitionId present,
            Map<ItemId, Home> entries,
            Predicate<PartitionId> ownsAnyValue) {
        Home arrived = entries.get(moved);
        if (present.equals(target) || arrived == null || !arrived.partition().equals(target)) {
            return false;
        }
        return Stream.concat(Stream.of(present), entries.values().stream().map(Home::partition))
                .distinct()
                .filter(partition -> !partition.equals(target))
                .noneMatch(ownsAnyValue);
    }
}
