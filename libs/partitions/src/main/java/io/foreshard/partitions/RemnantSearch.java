package io.foreshard.partitions;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.StoreException;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Searches one database for what it keeps of customers outside its table groups. Each search throws a {@link StoreException} if the group's installation is
 * out of date, or if its own rows are hidden. Thread-safe; calls block, and may read whole tables.
 */
public interface RemnantSearch {

    /** The groups that are installed here. */
    List<String> groups();

    /** Fails now if a search would find the installation out of date. */
    void requireCurrent(String group);

    /** The places that have data of one customer, or may have it. The item names the customer and the group. */
    List<Remnant> ofCustomer(ItemId item);

    /** Passes on each place with each customer that it names, and returns the places that may name others. */
    List<Remnant> forEachCustomer(String group, BiConsumer<Remnant, String> action);

    /** The places that have any data at all, or may have it. These include the group's own tables, and all tables outside the groups. */
    List<Remnant> remainingRows(String group);

    /** The application's tables that have any row, or may have one. This is the search for a database without a group, and needs no installation. */
    List<Remnant> tablesWithRows();

    /** Those of {@link #tablesWithRows} that have a customer's id as a word, in any case, or may have it. */
    List<Remnant> tablesMentioning(String customerId);
}
