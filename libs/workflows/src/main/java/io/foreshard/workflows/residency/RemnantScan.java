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

    /**
     * Searches one database for the customers of those wanted groups that are installed there. Without any group, nothing says whose the rows of its tables
     * are, so they count if all items of a customer are wanted.
     */
    public void look(PartitionId partition, Region region, RemnantSearch search, Predicate<String> isWanted) {
        try {
            List<String> installed = search.groups();
            if (installed.isEmpty() && isWanted.test(ItemId.WHOLE_CUSTOMER)) {
                search.tablesWithRows().forEach(table -> unsearched.add(new Unsearched(partition, asUnkeyed(table))));
            }
            for (String group : installed.stream().filter(isWanted).toList()) {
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

    private static Remnant asUnkeyed(Remnant table) {
        return table.kind().isSeen() ? new Remnant(Remnant.Kind.UNKEYED, table.name()) : table;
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

    /** The places that may have rows, and could not name their customers. */
    public List<Unsearched> unsearched() {
        return unsearched.stream().distinct().toList();
    }

    /** Why a database was not searched, for each of them. */
    public List<String> unread() {
        return List.copyOf(unread);
    }
}
