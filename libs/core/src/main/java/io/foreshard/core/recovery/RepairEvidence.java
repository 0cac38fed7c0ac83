package io.foreshard.core.recovery;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.OwnerRules;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What etcd and all stores have of a customer's keys, or of its rows in one table group. Immutable.
 *
 * @param rule the default rule that is to hold after the repair, which names no lost partition
 * @param stores all that can hold these data
 * @param lost the partitions that an operator gives up
 */
public record RepairEvidence(
        DefaultRule rule, MapRecords map, Map<PartitionId, StoreRecords> stores, Set<PartitionId> lost) {

    /** Returns whether an earlier reading has found the same records of this item and its customer. Writes may have happened in between. */
    public boolean agreesWith(RepairEvidence earlier, ItemId item) {
        return stores.entrySet().stream().allMatch(store -> {
            StoreRecords now = store.getValue();
            StoreRecords then = earlier.of(store.getKey());
            return now.customer().equals(then.customer())
                    && now.of(item).own().equals(then.of(item).own())
                    && now.of(item).hasCopy() == then.of(item).hasCopy();
        });
    }

    /** Returns the highest version of the item's copies, or 0 if no store has one. */
    public long newestVersion(ItemId item) {
        return stores.values().stream()
                .mapToLong(store -> store.of(item).version())
                .max()
                .orElse(0);
    }

    StoreRecords of(PartitionId partition) {
        return stores.getOrDefault(partition, StoreRecords.NONE);
    }

    /** Returns this partition if it still exists, and otherwise that of the rule. */
    PartitionId orSuccessor(PartitionId partition) {
        return stores.containsKey(partition) ? partition : map.homeBy(rule).partition();
    }

    /** Returns why a home cannot be asked, unless it was asked or is given up. */
    Optional<Discrepancy> unknownHome(ItemId subject, PartitionId home) {
        if (stores.containsKey(home) || lost.contains(home)) {
            return Optional.empty();
        }
        return Optional.of(
                home.equals(OwnerRules.CLOSED)
                        ? unfinishedErasure(subject)
                        : new Discrepancy(
                                Discrepancy.Kind.UNKNOWN,
                                subject,
                                home,
                                "its home " + home + " is not in the configuration, or lacks the table group",
                                "add it, or give it up with --lost " + home,
                                List.of()));
    }

    static Discrepancy unfinishedErasure(ItemId subject) {
        return new Discrepancy(
                Discrepancy.Kind.UNKNOWN,
                subject,
                OwnerRules.CLOSED,
                "its erasure has not ended",
                "wait for it, or run foreshard erase again",
                List.of());
    }

    /** Returns whether the latest change of this home was the end of an erasure, which has left it empty. */
    boolean isReopened(Home home) {
        return map.erasedAt() > 0 && home.epoch() == map.erasedAt() + 1;
    }
}
