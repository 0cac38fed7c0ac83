package io.foreshard.sidecar;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A configuration of the region eu-west as foreshard.yaml would have it; whatever it names besides the test's options is never connected to. */
public final class Configured {

    private Configured() {}

    /** The defaults and these options, but caches answer for every key with a colon. The sidecar listens on a free port. */
    public static ForeshardConfiguration with(Map<String, Object> options) {
        ConfigurationDocument document = ConfigurationDocument.empty(Path.of("."))
                .set("regions", List.of("eu-west"))
                .set("partitions.eu-1.region", "eu-west")
                .set("partitions.eu-1.kind", "redis")
                .set("partitions.eu-1.host", "127.0.0.1")
                .set("partitions.eu-1.port", 1)
                .set("sidecars.eu-west.port", SidecarWorld.freePort())
                .set("sidecar.boundedKeys", List.of("*:*"))
                .set("kafka.bootstrapServers", List.of("127.0.0.1:1"))
                .set("etcd.endpoints", List.of("127.0.0.1:1"));
        options.forEach(document::set);
        return document.toConfiguration(Map.of());
    }
}
