package io.foreshard.core.recovery;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.Role;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What etcd has of a customer's keys, or of its rows in one table group, at one revision. Immutable.
 *
 * @param group is empty for the keys
 * @param customer the customer's own entry, which counts for its keys only
 * @param erasedAt the epoch at which the latest complete erasure has closed these data, or 0
 * @param change what is being done to the whole customer
 */
public record MapRecords(
        String customerId,
        Optional<String> group,
        Optional<Entry> customer,
        Map<ItemId, Entry> items,
        Map<ItemId, StoredRecord> migrations,
        long erasedAt,
        Change change) {

    /**
     * An entry of the shard map.
     *
     * @param hasMoved whether a move has written it, so that its home must have a record of the item's own
     * @param revision at which it was written
     */
    public record Entry(Home home, boolean hasMoved, long revision) {}

    /** A change that takes the stores through states which would otherwise be faults. */
    public enum Change {
        NONE,
        RETIREMENT,
        HANDOVER,
        ERASURE
    }

    /** Returns these records as the retirement that has marked the customer has to judge them. */
    public MapRecords withoutRetirement() {
        return new MapRecords(
                customerId,
                group,
                customer,
                items,
                migrations,
                erasedAt,
                change == Change.RETIREMENT ? Change.NONE : change);
    }

    /** Returns where the map puts an item. */
    public Home homeOf(ItemId item, DefaultRule rule) {
        return entry(item).or(() -> customer).map(Entry::home).orElseGet(() -> homeBy(rule));
    }

    Optional<Entry> entry(ItemId item) {
        return Optional.ofNullable(items.get(item));
    }

    Optional<StoredRecord> migration(ItemId item) {
        return Optional.ofNullable(migrations.get(item));
    }

    /** Returns whether a migration that an executor will continue has put the record into its state. */
    boolean explains(ItemId item, ItemRecord record) {
        return migration(item)
                .filter(stored -> stored.record().state() != MigrationState.COOLDOWN)
                .filter(stored -> stored.epoch() == record.own().fence().epoch())
                .isPresent();
    }

    /** Returns whether a key that a store owns may have lost its entry to a migration of its customer, rather than to a retirement. */
    boolean mayHaveGathered(ItemId item, ItemRecord record) {
        OwnerRecord own = record.own();
        boolean hasOwnHome = own.role() == Role.OWNER
                || own.role() == Role.PREPARED
                || (own.role() == Role.FROZEN && !own.inherited());
        return hasOwnHome
                && entry(item).isEmpty()
                && customer.filter(entry -> entry.hasMoved() && entry.home().epoch() > own.epoch())
                        .isPresent();
    }

    /** Returns whether a store has brought this record back from before the customer's erasure. An erasure leaves a higher epoch in every store. */
    boolean predatesErasure(ItemRecord record, StoreRecords store) {
        // A handover gives its next home records without an epoch, before that home gets the customer's.
        boolean isRedirect = group.isEmpty() && record.role() != Role.INHERIT && change != Change.HANDOVER;
        return erasedAt > 0
                && store.customerEpoch() <= erasedAt
                && Math.max(record.own().epoch(), record.own().fence().epoch()) <= erasedAt
                && (record.hasCopy() || isRedirect);
    }

    /** Returns the step that leaves what the erasure would have left. */
    Correction erase(PartitionId store, ItemId item, ItemRecord record) {
        Role role = group.isPresent() ? Role.RELEASED : Role.INHERIT;
        Fence fence = new Fence(erasedAt, ItemRecord.NO_CLAIM);
        return new Correction.Erase(
                store, item, record, new OwnerRecord(role, 0, fence, true, false, Optional.empty()));
    }

    /** Returns where the default rule puts these data. */
    Home homeBy(DefaultRule rule) {
        return group.map(name -> rule.homeOf(new ItemId(customerId, name))).orElseGet(() -> rule.homeOf(customerId));
    }

    /** Returns every item that etcd or one of these stores knows, in order. */
    Set<ItemId> itemsWith(Collection<StoreRecords> stores) {
        Set<ItemId> all = new TreeSet<>(items.keySet());
        all.addAll(migrations.keySet());
        stores.forEach(store -> all.addAll(store.items().keySet()));
        return all;
    }
}
