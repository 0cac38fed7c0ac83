package io.foreshard.executor.residency;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.relocation.PolicyMoves;
import io.foreshard.core.relocation.Relocation;
import io.foreshard.core.store.Role;
import io.foreshard.executor.customers.CustomerHomes;
import io.foreshard.executor.customers.Goal;
import io.foreshard.workflows.residency.RelocationTargets;
import io.foreshard.workflows.residency.ResidencyViolation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The goal of a customer that has items where a policy forbids them. If that concerns its home as a whole, the keys there take one migration, and its new
 * keys start in an allowed place too. Calls block.
 *
 * @param violations of this customer, whose homes a look through the stores has found
 */
record Compliance(
        String customerId, List<ResidencyViolation> violations, Destinations destinations, CustomerHomes homes)
        implements Goal {

    @Override
    public Optional<Relocation> ofHome(Home home) {
        boolean hasKeysThere = violations.stream()
                .anyMatch(
                        one -> one.role() == Role.INHERIT && one.at().equals(home.partition()) && !isRows(one.item()));
        return hasKeysThere
                ? relocationOf(new ItemId(customerId, ItemId.WHOLE_CUSTOMER), home.partition())
                        .filter(one -> one instanceof Relocation.Wanted move && homes.migratesAsOne(move))
                        .map(destinations::admit)
                : Optional.empty();
    }

    @Override
    public Map<ItemId, Home> items(Home customersHome, boolean keysGoWithHome) {
        Map<ItemId, Home> entries = homes.map().homesOfValues(customerId);
        Map<ItemId, Home> found = new TreeMap<>();
        for (ResidencyViolation violation : violations) {
            ItemId item = violation.item();
            Home own = isRows(item) ? homes.map().locate(item).home() : entries.get(item);
            Home home = own == null ? customersHome : own;
            if ((own != null || !keysGoWithHome) && home.partition().equals(violation.at())) {
                found.put(item, home);
            }
        }
        return found;
    }

    @Override
    public Optional<Relocation> ofItem(ItemId item, PartitionId home, PartitionId customersTarget) {
        return relocationOf(item, home).map(destinations::admit);
    }

    private Optional<Relocation> relocationOf(ItemId item, PartitionId home) {
        RelocationTargets targets = destinations.relocations();
        return destinations
                .policies()
                .of()
                .apply(item)
                .filter(policy -> !new AllowedHomes(targets.chooser().topology()).allows(policy, home))
                .map(policy -> PolicyMoves.of(item, home, policy, targets.chooser()));
    }

    private boolean isRows(ItemId item) {
        return destinations.configuration().tables().containsKey(item.itemId());
    }
}
