package io.foreshard.stack.demo;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.Region;
import io.foreshard.core.TimeScale;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.Operation;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.ProducerSettings;
import io.foreshard.whatif.Access;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Writes what the customers did before the replay to {@code access-logs}, as a company does with its old logs before it goes live. Hours of event time pass
 * while the demo prepares the replay, so the last accesses are written when their time comes, and the log has no gap.
 */
final class AccessHistory implements AutoCloseable {

    private final RecordCodec<AccessEvent> codec = RecordCodec.of(AccessEvent.class);
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("history"));
    private final TimeScale timeScale;
    private final String topic;
    private final Producer<byte[], byte[]> producer;

    AccessHistory(ForeshardConfiguration configuration) {
        Region region = configuration.controlPlaneRegions().get(0);
        Map<String, Object> kafka = new HashMap<>(configuration.kafka().clientProperties(region));
        this.timeScale = configuration.timeScale();
        this.topic = configuration.kafka().name(Topic.ACCESS_LOGS);
        this.producer = new KafkaProducer<>(
                ProducerSettings.reliable(kafka), new ByteArraySerializer(), new ByteArraySerializer());
    }

    /**
     * Returns when the accesses up to the present are in Kafka. Nothing else may be logged before that, or the planner would not learn from their runs.
     *
     * @param start the clock time at which the replay begins
     */
    void publish(List<Access> past, Instant start) {
        long startMillis = timeScale.toEventTime(start).toEpochMilli();
        Instant now = Instant.now();
        for (Access access : past) {
            Access timed = access.at(startMillis + access.timestampMillis());
            Instant due = start.plus(timeScale.toClockDuration(Duration.ofMillis(access.timestampMillis())));
            if (due.isBefore(now)) {
                send(timed);
            } else {
                long waitMillis = Duration.between(Instant.now(), due).toMillis();
                var _ = timer.schedule(() -> send(timed), waitMillis, TimeUnit.MILLISECONDS);
            }
        }
        producer.flush();
    }

    private void send(Access access) {
        AccessEvent event = AccessEvent.newBuilder()
                .setCustomerId(access.item().customerId())
                .setItemId(access.item().itemId())
                .setTimestamp(access.timestampMillis())
                .setRegion(access.region().name())
                .setOperation(access.isWrite() ? Operation.WRITE : Operation.READ)
                .build();
        byte[] key = RecordKeys.ofCustomer(access.item().customerId());
        var _ = producer.send(new ProducerRecord<>(topic, key, codec.encode(event)));
    }

    @Override
    public void close() {
        timer.shutdownNow();
        producer.close();
    }
}
