package io.foreshard.partitions.tables;

import io.foreshard.configuration.GroupedTable;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.postgres.PostgresPool;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A table group as the foreign keys of a database suggest it. Immutable.
 *
 * @param key the most frequent name of the column that holds the customer
 * @param tables those that belong to the customer, each after the table through which it does
 * @param shared the tables outside the group that its rows reference, directly or through each other
 * @param stay the tables that reference the group, or seem to, and cannot be part of it
 * @param unrelated all other tables, which stay too
 */
public record GroupSuggestion(
        String key,
        List<Entry<GroupedTable>> tables,
        List<Entry<String>> shared,
        List<Entry<String>> stay,
        List<String> unrelated) {

    /** @param doubts what the catalog cannot decide about this table, each as a sentence */
    public record Entry<T>(T table, List<String> doubts) {}

    /**
     * Reads the catalog of the first of these partitions that has the root table.
     *
     * @param root the table that has one row for each customer
     * @param column of that table, which holds the customer; by default its primary key
     * @throws IllegalArgumentException if there is no such table or column
     */
    public static GroupSuggestion of(List<PartitionOptions> partitions, String root, Optional<String> column) {
        for (PartitionOptions partition : partitions) {
            try (PostgresPool pool = new PostgresPool(partition.withMaximumConnections(1))) {
                Catalog catalog = pool.read(Catalog::read);
                Optional<Catalog.Table> table =
                        catalog.table(root).or(() -> catalog.table(root.replaceFirst("^public\\.", "")));
                if (table.isPresent()) {
                    return new GroupFinder(catalog, table.get(), column).suggestion();
                }
            }
        }
        throw new IllegalArgumentException(
                "there is no table " + root + " in "
                        + partitions.stream()
                                .map(partition -> partition.id().name())
                                .collect(Collectors.joining(" or "))
                        + "; write its name without quotes and in the catalog's case, with its schema if that is not on the search path");
    }
}
