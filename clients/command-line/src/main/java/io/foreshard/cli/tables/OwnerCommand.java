package io.foreshard.cli.tables;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.GroupedTable;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.configuration.Secret;
import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.core.PartitionId;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.tables.Finding;
import io.foreshard.partitions.tables.SequenceSeparation;
import io.foreshard.partitions.tables.TableGroupCheck;
import io.foreshard.partitions.tables.TableGroupInstallation;
import io.foreshard.runtime.VisibleText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that works as the owner of the tables, in every partition that can hold them. */
abstract class OwnerCommand extends DeploymentCommand {

    @Parameters(paramLabel = "GROUP", description = "Name of a table group in the configuration")
    private String group = "";

    @Option(
            names = "--user",
            paramLabel = "ROLE",
            description = "Role that owns the tables; default: the one that the configuration names for the partition")
    private @Nullable String user;

    @Option(names = "--password-file", paramLabel = "FILE", description = "File that contains the password of --user")
    private @Nullable Path passwordFile;

    void forEachPartition(BiConsumer<PartitionId, TableGroupInstallation> work) {
        withPartitions(all -> all.forEach(work));
    }

    void withPartitions(Consumer<Map<PartitionId, TableGroupInstallation>> work) {
        ForeshardConfiguration configuration = deployment.configuration();
        TableGroupConfiguration tables = withOtherGroupsStaying(configuration, group(configuration, group));
        Map<PartitionId, TableGroupInstallation> all = new LinkedHashMap<>();
        try {
            for (PartitionConfiguration partition : partitions(configuration)) {
                PartitionOptions options = deployment.options(partition);
                PartitionOptions asOwner =
                        user == null ? options : options.withCredentials(Optional.of(user), password(passwordFile));
                all.put(partition.id(), new TableGroupInstallation(asOwner, tables, mover(partition)));
            }
            work.accept(all);
        } finally {
            all.values().forEach(TableGroupInstallation::close);
        }
    }

    /** Separates a sequence and prints the result. */
    void separate(SequenceSeparation separation, Map<PartitionId, TableGroupInstallation> partitions) {
        separation.apply(partitions);
        out().printf(
                        "ok      %s: sequence %s counts in steps of %d from above %,d, which leaves %,d numbers%n",
                        separation.remainders().keySet().stream()
                                .map(PartitionId::name)
                                .collect(Collectors.joining(", ")),
                        VisibleText.of(separation.sequence()),
                        separation.step(),
                        separation.floor(),
                        separation.numbersLeft());
    }

    /** A table of another group was not forgotten, although it may have the same key column. */
    private static TableGroupConfiguration withOtherGroupsStaying(
            ForeshardConfiguration configuration, TableGroupConfiguration group) {
        Stream<String> others = configuration.tables().values().stream()
                .filter(other -> !other.name().equals(group.name()))
                .flatMap(other -> other.tables().stream())
                .map(GroupedTable::name);
        return new TableGroupConfiguration(
                group.name(),
                group.key(),
                group.tables(),
                Stream.concat(group.stay().stream(), others).toList(),
                group.shared());
    }

    /** Prints all findings, and whether none of them blocks. */
    boolean check() {
        TableGroupCheck check = new TableGroupCheck();
        forEachPartition(check::add);
        Map<Finding, List<PartitionId>> findings = check.findings();
        findings.forEach((finding, partitions) -> {
            String where = partitions.stream().map(PartitionId::name).collect(Collectors.joining(", "));
            out().printf("%-8s%s: %s%n", finding.severity(), where, finding.problem());
            out().println("        " + finding.remedy());
        });
        return findings.keySet().stream().noneMatch(Finding::blocks);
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

    private static Optional<Secret> password(@Nullable Path file) {
        try {
            return file == null ? Optional.empty() : Optional.of(Secret.inFile(file));
        } catch (IOException e) {
            throw new CommandFailure("cannot read --password-file " + file + ": " + e.getMessage());
        }
    }
}
