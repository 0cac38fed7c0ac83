package io.foreshard.cli.tables;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.Deployment;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.core.PartitionId;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.tables.GroupSuggestion;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "suggest",
        description =
                "Reads the foreign keys of a database and prints a tables: section for foreshard.yaml, with a comment wherever you have to decide. Changes nothing.")
final class SuggestCommand extends DeploymentCommand {

    @Parameters(index = "0", paramLabel = "GROUP", description = "Name for the new table group")
    private String group = "";

    @Option(
            names = "--root",
            required = true,
            paramLabel = "TABLE",
            description = "Table that has one row for each customer")
    private String root = "";

    @Option(
            names = "--column",
            paramLabel = "COLUMN",
            description = "Column of that table that holds the customer; default: its primary key")
    private @Nullable String column;

    @Option(
            names = "--partition",
            paramLabel = "PARTITION",
            description = "Partition that has the tables; default: the first, by name, that has the root table")
    private @Nullable String partition;

    @Override
    protected int run() {
        if (!TableGroupConfiguration.isName(group)) {
            throw wrongUse(
                    "GROUP has lower-case letters, digits and underscores, at most 40; '" + group + "' does not");
        }
        ForeshardConfiguration configuration = deployment.configuration();
        Optional<PartitionId> wanted =
                Optional.ofNullable(partition).map(name -> Deployment.known(configuration, name));
        List<PartitionOptions> candidates = OwnerCommand.partitions(configuration).stream()
                .filter(one -> wanted.isEmpty() || wanted.get().equals(one.id()))
                .map(deployment::optionsUnverified)
                .toList();
        if (candidates.isEmpty()) {
            throw new CommandFailure("table groups need a partition of kind postgres");
        }
        GroupSuggestion suggestion = GroupSuggestion.of(candidates, root, Optional.ofNullable(column));
        SuggestionText.lines(group, suggestion).forEach(out()::println);
        return 0;
    }
}
