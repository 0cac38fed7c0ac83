package io.foreshard.configuration;

import static io.foreshard.configuration.Documents.pathsOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.configuration.document.ConfigurationDocument;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clear text on a network, and a sidecar that admits everybody, have to be asked for. */
class ExposureTest {

    private final ConfigurationDocument document = Documents.small(Path.of("."))
            .set("caches.eu-west.host", "localhost")
            .set("caches.eu-west.port", 6379);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            partitions.eu-1.host                 | pg.example           | partitions.eu-1.tls.enabled | false
            partitions.eu-1.host                 | 127.0.0.1,pg-2:5433  | partitions.eu-1.tls.enabled | true
            partitions.eu-1.endpointFrom.us-east | tunnel.example:5432  | partitions.eu-1.tls.enabled | false
            partitions.eu-1.tls.caFile           | ca.pem               | partitions.eu-1.tls.enabled | true
            caches.eu-west.host                  | 127.example          | caches.eu-west.tls.enabled  | false
            etcd.endpoints                       | 127.0.0.1:1,etcd:1   | etcd.tls.enabled            | false
            etcd.endpointsFrom.us-east           | 192.0.2.7:2379       | etcd.tls.enabled            | true
            kafka.bootstrapServers               | kafka.example:9092   | kafka.securityProtocol      | plaintext
            kafka.bootstrapServersFrom.us-east   | kafka.example:9092   | kafka.securityProtocol      | ssl
            """)
    void encryptionHasToBeDecidedBeyondLoopback(String option, String value, String decision, String choice) {
        document.set(option, value);
        assertEquals(List.of(decision), refused());

        document.set(decision, choice).toConfiguration(Map.of());
    }

    @Test
    void theEnvironmentCanDecideToo() {
        document.set("etcd.endpoints", "etcd:2379");

        assertEquals(
                TlsConfiguration.NONE,
                document.toConfiguration(Map.of("FORESHARD_ETCD_TLS_ENABLED", "false"))
                        .etcd()
                        .tls());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "::", "192.0.2.7", "127.example"})
    void aSidecarBeyondLoopbackNeedsALogin(String address) {
        document.set("sidecars.eu-west.bindAddress", address);
        assertEquals(List.of("sidecars.eu-west.bindAddress"), refused());

        document.toConfiguration(Map.of("FORESHARD_SIDECAR_ALLOW_ANONYMOUS", "true"));
        document.set("sidecar.users.alice.password", "secret").toConfiguration(Map.of());
    }

    @Test
    void aCertificateIsALoginOnlyIfClientsHaveToShowIt() {
        document.set("sidecars.eu-west.bindAddress", "0.0.0.0")
                .set("sidecars.eu-west.tls.certificateFile", "sidecar.pem")
                .set("sidecars.eu-west.tls.keyFile", "sidecar.key")
                .set("sidecars.eu-west.tls.clientCaFile", "ca.pem")
                .toConfiguration(Map.of());

        document.set("sidecars.eu-west.tls.clientCertificates", "optional");
        assertEquals(List.of("sidecars.eu-west.bindAddress"), refused());
    }

    @Test
    void anEmptyPasswordHasToBeAskedFor() {
        document.set("sidecar.users.alice.password", "");
        assertEquals(List.of("sidecar.users.alice.password"), refused());

        document.set("sidecar.allowAnonymous", true).toConfiguration(Map.of());
    }

    private List<String> refused() {
        return pathsOf(assertThrows(ConfigurationException.class, () -> document.toConfiguration(Map.of())));
    }
}
