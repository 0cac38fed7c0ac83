package io.foreshard.partitions;

import io.foreshard.core.Glob;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** The customers of the table groups in one partition, as far as that goes beyond the steps of a migration. Thread-safe; calls block. */
public interface TableCustomers {

    /**
     * What a placement policy says about this partition.
     *
     * @param forbidden whether these customers may not be created here
     */
    record Rule(Glob customers, boolean forbidden) {}

    /**
     * Notes that a customer without rows exists, so that it can be migrated.
     *
     * @return the partition that the customer's first sign-up has wanted; empty if the customer has rows here
     * @throws SignUpRefusedException if the key column can hold no such customer, or the group's installation is out of date
     */
    Optional<PartitionId> signUp(ItemId item, PartitionId wanted);

    /**
     * Makes the fence refuse the first row of customers who are forbidden here.
     *
     * @param rules the first one that matches a customer decides
     * @throws StoreException BROKEN if a rule forbids something and the group's installation is out of date
     */
    void restrict(String group, List<Rule> rules);

    /** Makes these customers known to this partition, even if they have no rows. It leaves out ids that the key column cannot hold. No owner changes. */
    void addRecords(String group, Collection<String> customers);

    /**
     * Gives every customer that this partition knows a record that does not depend on where the group was adopted. No owner changes.
     *
     * @param epoch at which the partition owns the customers that had no such record
     * @param pages gets the customers page by page, each with its epoch if this partition owns it
     */
    void pin(String group, long epoch, Consumer<Map<String, OptionalLong>> pages);

    /** Records that these customers are elsewhere, unless they have a role here already. */
    void disown(String group, Collection<String> customers, Home home);

    /**
     * Refuses customers without a record from now on. Waits for the transactions in flight.
     *
     * @param heir the partition that refusals name
     */
    void close(String group, PartitionId heir);

    /** Where the fence expects customers without a record; empty if the group is not installed here, or not adopted. */
    Optional<PartitionId> home(String group);

    /** Changes that partition, if it is still the former one. If this partition is the next one, it creates customers from now on. */
    void redirect(String group, PartitionId former, PartitionId next);

    /** The installed groups that have a row of any customer here. */
    List<String> groupsWithRows();

    RemnantSearch remnants();

    /** An estimate of the bytes in the rows of all groups, which may be about a minute old. */
    long bytes();

    /** Makes that estimate anew, and fails if it cannot. */
    long measureBytes();

    /** Takes the rows of customers who have left out of the application's tables. It deletes nothing, and several processes may call it at once. */
    void setOldCopiesAside();
}
