package io.foreshard.cli.tables;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.core.PartitionId;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.tables.Finding;
import io.foreshard.partitions.tables.SequenceSeparation;
import io.foreshard.partitions.tables.SequenceWarnings;
import io.foreshard.partitions.tables.TableGroupCheck;
import io.foreshard.partitions.tables.TableGroupInstallation;
import io.foreshard.runtime.VisibleText;
import io.foreshard.workflows.recovery.OnDemandGuard.Tolerance;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** A command that works as the owner of the tables, in every partition that can hold them. */
abstract class OwnerCommand extends DeploymentCommand {

    @Parameters(paramLabel = "GROUP", description = "Name of a table group in the configuration")
    private String group = "";

    @Mixin
    private TableOwner owner = new TableOwner();

    void forEachPartition(BiConsumer<PartitionId, TableGroupInstallation> work) {
        withPartitions(all -> all.forEach(work));
    }

    void withPartitions(Consumer<Map<PartitionId, TableGroupInstallation>> work) {
        var access = new TableOwner.Access(deployment.configuration(), this::options);
        owner.withPartitions(access, group, access.configuration().partitions().keySet(), all -> {
            // A partition that is down, or is another store, must stop the command before it changes any other.
            all.values().forEach(TableGroupInstallation::requireUsable);
            work.accept(all);
        });
    }

    /** The owner of the tables may have no access to etcd, and no password of the partition's own role. */
    PartitionOptions options(PartitionConfiguration partition) {
        return deployment.optionsUnverifiedIf(partition, Tolerance.IF_NOT_EXAMINABLE);
    }

    String groupName() {
        return group;
    }

    /** Separates the sequences as the planner says, or only prints the statements, and warns of what remains. */
    void separateSequences(boolean ranges, OptionalInt step, boolean dryRun) {
        withPartitions(partitions -> {
            List<SequenceSeparation> plan =
                    ranges ? SequenceSeparation.planRanges(partitions) : SequenceSeparation.plan(partitions, step);
            plan.forEach(OwnerCommand::requireRoom);
            for (SequenceSeparation separation : plan) {
                if (dryRun) {
                    separation
                            .statements()
                            .forEach((id, sql) -> out().println("-- partition " + id + "\nBEGIN; " + sql + " COMMIT;"));
                } else {
                    separate(separation, partitions);
                }
            }
            if (!dryRun || plan.isEmpty()) {
                printSequenceWarnings(partitions, plan.isEmpty(), dryRun ? "-- " : "");
            }
        });
    }

    private void printSequenceWarnings(
            Map<PartitionId, TableGroupInstallation> partitions, boolean isUnchanged, String prefix) {
        List<Finding> warnings = SequenceWarnings.of(partitions);
        warnings.forEach(
                one -> out().println(VisibleText.of(prefix + "WARNING " + one.problem() + "; " + one.remedy())));
        if (isUnchanged && warnings.isEmpty()) {
            out().println(prefix + "no sequence of the group gives the same numbers in two partitions");
        }
    }

    private static void requireRoom(SequenceSeparation separation) {
        if (separation.numbersLeft() == 0) {
            throw new CommandFailure(
                    "nothing was changed: sequence " + separation.sequence()
                            + " has too few numbers left for all partitions; make it and its columns bigint, without a MAXVALUE");
        }
    }

    private void separate(SequenceSeparation separation, Map<PartitionId, TableGroupInstallation> partitions) {
        separation.apply(partitions);
        String where =
                separation.statements().keySet().stream().map(PartitionId::name).collect(Collectors.joining(", "));
        out().printf(
                        "ok      %s: sequence %s %s, which leaves %,d numbers%n",
                        where, VisibleText.of(separation.sequence()), separation.effect(), separation.numbersLeft());
        if (separation.isScarce()) {
            out().println("        if you need more, make the sequence and its columns bigint");
        }
    }

    /** Prints all findings, and whether none of them blocks. */
    boolean check() {
        Map<Finding, List<PartitionId>> findings = new TreeMap<>();
        withPartitions(partitions -> findings.putAll(new TableGroupCheck(partitions).findings()));
        findings.forEach((finding, partitions) -> {
            String where = partitions.stream().map(PartitionId::name).collect(Collectors.joining(", "));
            out().printf("%-8s%s: %s%n", finding.severity(), where, finding.problem());
            out().println("        " + finding.remedy());
        });
        return findings.keySet().stream().noneMatch(Finding::blocks);
    }

    /** Prints findings that concern all partitions, and returns whether there are none. */
    boolean report(List<Finding> findings) {
        for (Finding finding : findings) {
            out().printf(
                            "%-8s%s%n        %s%n",
                            finding.severity(), VisibleText.of(finding.problem()), finding.remedy());
        }
        return findings.isEmpty();
    }

    static TableGroupConfiguration group(ForeshardConfiguration configuration, String name) {
        TableGroupConfiguration group = configuration.tables().get(name);
        if (group == null) {
            throw new CommandFailure("table group " + name + " is not in the configuration, which has "
                    + configuration.tables().keySet() + " under tables:");
        }
        return group;
    }

    static List<PartitionConfiguration> partitions(ForeshardConfiguration configuration) {
        return configuration.partitions().values().stream()
                .filter(partition -> partition.kind() == PartitionConfiguration.Kind.POSTGRES)
                .toList();
    }

    /** PostgreSQL's clients take the name of the system's user if they are given none. */
    static String mover(PartitionConfiguration partition) {
        return partition.user().orElseGet(() -> System.getProperty("user.name"));
    }
}
