package io.foreshard.cli.recovery;

import com.google.common.collect.Maps;
import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.Deployment;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.operations.Servers;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.workflows.transfer.Export;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the data of one customer or of all to a folder. */
@Command(
        name = "export",
        description = {
            "Writes the keys and rows of all customers, or of one, to files that redis-cli, psql and foreshard import can load.",
            "With --partition it reads one store alone and needs no etcd, so that it can read a backup that was restored beside the deployment."
        },
        footer = "%nExample: foreshard export anna-monday --customer anna --partition eu-1 --host restored.example")
public final class ExportCommand extends DeploymentCommand {

    @Parameters(paramLabel = "FOLDER", description = "A folder that is new or empty")
    private Path folder = Path.of("");

    @Option(names = "--customer", paramLabel = "ID", description = "Only this customer")
    private @Nullable String customer;

    @Option(
            names = "--partition",
            paramLabel = "PARTITION",
            description = "Only what this store is the home of, by its own records")
    private @Nullable String partition;

    @Option(names = "--host", description = "With --partition: read the store there, with the partition's login")
    private @Nullable String host;

    @Option(names = "--port", description = "With --partition: read the store at this port")
    private @Nullable Integer port;

    @Option(names = "--database", description = "With --partition: read this database")
    private @Nullable String database;

    @Option(names = "--all-copies", description = "With --partition: include its old and fenced copies")
    private boolean allCopies;

    @Override
    protected int run() {
        if (partition == null && (allCopies || Stream.of(host, port, database).anyMatch(Objects::nonNull))) {
            throw wrongUse("--host, --port, --database and --all-copies need --partition");
        }
        TransferReport report = new TransferReport(out(), err());
        try (Servers servers = deployment.servers();
                Export export = open(servers, report)) {
            prepareFolder();
            export.writeTo(folder);
        } catch (IOException | UncheckedIOException e) {
            throw new CommandFailure("the export to " + folder + " is not complete: " + e.getMessage(), e);
        }
        return report.end("Exported", Optional.ofNullable(customer));
    }

    private Export open(Servers servers, TransferReport report) {
        ForeshardConfiguration configuration = servers.configuration();
        Optional<String> only = Optional.ofNullable(customer);
        if (partition == null) {
            servers.requireAllStores();
            return new Export(
                    Maps.toMap(configuration.partitions().keySet(), servers::options),
                    new Export.Selection(Optional.of(servers.etcd()), only, false),
                    report);
        }
        PartitionOptions own = servers.optionsUnverified(Deployment.known(configuration, partition));
        PartitionOptions side = own.withAddress(
                Objects.requireNonNullElse(host, own.host()),
                Objects.requireNonNullElse(port, own.port()),
                Objects.requireNonNullElse(database, own.database()));
        return new Export(Map.of(side.id(), side), new Export.Selection(Optional.empty(), only, allCopies), report);
    }

    /** The files hold customers' data, so only the user may enter a new folder. */
    private void prepareFolder() throws IOException {
        Files.createDirectories(
                folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        try (Stream<Path> entries = Files.list(folder)) {
            if (entries.findAny().isPresent()) {
                throw new CommandFailure(folder + " is not empty; name a new folder");
            }
        }
    }
}
