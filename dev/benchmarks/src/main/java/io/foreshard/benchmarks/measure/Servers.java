package io.foreshard.benchmarks.measure;

import io.foreshard.configuration.Endpoint;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.runtime.Resources;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.KafkaServer;
import java.nio.file.Path;
import java.util.List;

/** etcd, Kafka and whatever else a benchmark starts; all of it is closed, the latest first. For one thread. */
public final class Servers implements AutoCloseable {

    private final Path folder;
    private final Resources open = new Resources();
    private final EtcdServer etcd;
    private final KafkaServer kafka;

    public Servers(Path folder) {
        this.folder = folder;
        this.etcd = opened(EtcdServer.start(folder.resolve("etcd")));
        this.kafka = opened(KafkaServer.start(folder.resolve("kafka")));
    }

    /** Closes this one, too, at the end. */
    public <T extends AutoCloseable> T opened(T resource) {
        return open.add(resource);
    }

    public EtcdServer etcd() {
        return etcd;
    }

    public KafkaServer kafka() {
        return kafka;
    }

    /** A configuration that names etcd and Kafka. */
    public ConfigurationDocument document() {
        return ConfigurationDocument.empty(folder)
                .set("kafka.bootstrapServers", List.of(kafka.bootstrapServers()))
                .set("etcd.endpoints", List.of(new Endpoint("127.0.0.1", etcd.port())));
    }

    @Override
    public void close() {
        open.close();
    }
}
