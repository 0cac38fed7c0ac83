package io.foreshard.configuration;

import io.foreshard.configuration.document.ConfigurationDocument;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** What the tests of the configuration share. */
final class Documents {

    private Documents() {}

    /** Returns a valid document with two regions and one partition. */
    static ConfigurationDocument small(Path folder) {
        return ConfigurationDocument.empty(folder)
                .set("regions", List.of("eu-west", "us-east"))
                .set("roundTrips.eu-west.us-east", Duration.ofMillis(80))
                .set("partitions.eu-1.region", "eu-west")
                .set("partitions.eu-1.kind", "postgres")
                .set("partitions.eu-1.host", "127.0.0.1")
                .set("partitions.eu-1.port", 5432)
                .set("partitions.eu-1.endpointFrom.us-east", new Endpoint("127.0.0.1", 6000))
                .set("kafka.bootstrapServers", List.of("127.0.0.1:9092"))
                .set("etcd.endpoints", List.of(new Endpoint("127.0.0.1", 2379)));
    }

    static List<String> pathsOf(ConfigurationException refusal) {
        return refusal.violations().stream().map(Violation::path).sorted().toList();
    }
}
