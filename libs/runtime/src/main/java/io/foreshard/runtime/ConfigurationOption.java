package io.foreshard.runtime;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The option by which a service is given its configuration file. */
public final class ConfigurationOption {

    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = "${env:FORESHARD_CONFIG:-foreshard.yaml}",
            description = "Configuration; default: $FORESHARD_CONFIG or foreshard.yaml.")
    private Path file = Path.of("foreshard.yaml");

    public Path file() {
        return file;
    }
}
