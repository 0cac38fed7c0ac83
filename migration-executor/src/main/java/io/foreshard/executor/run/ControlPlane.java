package io.foreshard.executor.run;

import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.migrations.CleanUpObstacles;
import io.foreshard.controlplane.migrations.KeyEntries;
import io.foreshard.controlplane.migrations.LockClaims;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.migrations.ParkedRecords;
import io.foreshard.controlplane.shardmap.ShardMap;

/** What an executor needs of etcd to run migrations. */
public record ControlPlane(
        MigrationRecordStore records,
        ParkedRecords parked,
        LockClaims claims,
        SessionLease lease,
        ShardMap map,
        KeyEntries keyEntries,
        CleanUpObstacles obstacles,
        ControlKeys controls) {}
