package io.foreshard.operations.sizes;

import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.ItemPage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The customers whose keys live in one partition. Immutable.
 *
 * @param count of all those customers
 * @param largest by their bytes, the largest first
 */
public record PartitionCustomers(String partition, long count, List<CustomerSize> largest) {

    private static final Comparator<CustomerSize> LARGEST_FIRST =
            Comparator.comparingLong(CustomerSize::bytes).reversed().thenComparing(CustomerSize::customer);

    public PartitionCustomers {
        largest = List.copyOf(largest);
    }

    /** Reads the size of every key in the store, and holds one sum for each customer. Blocks. */
    public static PartitionCustomers survey(PartitionStore store, int limit) {
        Map<String, CustomerSize> sums = new HashMap<>();
        String cursor = ItemPage.START;
        do {
            ItemPage page = store.listAll(cursor, CustomerSize.PAGE);
            page.items().stream()
                    .filter(listed -> CustomerSize.LIVING.contains(listed.role()))
                    .map(CustomerSize::of)
                    .forEach(key -> sums.merge(key.customer(), key, CustomerSize::plus));
            cursor = page.next();
        } while (!cursor.equals(ItemPage.END));
        // That listing may repeat keys and includes expired ones, so it only chooses whom to measure.
        List<CustomerSize> largest = sums.values().stream()
                .sorted(LARGEST_FIRST)
                .limit(limit)
                .map(sum -> CustomerSize.measure(store, sum.customer(), CustomerSize.LIVING, Long.MAX_VALUE))
                .sorted(LARGEST_FIRST)
                .toList();
        return new PartitionCustomers(store.id().name(), sums.size(), largest);
    }
}
