package io.foreshard.operations;

import io.foreshard.configuration.Endpoint;
import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.core.Region;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.runtime.ClosedPorts;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;

/**
 * Fails immediately if nothing listens at a server's addresses, where Kafka's client and PostgreSQL's pool would try until their timeouts. Once it has passed,
 * it checks no more, so that work that has begun outlasts a short restart. Thread-safe.
 */
public final class RefusalCheck {

    private final List<Endpoint> endpoints;
    private final Runnable onRefusal;
    private volatile boolean hasPassed;

    private RefusalCheck(List<Endpoint> endpoints, Runnable onRefusal) {
        this.endpoints = endpoints;
        this.onRefusal = onRefusal;
    }

    /** Returns a check whose failure is a {@link KafkaException}. */
    static RefusalCheck ofKafka(KafkaConfiguration kafka, Region from, Consumer<RuntimeException> onRefusal) {
        String brokers = kafka.bootstrapServersFrom(from);
        return new RefusalCheck(
                Arrays.stream(brokers.split(",", -1)).map(Endpoint::parse).toList(),
                () -> onRefusal.accept(
                        new KafkaException("Kafka at " + brokers + " refuses connections; is it running?")));
    }

    /** Returns a check whose failure is a {@link StoreException}. */
    static RefusalCheck ofPartition(PartitionOptions options, Consumer<RuntimeException> onRefusal) {
        return new RefusalCheck(
                options.endpoints(),
                () -> onRefusal.accept(options.failure(
                        StoreException.Code.UNREACHABLE,
                        "cannot be reached, because it refuses connections; is it running?",
                        null)));
    }

    public void requireListening() {
        if (!hasPassed && isRefused()) {
            onRefusal.run();
        }
        hasPassed = true;
    }

    /** Asks now, whatever was found before. */
    public boolean isRefused() {
        return endpoints.stream().allMatch(server -> ClosedPorts.refusesConnections(server.host(), server.port()));
    }
}
