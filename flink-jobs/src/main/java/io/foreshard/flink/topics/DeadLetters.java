package io.foreshard.flink.topics;

import io.foreshard.flink.wire.Incoming;
import io.foreshard.flink.wire.Received;
import io.foreshard.flink.wire.RecordPosition;
import io.foreshard.schemas.DeadLetter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Makes dead letters that fit into Kafka whatever came in. */
final class DeadLetters {

    /** Of key and value each: together they stay below the broker's limit of 1 MiB a record. */
    static final int MAX_VALUE_BYTES = 768 * 1024;

    private static final int MAX_KEY_BYTES = 64 * 1024;

    private DeadLetters() {}

    static DeadLetter of(
            Received<?> received, byte @Nullable [] value, Incoming.Rejection rejection, String rejectedBy) {
        RecordPosition position = received.position();
        boolean cut = value != null && value.length > MAX_VALUE_BYTES;
        return DeadLetter.newBuilder()
                .setTopic(position.topic())
                .setPartition(position.partition())
                .setOffset(position.offset())
                .setTimestamp(position.timestampMillis())
                .setReason(rejection.reason().name())
                .setDetail(rejection.detail() + (cut ? "; only the first " + MAX_VALUE_BYTES + " bytes are kept" : ""))
                .setRejectedBy(rejectedBy)
                .setKey(bounded(received.keyOrNull(), MAX_KEY_BYTES))
                .setValue(bounded(value, MAX_VALUE_BYTES))
                .build();
    }

    private static @Nullable ByteBuffer bounded(byte @Nullable [] bytes, int most) {
        return bytes == null ? null : ByteBuffer.wrap(bytes.length > most ? Arrays.copyOf(bytes, most) : bytes);
    }
}
