package io.foreshard.cli.tables;

import io.foreshard.cli.Deployment;
import io.foreshard.core.PartitionId;
import io.foreshard.partitions.tables.SharedChange;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "change",
        description =
                "Runs a statement on the shared tables in all partitions, and commits it only if all copies of the rows that it writes are equal afterwards.",
        footer =
                "%nExample: foreshard tables change shop --user app --sql \"UPDATE products SET price = 12 WHERE id = 7\"")
final class SharedChangeCommand extends OwnerCommand {

    @Option(
            names = "--sql",
            required = true,
            paramLabel = "STATEMENT",
            description = "One statement, or several with semicolons between them")
    private String sql = "";

    @Option(
            names = "--partition",
            paramLabel = "PARTITION",
            description = "Runs it only there, to correct or delete that partition's copies")
    private @Nullable String partition;

    @Override
    protected int run() {
        Optional<PartitionId> only =
                Optional.ofNullable(partition).map(name -> Deployment.known(deployment.configuration(), name));
        withPartitions(partitions -> {
            if (only.filter(id -> !partitions.containsKey(id)).isPresent()) {
                throw wrongUse("--partition " + partition + ": expected a PostgreSQL partition");
            }
            SharedChange.run(partitions, sql, only)
                    .forEach((id, rows) -> out().println("ok      " + id + ": shared rows written: " + rows));
        });
        return 0;
    }
}
