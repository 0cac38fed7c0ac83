package io.foreshard.core.retirement;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.Discrepancy;
import io.foreshard.core.recovery.MapRecords;
import io.foreshard.core.recovery.RepairEvidence;
import io.foreshard.core.recovery.RepairPlanner;
import io.foreshard.core.store.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The keys and customers that the stores have proposed for a retirement, and the rules that choose among them. Immutable.
 *
 * @param settledRevision no attempt of a write that was sent before this revision of etcd can still take effect. A younger entry stays, because the former
 *     home would accept such an attempt again
 */
public record RetirementCandidates(List<ItemId> keys, List<String> customers, long settledRevision) {
    /** Returns the customers of all candidates. */
    public Set<String> concerned() {
        Set<String> all = new TreeSet<>(customers);
        keys.forEach(key -> all.add(key.customerId()));
        return all;
    }

    /** Returns the items that must not begin to move. A customer is named by {@link ItemId#WHOLE_CUSTOMER}, which stands for all its items. */
    public Set<ItemId> immovable() {
        Set<ItemId> all = new TreeSet<>(keys);
        customers.forEach(customerId -> all.add(new ItemId(customerId, ItemId.WHOLE_CUSTOMER)));
        return all;
    }

    /** @param surveyed must have been read after the candidates were marked, etcd first */
    RetirementPlan choose(RetirementSignal.Surveyed surveyed) {
        Map<ItemId, PartitionId> homes = new TreeMap<>();
        surveyed.keys().forEach((key, evidence) -> {
            if (isSound(evidence, key) && isAtRest(evidence, key)) {
                homes.put(key, evidence.map().homeOf(key, evidence.rule()).partition());
            }
        });
        List<String> empty = surveyed.customers().stream()
                .filter(evidence -> hasNothing(evidence) && needsNoEntry(evidence))
                .map(evidence -> evidence.map().customerId())
                .toList();
        return new RetirementPlan(homes, List.of(), empty);
    }

    /** What an operator has to repair is left as it is, and so is a customer whose home is being changed. */
    private static boolean isSound(RepairEvidence evidence, ItemId subject) {
        var unmarked = new RepairEvidence(
                evidence.rule(), evidence.map().withoutRetirement(), evidence.stores(), evidence.lost());
        return new RepairPlanner(unmarked, Long.MAX_VALUE)
                .discrepancies().stream()
                        .map(Discrepancy::subject)
                        .noneMatch(faulty ->
                                faulty.equals(subject) || faulty.itemId().equals(ItemId.WHOLE_CUSTOMER));
    }

    private boolean isAtRest(RepairEvidence evidence, ItemId key) {
        MapRecords map = evidence.map();
        return !map.migrations().containsKey(key)
                && Optional.ofNullable(map.items().get(key))
                        .map(this::isSettled)
                        .orElse(true)
                && evidence.newestVersion(key) > 0;
    }

    /** Only an entry that names the home of the default rule can go without a change of any owner. */
    private boolean needsNoEntry(RepairEvidence evidence) {
        PartitionId byRule = evidence.rule().homeOf(evidence.map().customerId()).partition();
        return evidence.map()
                .customer()
                .filter(entry -> isSettled(entry) && entry.home().partition().equals(byRule))
                .isPresent();
    }

    /**
     * Returns whether nothing is left of a customer but its own entry and records, and fences. A store with any other record would refuse that key as the
     * customer's next home. The entry of an erased customer stays, since it dates the erasure for the stores.
     */
    public static boolean hasNothing(RepairEvidence evidence) {
        MapRecords map = evidence.map();
        return map.items().isEmpty()
                && map.migrations().isEmpty()
                && map.erasedAt() == 0
                && evidence.stores().values().stream()
                        .flatMap(store -> store.items().values().stream())
                        .noneMatch(record -> record.hasCopy() || record.own().role() != Role.INHERIT)
                && isSound(evidence, new ItemId(map.customerId(), ItemId.WHOLE_CUSTOMER));
    }

    private boolean isSettled(MapRecords.Entry entry) {
        return entry.revision() <= settledRevision;
    }
}
