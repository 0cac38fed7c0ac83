package io.foreshard.flink.submission;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.flink.AccessPatternAnalyzer;
import io.foreshard.flink.MigrationPlanner;
import io.foreshard.flink.TestConfiguration;
import io.foreshard.flink.topics.Truststore;
import io.foreshard.servers.TlsIdentity;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.CoreOptions;
import org.apache.flink.configuration.DeploymentOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a wrong call is answered: words, no stack trace, and never the end of the JVM. */
class JobSubmissionTest {

    @TempDir
    Path folder;

    @Test
    void wrongArgumentsAndConfigurationsAreNamed() throws Exception {
        assertTrue(refused("--konfig", "x").contains("--konfig"));
        assertTrue(refused("--plan").contains("--config"));
        assertTrue(
                refused("--config", folder.resolve("missing.yaml").toString()).contains("missing.yaml"));
        Path file = folder.resolve("foreshard.yaml");
        TestConfiguration.document(folder, "127.0.0.1:9092").write(file);
        String config = file.toString();
        String both = refused("--config", config, "--set", "analyzer.window=0s", "--set", "analyzer.parallelism=0");
        assertTrue(both.contains("analyzer.window") && both.contains("analyzer.parallelism"), both);
        assertTrue(refused("--config", config, "--delivery", "at-most-once").contains("at-least-once"));
        for (String secret : List.of("kafka.password", "kafka.properties.sasl.jaas.config", "kafka.schemaRegistry")) {
            String refusal = refused("--config", config, "--plan", "--set", secret + "=https://a:MARKER@b");
            assertTrue(refusal.contains("--set gives for [" + secret + "]") && !refusal.contains("MARKER"), refusal);
        }
    }

    @Test
    void withoutEtcdAndPartitionsTheAnalyzerIsAssembledAndThePlannerIsRefused() throws Exception {
        Path file = Files.writeString(
                folder.resolve("foreshard.yaml"),
                "regions: [eu, us]\nkafka: {bootstrapServers: [kafka.invalid:9092], securityProtocol: plaintext}\n");
        String[] plan = {"--config", file.toString(), "--plan"};

        AccessPatternAnalyzer.main(plan);

        String refusal = assertThrows(JobRefusedException.class, () -> MigrationPlanner.main(plan))
                .toString();
        assertTrue(refusal.contains("everything else needs etcd and partitions"), refusal);
    }

    /** Kafka aborts transactions after 15 minutes, and a checkpoint may take five. */
    @Test
    void exactlyOnceIsRefusedWhereTransactionsWouldEndBeforeTheirCheckpoint() throws Exception {
        Path file = folder.resolve("foreshard.yaml");
        TestConfiguration.document(folder, "127.0.0.1:9092").write(file);
        String[] rare = {"--config", file.toString(), "--plan", "--set", "analyzer.checkpointInterval=10m"};
        AccessPatternAnalyzer.main(rare);
        String[] exactlyOnce = Arrays.copyOf(rare, rare.length + 2);
        exactlyOnce[rare.length] = "--delivery";
        exactlyOnce[rare.length + 1] = "exactly-once";
        assertTrue(refused(exactlyOnce).contains("below 10"));
    }

    @Test
    void aParallelismAboveOneCountsAndFlinksOwnDefaultDoesNot() {
        Configuration given = new Configuration();
        assertEquals(Optional.empty(), ClusterFit.submittedParallelism(given));
        given.set(CoreOptions.DEFAULT_PARALLELISM, 16);
        assertEquals(Optional.of(16), ClusterFit.submittedParallelism(given));
        given.set(DeploymentOptions.TARGET, "embedded");
        assertEquals(Optional.of(16), ClusterFit.submittedParallelism(given));
        given.set(CoreOptions.DEFAULT_PARALLELISM, 1);
        assertEquals(Optional.empty(), ClusterFit.submittedParallelism(given));
    }

    @Test
    void aTruststoreTravelsWithTheJob() throws Exception {
        Path file = TlsIdentity.create(folder, "broker").truststore();
        Map<String, String> client = new HashMap<>(Map.of(
                "ssl.truststore.location", file.toString(), "ssl.truststore.password", TlsIdentity.PASSWORD, "x", "y"));
        Map<String, String> inline = Truststore.inline(client);
        assertEquals(Set.of("ssl.truststore.type", "ssl.truststore.certificates", "x"), inline.keySet());
        KeyStore store = KeyStore.getInstance(file.toFile(), TlsIdentity.PASSWORD.toCharArray());
        byte[] text = inline.get("ssl.truststore.certificates").getBytes(US_ASCII);
        assertEquals(
                List.of(store.getCertificate(store.aliases().nextElement())),
                List.copyOf(
                        CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(text))));
        Path pem = Files.write(folder.resolve("ca.pem"), text);
        client.remove("ssl.truststore.password");
        client.put("ssl.truststore.location", pem.toString());
        assertEquals(inline, Truststore.inline(client));
        client.put("ssl.truststore.location", "/no/such/file");
        assertTrue(assertThrows(JobRefusedException.class, () -> Truststore.inline(client))
                .toString()
                .contains("/no/such/file cannot be read"));
    }

    private static String refused(String... arguments) {
        JobRefusedException refused =
                assertThrows(JobRefusedException.class, () -> AccessPatternAnalyzer.main(arguments));
        assertEquals(0, refused.getStackTrace().length);
        return refused.getMessage();
    }
}
