package io.foreshard.configuration.document;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.configuration.ConfigurationLoader;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** A foreshard.yaml with every option of a release is still accepted. */
@ParameterizedClass(name = "release {0}")
@ValueSource(strings = {"0.1", "0.2", "0.3", "0.4", "0.5"})
class ReleasedOptionsTest {

    private final String yaml;

    @TempDir
    Path folder;

    ReleasedOptionsTest(String release) throws IOException {
        yaml = Files.readString(Path.of("src/test/resources/released", release, "foreshard.yaml"));
    }

    @Test
    void everyReleasedOptionLoads() throws IOException {
        requireLoads(yaml, Map.of());
    }

    @Test
    void secretsMayLieInFiles() throws IOException {
        writeSecret("secret", "hidden");
        writeSecret("token", "a-hidden-token-of-more-than-32-characters");
        writeSecret("registry", "https://foreshard:hidden@127.0.0.1:8081");
        requireLoads(
                yaml.replace("assword: secret", "asswordFile: secret")
                        .replaceAll("token: .*", "tokenFile: token")
                        .replaceAll("schemaRegistry: .*", "schemaRegistryFile: registry"),
                Map.of());
    }

    /** Compose and Helm pass a variable that nobody has set as an empty one. */
    @Test
    void aPasswordVariableMayBeEmpty() throws IOException {
        requireLoads(yaml, Map.of("FORESHARD_PARTITIONS_EU_WEST_1_PASSWORD", ""));
    }

    private void writeSecret(String name, String secret) throws IOException {
        Files.writeString(folder.resolve(name), secret + "\n");
        Files.setPosixFilePermissions(folder.resolve(name), PosixFilePermissions.fromString("rw-------"));
    }

    private void requireLoads(String text, Map<String, String> environment) throws IOException {
        Path file = folder.resolve("foreshard.yaml");
        Files.writeString(file, text);
        ForeshardConfiguration configuration = ConfigurationLoader.load(file, environment);
        assertEquals(
                Set.of(new PartitionId("us-east-1"), new PartitionId("eu-west-1")),
                configuration.partitions().keySet());
        assertEquals(
                6400, configuration.sidecar(new Region("us-east")).orElseThrow().port());
    }
}
