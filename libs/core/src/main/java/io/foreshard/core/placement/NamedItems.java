package io.foreshard.core.placement;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import java.util.List;
import java.util.Optional;

/**
 * The items of a customer that have accesses of their own. A move of the customer as a whole takes them along, so records that merely lack their item, such as
 * those of a health check, must not cause one that takes any of them out of its region.
 */
public interface NamedItems {

    /** A decision reads at most so many items. A customer with more is not moved as a whole. */
    int MAX_COMPARED = 50;

    /** For a mapping that names no items at all, whose records stand for all of a customer's data. */
    NamedItems IGNORED = new NamedItems() {
        @Override
        public int count(ItemId wholeCustomer) {
            return 0;
        }

        @Override
        public List<Region> regions(ItemId wholeCustomer) {
            return List.of();
        }
    };

    int count(ItemId wholeCustomer);

    /** Returns the regions in which these items live, or to which they are moving. */
    List<Region> regions(ItemId wholeCustomer);

    /** Returns why this item may not move there because it stands for the whole customer, or empty if it may. */
    default Optional<String> refusalOfMove(ItemId item, Region target) {
        if (!item.itemId().equals(ItemId.WHOLE_CUSTOMER)) {
            return Optional.empty();
        }
        return count(item) <= MAX_COMPARED && regions(item).stream().allMatch(target::equals)
                ? Optional.empty()
                : Optional.of("records without an item do not move the items that have accesses of their own");
    }
}
