package io.foreshard.configuration.document;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ConfigurationException;
import io.foreshard.configuration.ConfigurationLoader;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.Region;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Settings of Kafka's clients that are passed through, as the pages of Kafka's providers show them. */
class KafkaPropertiesTest {

    private static final Region EU = new Region("eu-west");

    @TempDir
    Path folder;

    private ForeshardConfiguration load(String kafka, Map<String, String> environment) throws IOException {
        Path file = folder.resolve("foreshard.yaml");
        Files.writeString(file, """
                regions: [eu-west]
                partitions: {eu-1: {region: eu-west, kind: redis, host: 127.0.0.1, port: 6379}}
                etcd: {endpoints: ["127.0.0.1:2379"]}
                kafka:
                  bootstrapServers: ["127.0.0.1:9092"]
                """ + kafka.indent(2));
        return ConfigurationLoader.load(file, environment);
    }

    private String refusal(String kafka) {
        return assertThrows(ConfigurationException.class, () -> load(kafka, Map.of()))
                .getMessage();
    }

    @Test
    void aLoginWithIamIsWhatTheDocumentationOfMskShows() throws IOException {
        ForeshardConfiguration configuration = load("""
                        securityProtocol: sasl-ssl
                        properties:
                          sasl.mechanism: AWS_MSK_IAM
                          sasl.jaas.config: software.amazon.msk.auth.iam.IAMLoginModule required;
                          sasl.client.callback.handler.class: software.amazon.msk.auth.iam.IAMClientCallbackHandler
                        """, Map.of());
        assertEquals(
                Map.of(
                        "bootstrap.servers", "127.0.0.1:9092",
                        "security.protocol", "SASL_SSL",
                        "sasl.mechanism", "AWS_MSK_IAM",
                        "sasl.jaas.config", "software.amazon.msk.auth.iam.IAMLoginModule required;",
                        "sasl.client.callback.handler.class", "software.amazon.msk.auth.iam.IAMClientCallbackHandler"),
                configuration.kafka().clientProperties(EU));
    }

    @Test
    void secretsComeFromTheEnvironmentOrKafkasOwnProvidersAndAreNotShown() throws IOException {
        Files.writeString(folder.resolve("secrets"), "key=from-file\n");
        ForeshardConfiguration configuration = load(
                """
                        securityProtocol: ssl
                        properties:
                          config.providers: file
                          config.providers.file.class: org.apache.kafka.common.config.provider.FileConfigProvider
                          ssl.key.password: ${file:%s:key}
                          ssl.keystore.password: overridden
                        """.formatted(folder.resolve("secrets")),
                Map.of("FORESHARD_KAFKA_PROPERTIES_SSL_KEYSTORE_PASSWORD", "from-environment"));
        AdminClientConfig client =
                new AdminClientConfig(Map.copyOf(configuration.kafka().clientProperties(EU)));
        assertEquals("from-file", client.getPassword("ssl.key.password").value());
        assertEquals(
                "from-environment", client.getPassword("ssl.keystore.password").value());
        assertFalse(configuration.toString().contains("from-"), configuration.toString());
    }

    @Test
    void whatGuaranteesRestOnCannotBeChanged() throws IOException {
        String refusal = refusal("""
                properties:
                  acks: 1
                  enable.idempotence: false
                  isolation.level: read_uncommitted
                  group.id: mine
                  value.serializer: com.example.Mine
                  security.protocol: SSL
                """);
        for (String message : List.of(
                "kafka.properties.acks is '1'; expected all. Foreshard relies on it.",
                "kafka.properties.enable.idempotence is 'false'; expected true.",
                "kafka.properties.isolation.level is 'read_uncommitted'; expected read_committed.",
                "kafka.properties.group.id",
                "kafka.properties.value.serializer",
                "Set kafka.securityProtocol instead.")) {
            assertTrue(refusal.contains(message), () -> message + " is not in " + refusal);
        }
        assertEquals(
                "all",
                load("properties: {acks: all}", Map.of())
                        .kafka()
                        .clientProperties(EU)
                        .get("acks"));
    }

    @Test
    void thereIsOneLogin() {
        assertTrue(refusal("""
                securityProtocol: sasl-ssl
                username: me
                password: hidden
                properties: {sasl.mechanism: GSSAPI}
                """).contains("kafka.username is 'me'; expected one login"));
        String missing = refusal("securityProtocol: sasl-ssl");
        assertTrue(missing.contains("kafka.username is missing") && missing.contains("kafka.password is missing"));
    }

    @Test
    void anOptionOfAJobMayNameAProperty() throws IOException {
        load("", Map.of());
        ForeshardConfiguration configuration = ConfigurationDocument.read(folder.resolve("foreshard.yaml"))
                .set("kafka.properties.client.dns.lookup", "use_all_dns_ips")
                .toConfiguration(Map.of());
        assertEquals(
                "use_all_dns_ips", configuration.kafka().clientProperties(EU).get("client.dns.lookup"));
    }
}
