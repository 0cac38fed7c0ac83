package io.foreshard.workflows.residency;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.Remnant;
import io.foreshard.partitions.RemnantSearch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Looks for rows outside the table groups whose customers a policy keeps out of that region. Such a row counts as a copy of the customer's item in the group,
 * so a pin alone does not forbid it. No executor moves it. For one thread; blocks.
 */
public final class RemnantScan {

    private final Function<ItemId, Optional<OperatorPolicy>> policyOf;
    private final int maxListed;
    private final List<ForbiddenRows> forbidden = new ArrayList<>();
    private final List<Unsearched> unsearched = new ArrayList<>();
    private final List<String> unread = new ArrayList<>();

    /** The rows of one customer in one place. */
    public record ForbiddenRows(OperatorPolicy policy, ItemId item, PartitionId at, Remnant place) {}

    public record Unsearched(PartitionId at, Remnant place) {}

    public RemnantScan(Function<ItemId, Optional<OperatorPolicy>> policyOf, int maxListed) {
        this.policyOf = policyOf;
        this.maxListed = maxListed;
    }

    /** Searches one database for the customers of those wanted groups that are installed there. */
    public void look(PartitionId partition, Region region, RemnantSearch search, Predicate<String> isWanted) {
        try {
            for (String group : search.groups().stream().filter(isWanted).toList()) {
                search.forEachCustomer(group, (place, customer) -> {
                            if (ItemId.violation(customer, group).isEmpty()) {
                                judge(new ItemId(customer, group), partition, region, place);
                            }
                        })
                        .forEach(place -> unsearched.add(new Unsearched(partition, place)));
            }
        } catch (StoreException e) {
            unread.add(String.valueOf(e.getMessage()));
        }
    }

    private void judge(ItemId item, PartitionId partition, Region region, Remnant place) {
        policyOf.apply(item)
                .filter(policy -> !policy.allowsRegion(region) && forbidden.size() < maxListed)
                .ifPresent(policy -> forbidden.add(new ForbiddenRows(policy, item, partition, place)));
    }

    /** The first ones that were found. */
    public List<ForbiddenRows> forbidden() {
        return List.copyOf(forbidden);
    }

    /** The places that should have named their customers, and could not. */
    public List<Unsearched> unsearched() {
        return unsearched.stream().filter(one -> !isUnkeyed(one)).distinct().toList();
    }

    /** The tables that no scan can judge, because they lack the key column. */
    public List<Unsearched> unkeyed() {
        return unsearched.stream().filter(RemnantScan::isUnkeyed).distinct().toList();
    }

    private static boolean isUnkeyed(Unsearched one) {
        return one.place().kind() == Remnant.Kind.UNKEYED;
    }

    /** Why a database was not searched, for each of them. */
    public List<String> unread() {
        return List.copyOf(unread);
    }
}
