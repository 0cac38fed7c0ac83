package io.foreshard.executor.publish;

import io.foreshard.schemas.DeadLetter;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RejectionReason;
import io.foreshard.schemas.codec.Topic;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Puts aside what could not be read, byte for byte up to the size that Kafka takes. Thread-safe. */
public final class DeadLetterPublisher {

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterPublisher.class);

    /** The letter, with the key twice, stays below Kafka's limit of 1 MiB. */
    private static final int MAX_VALUE_BYTES = 768 * 1024;

    private static final int MAX_KEY_BYTES = 64 * 1024;

    private final String executor;
    private final Outbox outbox;
    private final ExecutorMetrics metrics;
    private final RecordCodec<DeadLetter> codec = RecordCodec.of(DeadLetter.class);

    public DeadLetterPublisher(String executor, Outbox outbox, ExecutorMetrics metrics) {
        this.executor = executor;
        this.outbox = outbox;
        this.metrics = metrics;
    }

    /** Completes when Kafka has it. */
    @SuppressWarnings("ReferenceEquality") // only a value that was cut is a new array
    public CompletableFuture<Void> add(ConsumerRecord<byte[], byte[]> record, RejectionReason reason, String detail) {
        LOG.warn("{}-{} offset {}: {}, {}", record.topic(), record.partition(), record.offset(), reason, detail);
        metrics.deadLetter(reason.name());
        byte @Nullable [] key = bounded(record.key(), MAX_KEY_BYTES);
        byte @Nullable [] value = bounded(record.value(), MAX_VALUE_BYTES);
        boolean cut = value != record.value();
        DeadLetter letter = DeadLetter.newBuilder()
                .setTopic(record.topic())
                .setPartition(record.partition())
                .setOffset(record.offset())
                .setTimestamp(record.timestamp())
                .setReason(reason.name())
                .setDetail(cut ? detail + "; only the first " + MAX_VALUE_BYTES + " bytes are kept" : detail)
                .setRejectedBy(executor)
                .setKey(buffer(key))
                .setValue(buffer(value))
                .build();
        return outbox.send(Topic.DEAD_LETTERS, key == null ? new byte[0] : key, codec.encode(letter));
    }

    private static byte @Nullable [] bounded(byte @Nullable [] bytes, int most) {
        return bytes == null || bytes.length <= most ? bytes : Arrays.copyOf(bytes, most);
    }

    private static @Nullable ByteBuffer buffer(byte @Nullable [] bytes) {
        return bytes == null ? null : ByteBuffer.wrap(bytes);
    }
}
