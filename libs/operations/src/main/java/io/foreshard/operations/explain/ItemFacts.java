package io.foreshard.operations.explain;

import io.foreshard.controlplane.shardmap.Located;
import io.foreshard.core.ItemId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import java.util.Optional;

/**
 * What etcd and the stores know about one item. Immutable.
 *
 * @param mayExist false if it is certain that no store holds data of it
 * @param movedBy the migration that has brought it to its home
 * @param migration the one that is under way or cooling down
 */
record ItemFacts(
        ItemId item, boolean mayExist, Located located, Optional<String> movedBy, Optional<MigrationRecord> migration) {

    boolean isMoving() {
        return migration
                .filter(record -> record.state() != MigrationState.COOLDOWN)
                .isPresent();
    }
}
