package io.foreshard.operations.sizes;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.PartitionStore.Listed;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The customers whose keys or rows live in one partition. Immutable.
 *
 * @param count of all those customers
 * @param largest by the bytes of their keys and rows, the largest first
 */
public record PartitionCustomers(String partition, long count, List<Entry> largest) {

    public static final int MAX_LIMIT = 100_000;

    /** The sums of this many customers take about 40 MB. */
    private static final int MAX_SUMS = 200_000;

    private static final Comparator<Entry> LARGEST_FIRST = Comparator.comparingLong(
                    (Entry entry) -> entry.bytes() + entry.rowBytes())
            .reversed()
            .thenComparing(Entry::customer);

    public PartitionCustomers {
        largest = List.copyOf(largest);
    }

    /**
     * What one customer has in the partition.
     *
     * @param bytes the sum of the sizes of its keys' values
     * @param rowBytes the rough size of its rows in table groups
     */
    public record Entry(String customer, long keys, long bytes, long rowBytes) {}

    /** What a listing has shown of one customer. */
    private static final class Sum {
        private long bytes;
        private Set<String> tableGroups = Set.of();
    }

    /** Reads the size of every key in the store, and of every customer's rows. Blocks. */
    public static PartitionCustomers survey(PartitionStore store, Set<String> tableGroups, int limit) {
        return survey(store, tableGroups, limit, MAX_SUMS);
    }

    /** Redis lists its keys in no order, so no sum is complete before the end. The store is therefore listed once for every {@code maxSums} customers. */
    static PartitionCustomers survey(PartitionStore store, Set<String> tableGroups, int limit, int maxSums) {
        NavigableSet<Entry> largest = new TreeSet<>(LARGEST_FIRST);
        long count = 0;
        NavigableMap<String, Sum> sums = new TreeMap<>();
        do {
            String after = sums.isEmpty() ? "" : sums.lastKey();
            sums.clear();
            fill(sums, store, tableGroups, after, maxSums);
            count += sums.size();
            sums.forEach((customer, sum) -> {
                largest.add(new Entry(customer, 0, sum.bytes, rowBytes(store, customer, sum.tableGroups)));
                if (largest.size() > limit) {
                    largest.removeLast();
                }
            });
        } while (sums.size() == maxSums);
        return new PartitionCustomers(
                store.id().name(),
                count,
                largest.stream()
                        .map(entry -> measure(store, entry))
                        .sorted(LARGEST_FIRST)
                        .toList());
    }

    /** Sums up the first customers whose ids follow {@code after}. One that is pushed out cannot return, so the sums that remain are complete. */
    private static void fill(
            NavigableMap<String, Sum> sums, PartitionStore store, Set<String> tableGroups, String after, int maxSums) {
        String cursor = ItemPage.START;
        do {
            ItemPage page = store.listAll(cursor, CustomerSize.PAGE);
            for (Listed listed : page.items()) {
                String customer = listed.item().customerId();
                if (CustomerSize.LIVING.contains(listed.role()) && customer.compareTo(after) > 0) {
                    add(sums.computeIfAbsent(customer, _ -> new Sum()), listed, tableGroups);
                }
                if (sums.size() > maxSums) {
                    sums.pollLastEntry();
                }
            }
            cursor = page.next();
        } while (!cursor.equals(ItemPage.END));
    }

    private static void add(Sum sum, Listed listed, Set<String> tableGroups) {
        sum.bytes += listed.bytes();
        String item = listed.item().itemId();
        if (tableGroups.contains(item)) {
            sum.tableGroups =
                    Stream.concat(sum.tableGroups.stream(), Stream.of(item)).collect(Collectors.toUnmodifiableSet());
        }
    }

    private static long rowBytes(PartitionStore store, String customer, Set<String> tableGroups) {
        return tableGroups.stream()
                .mapToLong(group -> CustomerSize.rowBytes(store, new ItemId(customer, group)))
                .sum();
    }

    /** The listing may repeat keys and includes expired ones, so it only chooses whose keys are counted. */
    private static Entry measure(PartitionStore store, Entry listed) {
        CustomerSize keys = CustomerSize.measure(store, listed.customer(), CustomerSize.LIVING, Long.MAX_VALUE);
        return new Entry(listed.customer(), keys.keys(), keys.bytes(), listed.rowBytes());
    }
}
