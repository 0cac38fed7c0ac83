package io.foreshard.cli.recovery;

import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.Confirmation;
import io.foreshard.cli.Deployment;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.cli.tables.TableOwner;
import io.foreshard.controlplane.recovery.StoreRollbacks;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.Discrepancy;
import io.foreshard.core.store.StoreException;
import io.foreshard.operations.Servers;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.postgres.PostgresFailures;
import io.foreshard.partitions.redis.RedisFailures;
import io.foreshard.workflows.recovery.RepairRun;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares the shard map with all stores, asks, and repairs. */
@Command(
        name = "reconcile",
        description = {
            "Compares the shard map with all stores, and names every customer with two homes, none, or a forgotten copy.",
            "Run it after a restore, a failover that has lost writes, or the loss of etcd. The services can keep running, and a repair that was interrupted can be repeated."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:Every customer has one home, and nothing is left to repair.",
            "1:Something is wrong, or could not be looked at.",
            "2:Wrong use."
        },
        footer = "%nExample: foreshard reconcile --repair")
public final class ReconcileCommand extends DeploymentCommand {

    /** Rows that were lost may have had higher numbers than any that is left, so a sequence skips this many more. */
    private static final long LOST_NUMBERS = 10_000;

    @Option(names = "--repair", description = "Show what is wrong, ask, and repair it")
    private boolean repair;

    @Option(names = "--yes", description = "Do not ask first")
    private boolean yes;

    @Option(names = "--lost", paramLabel = "PARTITION", description = "Give up a partition that will not come back")
    private List<String> lost = new ArrayList<>();

    @Option(
            names = "--accept",
            paramLabel = "PARTITION",
            description =
                    "Take the store at this partition's address in place of the known one, which you have shut down")
    private List<String> accepted = new ArrayList<>();

    @Option(names = "--discard-stale", description = "Also delete the fenced copies that a repair otherwise keeps")
    private boolean discardStale;

    @Mixin
    private TableOwner owner = new TableOwner();

    @Override
    protected int run() {
        if (!repair && (yes || discardStale)) {
            throw wrongUse("--yes and --discard-stale need --repair");
        }
        try (Servers servers = deployment.servers().toleratingMissingSteps()) {
            Set<PartitionId> gone = lost.stream().map(PartitionId::new).collect(Collectors.toSet());
            gone.forEach(partition -> requireSilent(servers, partition));
            Map<PartitionId, AsyncPartitionStore> stores = Maps.toMap(
                    Sets.difference(servers.configuration().partitions().keySet(), gone), servers::openUnverified);
            if (stores.isEmpty()) {
                throw wrongUse("--lost leaves no partition");
            }
            Set<PartitionId> replaced = accepted.stream()
                    .map(name -> Deployment.known(servers.configuration(), name))
                    .collect(Collectors.toSet());
            return reconcile(examine(servers, stores, gone, replaced), stores.keySet()) ? 0 : 1;
        }
    }

    private static RepairRun examine(
            Servers servers,
            Map<PartitionId, AsyncPartitionStore> stores,
            Set<PartitionId> gone,
            Set<PartitionId> replaced) {
        try {
            return new RepairRun(servers.configuration(), servers.etcd(), stores, gone, replaced);
        } catch (StoreException e) {
            String hint = isSilent(e) ? "\nIf that partition is gone for good, name it with --lost." : "";
            throw new CommandFailure("nothing was compared: " + e.getMessage() + hint, e);
        }
    }

    /** A store that still serves would be a second home for everything that the repair moves out of it. */
    private static void requireSilent(Servers servers, PartitionId partition) {
        try {
            if (servers.configuration().partition(partition).isPresent()
                    && servers.openUnverified(partition)
                            .stamps()
                            .prove()
                            .partition()
                            .isPresent()) {
                throw new CommandFailure("partition " + partition
                        + " answers, so it is not lost; shut it down, or empty it with foreshard drain --evacuate");
            }
        } catch (StoreException e) {
            if (!isSilent(e)) {
                throw new CommandFailure(
                        e.getMessage() + "\nIf it is lost all the same, remove it from the configuration first.", e);
            }
        }
    }

    /** A replica has answered, and a login that is still waiting may be in the queue of a pooler. */
    private static boolean isSilent(StoreException failure) {
        return failure.code() == StoreException.Code.UNREACHABLE
                && !RedisFailures.isReplica(failure)
                && Throwables.getCausalChain(failure).stream().noneMatch(PostgresFailures::isPoolFull);
    }

    /** Returns whether nothing is left to do. */
    private boolean reconcile(RepairRun repairRun, Set<PartitionId> partitions) {
        Map<PartitionId, StoreRollbacks.Rollback> rollbacks = repairRun.rollbacks();
        rollbacks.forEach(
                (partition, rollback) -> out().println("Partition " + partition + " " + rollback.describe() + "."));
        boolean isEtcdBehind = repairRun.isEtcdBehind();
        if (isEtcdBehind) {
            out().println("etcd is older than the stores, so it was restored or lost.");
        }
        ReconcileReport found = yes ? ReconcileReport.silent(err()) : new ReconcileReport(out(), err());
        repairRun.compare(found);
        if (!yes) {
            out().println(found.summary());
            if (!found.hasLeft(kinds()) && rollbacks.isEmpty() && !isEtcdBehind && lost.isEmpty()) {
                return true;
            }
            if (!isConfirmed(found)) {
                return false;
            }
        }
        return repair(repairRun, partitions, Sets.union(rollbacks.keySet(), found.behind()));
    }

    private boolean isConfirmed(ReconcileReport found) {
        if (!repair) {
            out().println("Nothing was changed. Add --repair to mend this.");
            return false;
        }
        if (discardStale && !found.hasOneHomeForAll()) {
            out().println(
                            "This repair may fence further copies, and --discard-stale deletes those too. Leave it out to see them first.");
        }
        out().flush();
        String question =
                "Once an earlier copy or an empty home takes writes, a newer state of the store can no longer replace it. Type 'repair' to continue: ";
        if (!Confirmation.isGiven(err(), question, "repair")) {
            throw new CommandFailure("nothing was changed; --yes repairs without asking");
        }
        return true;
    }

    private boolean repair(RepairRun repairRun, Set<PartitionId> partitions, Set<PartitionId> behind) {
        ReconcileReport done = new ReconcileReport(out(), err());
        repairRun.repair(kinds(), done);
        out().println(done.summary());
        if (!done.hasOneHomeForAll()) {
            out().println("The repair is not complete. Remove the causes above, and run it again.");
            return false;
        }
        repairRun.spreadRule();
        if (!Collections.disjoint(behind, partitions)) {
            var access = new TableOwner.Access(deployment.configuration(), deployment::optionsUnverified);
            repairRun
                    .tableGroups()
                    .forEach(group -> owner.advanceSequences(access, group, partitions, behind, LOST_NUMBERS, out()));
        }
        repairRun.confirmStores();
        lost.forEach(
                partition -> out().println(
                                "Partition " + partition + " is given up, with the customers that only it knew."
                                        + " Those who never moved are among them, and are not listed above."
                                        + " Remove it from the configuration, and restart the executors, the sidecars and the jobs."));
        return !done.hasLeft(kinds());
    }

    private Set<Discrepancy.Kind> kinds() {
        return discardStale
                ? EnumSet.allOf(Discrepancy.Kind.class)
                : EnumSet.complementOf(EnumSet.of(Discrepancy.Kind.STALE_COPY));
    }
}
