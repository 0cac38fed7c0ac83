package io.foreshard.benchmarks.growth;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.Operation;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.ProducerSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Writes the accesses of a plan to the access log as their times come. One thread plays them, and others may ask how far it is. */
final class Sessions {
    /**
     * The clock time between two accesses of a session is not compressed with event time. The analyzer counts together what it fetches together, so it would
     * otherwise handle a whole session at the price of one access.
     */
    private static final long THINK_MILLIS = 200;

    private static final long TICK_MILLIS = 50;
    private static final long VALUE_BYTES = 1024;

    private final GrowthPlan plan;
    private final ForeshardConfiguration configuration;
    private final RecordCodec<AccessEvent> codec = RecordCodec.of(AccessEvent.class);
    private final AtomicLong sent = new AtomicLong();
    private final AtomicReference<Exception> failure = new AtomicReference<>();

    Sessions(GrowthPlan plan, ForeshardConfiguration configuration) {
        this.plan = plan;
        this.configuration = configuration;
    }

    /** Returns when Kafka has all accesses. */
    void play() throws InterruptedException {
        Map<String, String> settings = new HashMap<>(configuration.kafka().clientProperties(GrowthPlan.REGIONS.get(0)));
        settings.put(ProducerConfig.LINGER_MS_CONFIG, "10");
        long beginMillis = System.currentTimeMillis();
        long[] nextSession = new long[GrowthPlan.ACCESSES_PER_SESSION];
        try (var producer = new KafkaProducer<>(
                ProducerSettings.reliable(settings), new ByteArraySerializer(), new ByteArraySerializer())) {
            while (sentOrThrow() < plan.accesses()) {
                for (int access = 0; access < nextSession.length; access++) {
                    long begunBy = System.currentTimeMillis() - beginMillis - access * THINK_MILLIS;
                    while (nextSession[access] < plan.sessions() && plan.startMillis(nextSession[access]) <= begunBy) {
                        send(producer, nextSession[access]++, access);
                    }
                }
                Thread.sleep(TICK_MILLIS);
            }
        }
    }

    /** Returns how many accesses were sent so far, unless one has failed. */
    long sentOrThrow() {
        if (failure.get() != null) {
            throw new IllegalStateException("Kafka has refused an access", failure.get());
        }
        return sent.get();
    }

    /** The last access of a session is a write. */
    private void send(KafkaProducer<byte[], byte[]> producer, long session, int access) {
        ItemId item = GrowthPlan.itemOf(plan.customerOf(session));
        AccessEvent event = new AccessEvent(
                item.customerId(),
                item.itemId(),
                configuration.timeScale().toEventMillis(System.currentTimeMillis()),
                plan.regionOf(session).name(),
                access == GrowthPlan.ACCESSES_PER_SESSION - 1 ? Operation.WRITE : Operation.READ,
                VALUE_BYTES,
                null,
                null);
        String topic = configuration.kafka().name(Topic.ACCESS_LOGS);
        var _ = producer.send(
                new ProducerRecord<>(topic, RecordKeys.ofCustomer(item.customerId()), codec.encode(event)),
                (written, problem) -> failure.compareAndSet(null, problem));
        sent.incrementAndGet();
    }
}
