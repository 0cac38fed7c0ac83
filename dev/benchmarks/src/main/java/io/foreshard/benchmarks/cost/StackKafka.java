package io.foreshard.benchmarks.cost;

import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.TimeScale;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.ProducerSettings;
import io.foreshard.servers.Await;
import io.foreshard.stack.LocalStack;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Writes to the access log of a stack, and reads the offsets and sizes of its topics. Thread-safe. */
final class StackKafka implements AutoCloseable {
    private static final int BROKER = 1;
    private static final long POLL_MILLIS = 1_000;

    private final KafkaConfiguration kafka;
    private final Admin admin;
    private final KafkaProducer<byte[], byte[]> producer;
    private final RecordCodec<AccessEvent> codec = RecordCodec.of(AccessEvent.class);
    private final AtomicReference<Exception> failure = new AtomicReference<>();

    StackKafka(LocalStack stack) {
        kafka = stack.configuration().kafka();
        Map<String, String> settings = new HashMap<>(kafka.clientProperties(CostPlan.REGIONS.get(0)));
        admin = Admin.create(new HashMap<String, Object>(settings));
        settings.putAll(Map.of("linger.ms", "25", "batch.size", "131072"));
        producer = new KafkaProducer<>(
                ProducerSettings.reliable(settings), new ByteArraySerializer(), new ByteArraySerializer());
    }

    void log(CustomerRequest request) {
        ItemId id = request.id();
        String region = CostPlan.REGIONS.get(request.region()).name();
        AccessEvent event = new AccessEvent(
                id.customerId(),
                id.itemId(),
                request.eventMillis(),
                region,
                request.operation(),
                (long) CostPlan.VALUE_BYTES,
                null,
                null);
        var _ = producer.send(
                new ProducerRecord<>(
                        kafka.name(Topic.ACCESS_LOGS), RecordKeys.ofCustomer(id.customerId()), codec.encode(event)),
                (written, problem) -> failure.compareAndSet(null, problem));
    }

    /** Logs the wanted requests up to the present, and returns how many each item has got. */
    Map<ItemId, Long> logHistory(RequestSequence requests, TimeScale scale, Predicate<CustomerRequest> wanted) {
        Map<ItemId, Long> counts = new HashMap<>();
        Stream.generate(requests::next)
                .takeWhile(request -> request.eventMillis() < scale.toEventMillis(System.currentTimeMillis()))
                .filter(wanted)
                .forEach(request -> {
                    log(request);
                    counts.merge(request.id(), 1L, Long::sum);
                });
        flush();
        return counts;
    }

    void flush() {
        producer.flush();
        if (failure.get() != null) {
            throw new IllegalStateException("Kafka has refused an access", failure.get());
        }
    }

    /** Deletes all accesses as soon as no more arrive, and returns their number. */
    long clearLog() throws ExecutionException, InterruptedException {
        AtomicLong seen = new AtomicLong();
        Await.atMost(Duration.ofMinutes(1)).everyMillis(2 * POLL_MILLIS).until("the access log is quiet", () -> {
            long records = records(Topic.ACCESS_LOGS);
            return seen.getAndSet(records) == records && records > 0;
        });
        Map<TopicPartition, RecordsToDelete> all = new HashMap<>();
        ends(Topic.ACCESS_LOGS).forEach((partition, end) -> all.put(partition, RecordsToDelete.beforeOffset(end)));
        admin.deleteRecords(all).all().get();
        return all.values().stream().mapToLong(RecordsToDelete::beforeOffset).sum();
    }

    /** Returns how many records a topic has ever got. */
    long records(Topic topic) throws ExecutionException, InterruptedException {
        return ends(topic).values().stream().mapToLong(Long::longValue).sum();
    }

    Map<TopicPartition, Long> ends(Topic... topics) throws ExecutionException, InterruptedException {
        Map<TopicPartition, OffsetSpec> wanted = new HashMap<>();
        for (Topic topic : topics) {
            for (int partition = 0; partition < kafka.settings(topic).partitions(); partition++) {
                wanted.put(new TopicPartition(kafka.name(topic), partition), OffsetSpec.latest());
            }
        }
        Map<TopicPartition, Long> ends = new HashMap<>();
        admin.listOffsets(wanted).all().get().forEach((partition, end) -> ends.put(partition, end.offset()));
        return ends;
    }

    /** Returns whether a job has completed a checkpoint at or behind these offsets. */
    private boolean hasRead(String group, Map<TopicPartition, Long> ends)
            throws ExecutionException, InterruptedException {
        Map<TopicPartition, OffsetAndMetadata> committed = admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get();
        OffsetAndMetadata none = new OffsetAndMetadata(0);
        return ends.entrySet().stream()
                .allMatch(end -> committed.getOrDefault(end.getKey(), none).offset() >= end.getValue());
    }

    /** Waits until a job has read what lies before these offsets. */
    void awaitRead(String group, Map<TopicPartition, Long> ends) {
        Await.atMost(CostStacks.TIMEOUT)
                .everyMillis(POLL_MILLIS)
                .until(group + " reads up to " + ends, () -> hasRead(group, ends));
    }

    /** Returns the size of all topics on the broker's disk. */
    long bytes() throws ExecutionException, InterruptedException {
        return admin.describeLogDirs(List.of(BROKER)).allDescriptions().get().values().stream()
                .flatMap(folders -> folders.values().stream())
                .flatMap(folder -> folder.replicaInfos().values().stream())
                .mapToLong(ReplicaInfo::size)
                .sum();
    }

    @Override
    public void close() {
        producer.close(Duration.ofSeconds(5));
        admin.close();
    }
}
