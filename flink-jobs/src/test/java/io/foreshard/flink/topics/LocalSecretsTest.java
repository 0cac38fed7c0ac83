package io.foreshard.flink.topics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.Secret;
import io.foreshard.flink.TestConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalSecretsTest {

    @Test
    void withoutASecretTheGraphNeedsNoFile() {
        Map<String, String> client = Map.of("bootstrap.servers", "127.0.0.1:9092");

        assertEquals(client, LocalSecrets.NONE.forGraph(client));
        assertEquals(
                "https://registry",
                LocalSecrets.NONE.registry(new Secret("https://registry")).get());
    }

    @Test
    void kafkaResolvesTheReferencesFromTheFilesAsTheyAreNow(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("foreshard.yaml");
        Path password = Files.writeString(folder.resolve("password"), "MARKER-1");
        TestConfiguration.document(folder, "127.0.0.1:9092")
                .set("kafka.securityProtocol", "sasl-ssl")
                .set("kafka.passwordFile", "password")
                .set("kafka.properties.ssl.key.password", "MARKER-key")
                .set("kafka.properties.config.providers", "env")
                .set(
                        "kafka.properties.config.providers.env.class",
                        "org.apache.kafka.common.config.provider.EnvVarConfigProvider")
                .set("kafka.properties.ssl.keystore.password", "${env:PATH}")
                .write(file);
        LocalSecrets secrets = new LocalSecrets(file.toString(), Map.of("kafka.username", "jobs"));

        Map<String, String> stored = secrets.forGraph(JobWiring.clientProperties(secrets.load()));
        Files.writeString(password, "MARKER-2");
        AdminClientConfig client = new AdminClientConfig(stored);

        assertFalse(stored.toString().contains("MARKER"), stored::toString);
        assertTrue(client.getPassword("sasl.jaas.config").value().endsWith("username=\"jobs\" password=\"MARKER-2\";"));
        assertEquals("MARKER-key", client.getPassword("ssl.key.password").value());
        assertEquals(
                System.getenv("PATH"),
                client.getPassword("ssl.keystore.password").value());
    }
}
