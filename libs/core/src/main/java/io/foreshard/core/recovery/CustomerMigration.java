package io.foreshard.core.recovery;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.store.MoveMarker;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.Role;
import java.util.Optional;

/** Tells the records that the migration of a customer has left in the stores from those that are faults. Immutable. */
record CustomerMigration(StoredRecord stored) {
    static Optional<CustomerMigration> in(MapRecords map) {
        return map.migration(new ItemId(map.customerId(), ItemId.WHOLE_CUSTOMER))
                .filter(one -> one.record().isOfCustomer())
                .map(CustomerMigration::new);
    }

    boolean isUnsettled() {
        return stored.record().isUnsettled();
    }

    /** Returns whether the store serves no key through its customer, and an executor will take care of the copies that inherit there. */
    boolean explains(PartitionId partition, StoreRecords store) {
        Optional<MoveMarker> marker = MoveMarker.of(store.customer());
        if (partition.equals(source())) {
            return marker.equals(Optional.of(MoveMarker.FROZEN))
                    ? isUnsettled()
                    : store.customer().equals(Optional.of(newHome()));
        }
        if (!partition.equals(target()) || !isUnsettled()) {
            return false;
        }
        if (marker.isPresent()) {
            return !marker.get().isAtSource() && store.customerEpoch() == stored.epoch();
        }
        // A move back answers for the old copies of the move that it has replaced.
        return !isCommitted()
                && store.customer().equals(Optional.of(stored.record().sourceHome()));
    }

    /** Returns whether the stores still have what an executor needs to complete or to abort it. */
    boolean canEnd(RepairEvidence evidence) {
        if (evidence.lost().contains(source()) || evidence.lost().contains(target())) {
            return false;
        }
        Optional<Home> atSource = evidence.of(source()).customer();
        if (!isCommitted()) {
            OwnerRecord role = OwnerRules.effective(
                    source(), evidence.map().customerId(), OwnerRecord.NONE, atSource, evidence.rule());
            return (role.role() == Role.OWNER || role.role() == Role.FROZEN)
                    && role.epoch() >= stored.record().sourceHome().epoch();
        }
        Optional<Home> atTarget = evidence.of(target()).customer();
        return atTarget.equals(Optional.of(MoveMarker.SHADOW.at(stored.epoch())))
                ? MoveMarker.of(atSource).equals(Optional.of(MoveMarker.FROZEN))
                : atTarget.equals(Optional.of(newHome()))
                        || atTarget.equals(Optional.of(MoveMarker.PREPARED.at(stored.epoch())));
    }

    private boolean isCommitted() {
        MigrationState state = stored.record().state();
        return state.compareTo(MigrationState.COMMITTED) >= 0 && state != MigrationState.ABORTING;
    }

    private Home newHome() {
        return new Home(target(), stored.epoch());
    }

    private PartitionId source() {
        return stored.record().sourceHome().partition();
    }

    private PartitionId target() {
        return stored.record().target();
    }
}
