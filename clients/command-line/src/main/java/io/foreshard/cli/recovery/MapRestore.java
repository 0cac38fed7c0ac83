package io.foreshard.cli.recovery;

import com.google.common.collect.Maps;
import io.foreshard.cli.Deployment;
import io.foreshard.controlplane.shardmap.EpochFloor;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.Discrepancy;
import io.foreshard.operations.Servers;
import io.foreshard.workflows.recovery.RepairRun;
import java.io.PrintWriter;
import java.util.Set;

/** The part of a reconciliation that {@code map restore} performs: it changes etcd, and no store. */
public final class MapRestore {

    private MapRestore() {}

    public static void run(Deployment deployment, PrintWriter out, PrintWriter err) {
        try (Servers servers = deployment.servers().toleratingMissingSteps()) {
            Set<PartitionId> partitions = servers.configuration().partitions().keySet();
            RepairRun repairRun = new RepairRun(
                    servers.configuration(),
                    servers.etcd(),
                    Maps.toMap(partitions, servers::openUnverified),
                    Set.of(),
                    Set.of());
            repairRun.compare(ReconcileReport.silent(err));
            repairRun.raiseEpochs();
            ReconcileReport report = ReconcileReport.silent(err);
            repairRun.repair(Set.of(Discrepancy.Kind.MAP_BEHIND), report);
            var _ = repairRun.confirmEtcd();
            partitions.forEach(partition ->
                    out.println(partition + ": " + report.repairsIn(partition) + " entries were missing or outdated"));
            out.println("the lowest epoch to come is " + new EpochFloor(servers.etcd()).next());
            if (report.hasLeft(Set.of(Discrepancy.Kind.values()))) {
                err.println("the stores need more than that; foreshard reconcile shows it");
                err.flush();
            }
        }
    }
}
