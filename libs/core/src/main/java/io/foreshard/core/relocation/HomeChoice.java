package io.foreshard.core.relocation;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import java.util.List;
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
     * Returns whether a customer may follow an item that has moved. It does so if it has no live item in any of {@link #otherHomes}. A session is a customer of one key,
     * which starts at its hash to spare etcd. It creates no further items, so a handover would only leave a second entry.
     *
     * @param entries the homes of the customer's items that the shard map names
     * @param startsAtHash whether the key rules create such a customer at its hash
     */
    public static boolean mayFollow(
            ItemId moved, PartitionId target, PartitionId present, Map<ItemId, Home> entries, boolean startsAtHash) {
        Home arrived = entries.get(moved);
        boolean isSession = startsAtHash && entries.size() == 1;
        return !present.equals(target) && arrived != null && arrived.partition().equals(target) && !isSession;
    }

    /** Returns where a customer may have items outside the target. */
    public static List<PartitionId> otherHomes(PartitionId target, PartitionId present, Map<ItemId, Home> entries) {
        return Stream.concat(Stream.of(present), entries.values().stream().map(Home::partition))
                .distinct()
                .filter(partition -> !partition.equals(target))
                .toList();
    }

    /**
     * Returns where a customer of a table group without rows goes. The first sign-up wins while its partition accepts the customer, so that two regions do not pull it
     * back and forth. If no partition accepts it, it stays.
     *
     * @param first the target that the earliest sign-up has recorded, if that is known
     */
    public static PartitionId ofSignUp(
            ItemId rows, PartitionId present, Optional<PartitionId> first, Region here, Targets targets) {
        return first.filter(partition -> targets.accepts(partition, rows))
                .or(() -> targets.nearest(rows, here))
                .orElse(present);
    }
}
