package io.foreshard.cli.recovery;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.Deployment;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.cli.tables.TableOwner;
import io.foreshard.configuration.Endpoint;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.SidecarConfiguration;
import io.foreshard.core.Region;
import io.foreshard.core.keys.KeyRules;
import io.foreshard.operations.Servers;
import io.foreshard.operations.Words;
import io.foreshard.workflows.transfer.Import;
import io.foreshard.workflows.transfer.Manifest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Brings an export into the deployment. */
@Command(
        name = "import",
        description = {
            "Loads an export through a running sidecar, so that the placement policies hold. New customers start near that sidecar.",
            "It skips keys that exist and customers that have rows, so an import that was interrupted can be repeated."
        },
        footer = "%nExample: foreshard import anna-monday --sidecar redis://127.0.0.1:6400")
public final class ImportCommand extends DeploymentCommand {

    @Parameters(paramLabel = "FOLDER", description = "What foreshard export has written")
    private Path folder = Path.of("");

    @Option(
            names = "--sidecar",
            paramLabel = "URI",
            defaultValue = "${env:FORESHARD_SIDECAR:-}",
            description =
                    "redis://[USER:PASSWORD@]HOST:PORT, or rediss: for TLS; default: $FORESHARD_SIDECAR, which keeps a password out of the process list, or the configured sidecar of the region of --from")
    private String sidecar = "";

    @Option(names = "--customer", paramLabel = "ID", description = "Only this customer")
    private @Nullable String customer;

    @Option(names = "--overwrite", description = "Replace the keys of the export, and all rows of its customers")
    private boolean overwrites;

    @Mixin
    private TableOwner owner = new TableOwner();

    @Override
    protected int run() {
        ForeshardConfiguration configuration = deployment.configuration();
        var settings = new Import.Settings(
                address(), new KeyRules(configuration.sidecar().keyRules()), Optional.ofNullable(customer), overwrites);
        TransferReport report = new TransferReport(out(), err());
        try (Servers servers = deployment.servers()) {
            Manifest manifest = Manifest.verified(folder);
            if (!configuration.tables().keySet().containsAll(manifest.groups())) {
                throw new CommandFailure(
                        "nothing was imported: install and adopt the table groups " + manifest.groups() + " first");
            }
            servers.requireAllStores();
            if (!Import.isSidecarOf(servers.etcd(), settings.sidecar())) {
                throw new CommandFailure("nothing was imported: the sidecar at "
                        + settings.sidecar().getHost() + ":"
                        + settings.sidecar().getPort()
                        + " is not registered in this deployment's etcd; name one that is with --sidecar");
            }
            if (manifest.failures() > 0) {
                report.failed(
                        folder.toString(),
                        "the export is incomplete, since it had " + Words.count(manifest.failures(), "failure")
                                + "; the rest is imported");
            }
            Import load = new Import(folder, manifest, settings, servers.etcd(), report);
            load.loadKeys();
            for (String group : manifest.groups()) {
                loadRows(servers, load, group, report);
            }
        } catch (IOException | UncheckedIOException e) {
            throw new CommandFailure(String.valueOf(e.getMessage()), e);
        }
        return report.end("Imported", settings.customer());
    }

    /** An earlier run may have ended between the rows and the sequences, so skipped customers count too. */
    private void loadRows(Servers servers, Import load, String group, TransferReport report) throws IOException {
        ForeshardConfiguration configuration = deployment.configuration();
        long before = report.rowsAndSkips();
        load.loadRows(group, id -> servers.options(Deployment.known(configuration, id.name())));
        if (report.rowsAndSkips() > before) {
            owner.advanceSequences(
                    new TableOwner.Access(configuration, partition -> servers.options(partition.id())),
                    group,
                    configuration.partitions().keySet(),
                    configuration.partitions().keySet(),
                    0,
                    out());
        }
    }

    private URI configuredAddress() {
        Region region = deployment.region();
        SidecarConfiguration own = deployment
                .configuration()
                .sidecar(region)
                .orElseThrow(() -> wrongUse("region " + region + " has no sidecar; name one with --from or --sidecar"));
        String host = List.of("0.0.0.0", "::").contains(own.bindAddress()) ? "127.0.0.1" : own.bindAddress();
        return URI.create((own.tls().isPresent() ? "rediss://" : "redis://") + new Endpoint(host, own.port()));
    }

    /** The message does not repeat the address, which may hold a password. */
    private URI address() {
        if (sidecar.isEmpty()) {
            return configuredAddress();
        }
        try {
            URI address = URI.create(sidecar);
            if (sidecar.matches("rediss?://.*") && address.getHost() != null && address.getPort() > 0) {
                return address;
            }
        } catch (IllegalArgumentException e) {
            throw wrongUse("--sidecar is no URI; write special characters of a password with percent signs");
        }
        throw wrongUse("--sidecar: expected redis://HOST:PORT or rediss://HOST:PORT");
    }
}
