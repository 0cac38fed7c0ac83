package io.foreshard.core.recovery;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.MoveMarker;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.Role;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds what a store still has of one customer although it was retired. The map no longer names these records, so the caller has to walk those of the store.
 * The map must have been read before the store, and must be unchanged afterwards. Immutable.
 *
 * @param rule that of etcd
 * @param upTo the epoch of the latest retirement that has ended. Every change of a home up to it has ended too
 * @param isClosed whether no process uses the store, so that no handover can come to rely on one of its records
 */
public record MissedRetirements(
        PartitionId partition, DefaultRule rule, MapRecords map, StoreRecords store, long upTo, boolean isClosed) {
    /** Returns the items to forget, each with the epoch to do it at. */
    public Map<ItemId, Long> items() {
        Map<ItemId, Long> retired = new TreeMap<>();
        store.items().forEach((item, record) -> {
            // A higher fence would keep an open migration from ending.
            long epoch = Math.min(
                    upTo, map.migration(item).map(open -> open.epoch() - 1).orElse(upTo));
            OwnerRecord own = record.own();
            if (isOlder() && Math.max(own.epoch(), own.fence().epoch()) <= epoch && wasRetired(item, record)) {
                retired.put(item, epoch);
            }
        });
        return retired;
    }

    /** Returns whether the store's record of the customer has to go. A partition that leaves the default rule notes customers at that rule's epoch before the map does. */
    public boolean includesCustomer() {
        return isOlder()
                && MoveMarker.of(store.customer()).isEmpty()
                && store.customer()
                        .filter(held -> held.epoch() != rule.epoch() && isAhead(held.epoch(), map.customer()))
                        .isPresent();
    }

    private boolean isOlder() {
        return map.change() != MapRecords.Change.ERASURE && store.customerEpoch() <= upTo;
    }

    private boolean wasRetired(ItemId item, ItemRecord record) {
        OwnerRecord own = record.own();
        Home ofCustomer = map.customer().map(MapRecords.Entry::home).orElseGet(() -> map.homeBy(rule));
        boolean isCustomersHome = ofCustomer.partition().equals(partition);
        if (own.role() == Role.INHERIT) {
            return record.hasCopy() && map.entry(item).isEmpty() && includesCustomer() && !isCustomersHome;
        }
        if ((record.isInDoubt() && map.entry(item).isPresent()) || map.mayHaveGathered(item, record)) {
            return false;
        }
        return isAhead(own.epoch(), map.entry(item))
                && switch (own.role()) {
                    // A handover gives its items this role before it gives them entries.
                    case OWNER, FROZEN -> !new Home(partition, own.epoch()).equals(ofCustomer) && !own.inherited();
                    // An aborted move and a handover leave this role without an entry.
                    case RELEASED ->
                        own.successor().isPresent()
                                || isCustomersHome
                                || (isClosed && map.change() != MapRecords.Change.HANDOVER);
                    default -> true;
                };
    }

    /** The epoch of an entry falls only by a retirement. */
    private static boolean isAhead(long epoch, Optional<MapRecords.Entry> entry) {
        return entry.map(present -> present.home().epoch() < epoch).orElse(true);
    }
}
