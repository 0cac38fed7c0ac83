package io.foreshard.configuration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.core.Region;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NeededSecretsTest {

    private static final List<String> FILES = List.of(
            "caches.us-east.passwordFile",
            "console.users.ann.tokenFile",
            "etcd.passwordFile",
            "kafka.passwordFile",
            "kafka.schemaRegistryFile",
            "partitions.eu-1.passwordFile",
            "sidecar.users.shop.passwordFile");

    @TempDir
    Path folder;

    @Test
    void eachProgramMissesOnlyTheFilesThatItUses() {
        assertEquals("kafka kafka", missedBy(NeededSecrets.JOB));
        assertEquals("caches etcd kafka partitions", missedBy(NeededSecrets.COMMAND));
        assertEquals("caches console etcd kafka partitions", missedBy(NeededSecrets.EXECUTOR));
        assertEquals("etcd kafka partitions sidecar", missedBy(NeededSecrets.ofSidecar(new Region("eu-west"))));
    }

    @Test
    void aSecretThatWasNotReadAdmitsNobodyAndIsNeverEmpty() {
        Secret unread = withoutFiles()
                .toConfiguration(Map.of(), path -> false)
                .etcd()
                .password()
                .orElseThrow();

        assertEquals(Optional.empty(), unread.current());
        assertThrows(IllegalStateException.class, unread::value);
    }

    private String missedBy(NeededSecrets program) {
        var refusal =
                assertThrows(ConfigurationException.class, () -> withoutFiles().toConfiguration(Map.of(), program));
        return Documents.pathsOf(refusal).stream()
                .filter(FILES::contains)
                .map(path -> path.substring(0, path.indexOf('.')))
                .collect(Collectors.joining(" "));
    }

    private ConfigurationDocument withoutFiles() {
        ConfigurationDocument document =
                Documents.small(folder).set("caches.us-east.host", "127.0.0.1").set("caches.us-east.port", 6379);
        FILES.forEach(option -> document.set(option, "missing"));
        return document;
    }
}
