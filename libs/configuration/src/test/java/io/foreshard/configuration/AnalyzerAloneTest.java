package io.foreshard.configuration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.core.Region;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which files configure the analyzer alone, and which have merely forgotten something. */
class AnalyzerAloneTest {

    private static ConfigurationDocument kafkaAndRegions() {
        return ConfigurationDocument.empty(Path.of(""))
                .set("regions", List.of("ap", "eu", "us"))
                .set("kafka.bootstrapServers", "127.0.0.1:9092");
    }

    private static ForeshardConfiguration forAnalyzer(ConfigurationDocument document, Map<String, String> environment) {
        return document.toConfiguration(environment, NeededSecrets.JOB, NeededServers.KAFKA);
    }

    private static List<String> refused(ConfigurationDocument document, Map<String, String> environment) {
        return Documents.pathsOf(assertThrows(ConfigurationException.class, () -> forAnalyzer(document, environment)));
    }

    @Test
    void kafkaAndTheRegionsAreEnough() {
        ForeshardConfiguration configuration = forAnalyzer(kafkaAndRegions(), Map.of());

        assertTrue(configuration.isAnalyzerAlone());
        assertTrue(configuration.assumesRoundTrips());
        assertFalse(forAnalyzer(Documents.small(Path.of("")), Map.of()).isAnalyzerAlone());
    }

    @Test
    void roundTripsAreGivenForAllPairsOrForNone() {
        ConfigurationDocument document = kafkaAndRegions().set("roundTrips.eu.us", "80ms");
        assertEquals(List.of("roundTrips.ap.eu", "roundTrips.ap.us"), refused(document, Map.of()));

        document.set("roundTrips.ap.eu", "150ms").set("roundTrips.ap.us", "200ms");
        assertEquals(
                Map.of(new Region("us"), Duration.ofMillis(80)),
                forAnalyzer(document, Map.of()).roundTripsOrAssumed().get(new Region("eu")));
    }

    @Test
    void theServicesRefuseSuchAFileAndNameWhatItIsGoodFor(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("foreshard.yaml");
        kafkaAndRegions().write(file);

        ConfigurationException refusal = assertThrows(
                ConfigurationException.class, () -> ConfigurationLoader.loadFor(NeededSecrets.EXECUTOR, file));

        assertTrue(Documents.pathsOf(refusal).containsAll(List.of("etcd.endpoints", "partitions")));
        assertTrue(refusal.getMessage().contains("enough for the analyzer job"), refusal::getMessage);
    }

    @Test
    void aDeploymentThatHasForgottenEtcdOrItsPartitionsIsRefused() {
        Supplier<ConfigurationDocument> base = () -> kafkaAndRegions().set("regions", List.of("eu"));
        ConfigurationDocument stores = base.get()
                .set("partitions.eu-1.region", "eu")
                .set("partitions.eu-1.kind", "redis")
                .set("partitions.eu-1.host", "127.0.0.1")
                .set("partitions.eu-1.port", 6379);
        ConfigurationDocument caches =
                base.get().set("caches.eu.host", "127.0.0.1").set("caches.eu.port", 6379);

        assertEquals(List.of("etcd.endpoints"), refused(stores, Map.of()));
        assertEquals(List.of("etcd.endpoints", "partitions"), refused(caches, Map.of()));
        assertEquals(List.of("partitions"), refused(base.get().set("etcd.endpoints", "127.0.0.1:2379"), Map.of()));
        assertEquals(List.of("partitions"), refused(base.get(), Map.of("FORESHARD_ETCD_ENDPOINTS", "127.0.0.1:2379")));
    }

    @Test
    void otherMistakesAreStillReported() {
        assertEquals(List.of("analyzer.window"), refused(kafkaAndRegions().set("analyzer.window", "soon"), Map.of()));
        assertEquals(List.of("partitons"), refused(kafkaAndRegions().set("partitons.eu-1.region", "eu"), Map.of()));
    }
}
