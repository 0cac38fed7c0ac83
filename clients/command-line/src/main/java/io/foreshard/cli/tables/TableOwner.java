package io.foreshard.cli.tables;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.PipedText;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.GroupedTable;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.configuration.Secret;
import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.StoreException;
import io.foreshard.operations.Words;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.tables.SequenceCatchUp;
import io.foreshard.partitions.tables.TableGroupInstallation;
import io.foreshard.runtime.VisibleText;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options by which a command works as the owner of the application's tables. */
public final class TableOwner {

    @Option(
            names = "--user",
            paramLabel = "ROLE",
            description = "Role that owns the tables; default: the one that the configuration names for the partition")
    private @Nullable String user;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description =
                    "File that contains the password of --user, - for standard input, or a folder with such a file for each partition, named as that")
    private @Nullable Path passwordFile;

    private @Nullable Secret pipedPassword;

    /** The partitions of a deployment, and the options with which a command reaches each. */
    public record Access(
            ForeshardConfiguration configuration, Function<PartitionConfiguration, PartitionOptions> options) {}

    void withPartitions(
            Access access,
            String group,
            Set<PartitionId> among,
            Consumer<Map<PartitionId, TableGroupInstallation>> work) {
        ForeshardConfiguration configuration = access.configuration();
        TableGroupConfiguration tables =
                withOtherGroupsStaying(configuration, OwnerCommand.group(configuration, group));
        Map<PartitionId, TableGroupInstallation> all = new LinkedHashMap<>();
        try {
            for (PartitionConfiguration partition :
                    Iterables.filter(OwnerCommand.partitions(configuration), one -> among.contains(one.id()))) {
                PartitionOptions options = access.options().apply(partition);
                PartitionOptions asOwner = user == null
                        ? options
                        : options.withCredentials(Optional.of(user), passwordFor(partition.id()));
                all.put(partition.id(), new TableGroupInstallation(asOwner, tables, OwnerCommand.mover(partition)));
            }
            work.accept(all);
        } finally {
            all.values().forEach(TableGroupInstallation::close);
        }
    }

    /**
     * Advances the sequences of a group, and prints the result.
     *
     * @param among the partitions whose rows count
     * @param behind the partitions whose sequences are advanced
     * @throws CommandFailure if the role may not do that
     */
    public void advanceSequences(
            Access access,
            String group,
            Set<PartitionId> among,
            Set<PartitionId> behind,
            long headroom,
            PrintWriter out) {
        try {
            withPartitions(
                    access,
                    group,
                    among,
                    partitions -> SequenceCatchUp.advance(partitions, behind, headroom)
                            .forEach(outcome -> out.println(describe(outcome))));
        } catch (StoreException e) {
            throw new CommandFailure(
                    "the sequences of " + group + " may give a number twice, because " + e.getMessage()
                            + "\nRun this command again with --user and --password-file, as the role that owns the tables.",
                    e);
        }
    }

    private static String describe(SequenceCatchUp.Outcome outcome) {
        String subject = outcome.partition() + ": sequence " + VisibleText.of(outcome.sequence());
        String past = (outcome.ascends() ? "above " : "below ") + Words.number(outcome.after());
        return switch (outcome.safety()) {
            case ADVANCED -> subject + " continues " + past;
            case OVERLAPPING ->
                "WARNING " + subject + " continues " + past
                        + ", but another partition can give the same ids; run foreshard tables sequences";
            case UNVERIFIED ->
                "WARNING " + subject + " continues " + past
                        + ", but no index shows its ids; set it past the highest id of its range in any partition";
            case EXHAUSTED ->
                "WARNING " + subject + " has no room " + past
                        + " and is unchanged; give it a new range, or make it and its columns bigint";
            case UNREADABLE ->
                "WARNING " + subject + " cannot be read by this role and is unchanged, so it may give an id twice"
                        + "; as its owner, set it past the highest id in any partition";
        };
    }

    /** What another group lists was not forgotten, although it may have the same key column. A schema that holds only other groups is theirs to classify. */
    private static TableGroupConfiguration withOtherGroupsStaying(
            ForeshardConfiguration configuration, TableGroupConfiguration group) {
        Set<String> stay = new LinkedHashSet<>(group.stay());
        Set<String> ownSchemas = schemas(group);
        for (TableGroupConfiguration other : configuration.tables().values()) {
            if (!other.name().equals(group.name())) {
                other.tables().forEach(table -> stay.add(table.name()));
                Sets.difference(schemas(other), ownSchemas).forEach(schema -> stay.add(schema + ".*"));
            }
        }
        return new TableGroupConfiguration(
                group.name(),
                group.key(),
                group.tables(),
                List.copyOf(stay),
                group.shared(),
                group.ignore(),
                group.lookUps(),
                group.setAside());
    }

    private static Set<String> schemas(TableGroupConfiguration group) {
        return group.tables().stream()
                .map(GroupedTable::name)
                .map(name -> name.contains(".") ? name.substring(0, name.indexOf('.')) : "public")
                .collect(Collectors.toCollection(TreeSet::new));
    }

    Optional<Secret> passwordFor(PartitionId partition) {
        if (passwordFile == null || !PipedText.isMeantBy(passwordFile)) {
            return password(passwordFile, partition);
        }
        if (pipedPassword == null) {
            pipedPassword = new Secret(PipedText.read("--password-file").strip());
        }
        return Optional.of(pipedPassword);
    }

    static Optional<Secret> password(@Nullable Path given, PartitionId partition) {
        Path file = given != null && Files.isDirectory(given) ? given.resolve(partition.name()) : given;
        try {
            return file == null ? Optional.empty() : Optional.of(Secret.inFile(file));
        } catch (IOException e) {
            throw new CommandFailure("cannot read --password-file " + file + ": " + e.getMessage());
        }
    }
}
