package io.foreshard.core.recovery;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.store.MoveMarker;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.Role;
import java.util.List;
import java.util.Optional;

/**
 * Compares one store with the shard map, and fences what the store has missed. It needs no other store, and it makes no choice that could lose data: an item
 * that has moved out is redirected, and one that has moved in is refused until an operator repairs it. Immutable.
 *
 * <p>The map must have been read before the store, and must be unchanged afterwards. A store that has lost nothing then needs no correction.
 *
 * @param rule the newer of the rules of etcd and of the store
 */
public record StoreAudit(PartitionId partition, DefaultRule rule, MapRecords map, StoreRecords store) {

    /** Returns the next corrections. The caller applies them and asks again, until there are none. */
    public List<Correction> corrections() {
        if (map.change() == MapRecords.Change.ERASURE) {
            return List.of();
        }
        boolean isMigrating = CustomerMigration.in(map)
                .filter(one -> one.explains(partition, store))
                .isPresent();
        List<Correction> ofItems = map.itemsWith(List.of(store)).stream()
                .filter(item -> !isMigrating || store.of(item).role() != Role.INHERIT)
                .flatMap(item -> ofItem(item).stream())
                .toList();
        // The customer's record shows which items predate an erasure, so it changes last.
        return ofItems.isEmpty() && !isMigrating
                ? map.customer().flatMap(entry -> ofCustomer(entry.home())).stream()
                        .toList()
                : ofItems;
    }

    /**
     * Returns whether a migration has to be aborted before the audit reads the map. Its executor may hold an answer that the store has forgotten, and would
     * commit the move afterwards.
     */
    public static boolean mustAbort(StoredRecord migration, PartitionId partition, ItemRecord held) {
        return mayHaveReached(migration.record(), partition)
                && held.own().fence().epoch() < migration.epoch();
    }

    /** Returns whether the migration is undecided, and may rely on an answer of this store. */
    public static boolean mayHaveReached(MigrationRecord migration, PartitionId partition) {
        return migration.state().compareTo(MigrationState.COMMITTED) < 0
                && (migration.target().equals(partition)
                        || migration.sourceHome().partition().equals(partition));
    }

    private Optional<Correction> ofCustomer(Home home) {
        boolean isHome = home.partition().equals(partition);
        if (store.customerEpoch() >= home.epoch() || !(isHome || inherits())) {
            return Optional.empty();
        }
        Home next = isHome ? new Home(OwnerRules.IN_DOUBT, home.epoch()) : home;
        return Optional.of(new Correction.SetHome(partition, map.customerId(), next));
    }

    private Optional<Correction> ofItem(ItemId item) {
        ItemRecord record = store.of(item);
        if (record.isInDoubt()) {
            return Optional.empty();
        }
        if (map.predatesErasure(record, store)) {
            // Deleting rows may take minutes or be refused, and the whole store waits for its audit.
            return Optional.of(
                    map.group().isPresent()
                            ? new Correction.Replace(partition, item, record, record.inDoubt())
                            : map.erase(partition, item, record));
        }
        if (map.mayHaveGathered(item, record)
                && !map.explains(item, record)
                && map.change() != MapRecords.Change.RETIREMENT) {
            boolean isHome = record.role() == Role.OWNER
                    && inherits()
                    && store.customer().equals(map.customer().map(MapRecords.Entry::home));
            return Optional.of(
                    new Correction.Replace(partition, item, record, isHome ? record.gathered() : record.released()));
        }
        if (isLeftBehind(item, record)) {
            return Optional.of(new Correction.Replace(partition, item, record, record.released()));
        }
        return map.entry(item)
                .filter(entry -> record.role() == Role.INHERIT
                        || record.own().epoch() <= entry.home().epoch())
                .flatMap(entry -> entry.home().partition().equals(partition)
                        ? atHome(item, record, entry)
                        : elsewhere(item, record, entry.home()))
                .map(next -> new Correction.Replace(partition, item, record, next));
    }

    /** A copy that inherits from a customer who has left must be fenced, or a handover would bring it back to life. */
    private boolean isLeftBehind(ItemId item, ItemRecord record) {
        boolean knowsDeparture =
                store.customer().isPresent() && !inherits() && map.change() != MapRecords.Change.HANDOVER;
        return record.role() == Role.INHERIT
                && record.hasCopy()
                && map.group().isEmpty()
                && map.entry(item).isEmpty()
                && map.customer()
                        .map(MapRecords.Entry::home)
                        .filter(home -> !home.partition().equals(partition)
                                && (knowsDeparture || store.customerEpoch() < home.epoch()))
                        .isPresent();
    }

    private Optional<OwnerRecord> atHome(ItemId item, ItemRecord record, MapRecords.Entry entry) {
        long epoch = entry.home().epoch();
        boolean hasData = switch (record.role()) {
            case OWNER, FROZEN, PREPARED -> record.own().epoch() == epoch;
            case SHADOW -> map.explains(item, record);
            case INHERIT -> (!entry.hasMoved() && record.hasCopy()) || store.hasGathered(partition, item, epoch);
            case RELEASED -> false;
        };
        if (!hasData) {
            return Optional.of(record.inDoubt());
        }
        boolean lacksLastStep = record.role() == Role.PREPARED
                ? !map.explains(item, record)
                : record.role() == Role.INHERIT && !inherits() && map.change() != MapRecords.Change.HANDOVER;
        return lacksLastStep ? Optional.of(record.ownedAt(epoch)) : Optional.empty();
    }

    private Optional<OwnerRecord> elsewhere(ItemId item, ItemRecord record, Home home) {
        boolean claimsItem = switch (record.role()) {
            case OWNER -> true;
            case INHERIT -> inherits() || record.hasCopy();
            case FROZEN, PREPARED -> !map.explains(item, record);
            case SHADOW, RELEASED -> false;
        };
        return claimsItem ? Optional.of(record.releasedTo(home)) : Optional.empty();
    }

    private boolean inherits() {
        return MoveMarker.of(store.customer())
                .map(marker -> marker != MoveMarker.SHADOW)
                .orElseGet(() -> store.customer()
                        .orElseGet(() -> map.homeBy(rule))
                        .partition()
                        .equals(partition));
    }
}
