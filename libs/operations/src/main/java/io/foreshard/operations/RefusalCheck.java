package io.foreshard.operations;

import io.foreshard.configuration.Endpoint;
import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.core.Region;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.runtime.ClosedPorts;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;

/**
 * Fails immediately if nothing listens at a server's addresses, where Kafka's client and PostgreSQL's pool would try until their timeouts. Once it has passed,
 * it checks no more, so that work that has begun outlasts a short restart. Thread-safe.
 */
public final class RefusalCheck {

    private final List<Endpoint> endpoints;
    private final Supplier<RuntimeException> failure;
    private volatile boolean hasPassed;

    private RefusalCheck(List<Endpoint> endpoints, Supplier<RuntimeException> failure) {
        this.endpoints = endpoints;
        this.failure = failure;
    }

    /** Returns a check that throws a {@link KafkaException}. */
    public static RefusalCheck ofKafka(KafkaConfiguration kafka, Region from) {
        String brokers = kafka.bootstrapServersFrom(from);
        return new RefusalCheck(
                Arrays.stream(brokers.split(",", -1)).map(Endpoint::parse).toList(),
                () -> new KafkaException("Kafka at " + brokers + " refuses connections; is it running?"));
    }

    /** Returns a check that throws a {@link StoreException}. */
    static RefusalCheck ofPartition(PartitionOptions options) {
        return new RefusalCheck(
                options.endpoints(),
                () -> options.failure(
                        StoreException.Code.UNREACHABLE,
                        "cannot be reached, because it refuses connections; is it running?",
                        null));
    }

    public void requireListening() {
        if (!hasPassed && isRefused()) {
            throw failure.get();
        }
        hasPassed = true;
    }

    /** Asks now, whatever was found before. */
    public boolean isRefused() {
        return endpoints.stream().allMatch(server -> ClosedPorts.refusesConnections(server.host(), server.port()));
    }
}
