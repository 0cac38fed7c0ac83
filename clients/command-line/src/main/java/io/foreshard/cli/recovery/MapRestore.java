package io.foreshard.cli.recovery;

import com.google.common.collect.Maps;
import io.foreshard.cli.Deployment;
import io.foreshard.controlplane.shardmap.EpochFloor;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.Discrepancy;
import io.foreshard.operations.Servers;
import io.foreshard.workflows.recovery.Reconcile;
import java.io.PrintWriter;
import java.util.Set;

/** The part of a reconciliation that {@code map restore} performs: it changes etcd, and no store. */
public final class MapRestore {

    private MapRestore() {}

    public static void run(Deployment deployment, PrintWriter out, PrintWriter err) {
        try (Servers servers = deployment.servers()) {
            Set<PartitionId> partitions = servers.configuration().partitions().keySet();
            Reconcile reconcile = new Reconcile(
                    servers.configuration(),
                    servers.etcd(),
                    Maps.toMap(partitions, servers::openUnverified),
                    Set.of(),
                    Set.of());
            reconcile.compare(ReconcileReport.silent(err));
            reconcile.raiseEpochs();
            ReconcileReport report = ReconcileReport.silent(err);
            reconcile.repair(Set.of(Discrepancy.Kind.MAP_BEHIND), report);
            var unused = reconcile.confirmEtcd();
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
