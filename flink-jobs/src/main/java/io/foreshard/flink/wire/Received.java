package io.foreshard.flink.wire;

import io.foreshard.schemas.codec.CopyHeader;
import io.foreshard.schemas.codec.TimeToLiveHeader;
import org.jspecify.annotations.Nullable;

/**
 * A record of a topic. Key and value are never changed.
 *
 * @param keyOrNull as it stands in Kafka
 * @param valueOrNull null for the tombstone of a compacted topic
 * @param timeToLiveMillis what its {@link TimeToLiveHeader} says
 */
@SuppressWarnings("ArrayRecordComponent") // passed through, never compared
public record Received<T>(
        RecordPosition position,
        byte @Nullable [] keyOrNull,
        @Nullable T valueOrNull,
        long timeToLiveMillis,
        CopyHeader copy) {

    private static final long GAP = -2;
    private static final RecordPosition NOWHERE = new RecordPosition("", -1, -1, -1);

    /** A record without headers. */
    public Received(RecordPosition position, byte @Nullable [] keyOrNull, @Nullable T valueOrNull) {
        this(position, keyOrNull, valueOrNull, TimeToLiveHeader.UNLIMITED, CopyHeader.NONE);
    }

    /** No record: it follows the last one of a batch, see {@code BatchedSource}. */
    public static <T> Received<T> endOfBatch() {
        return new Received<>(NOWHERE, null, null);
    }

    public boolean isEndOfBatch() {
        return position.partition() < 0;
    }

    /**
     * No record: Kafka has deleted records of this partition that the job had not read, see {@code GapWatch}. It passes for a tombstone without a key.
     *
     * @param untilMillis a clock time before which they were written
     */
    public static <T> Received<T> gap(String topic, int partition, long untilMillis) {
        return new Received<>(new RecordPosition(topic, partition, GAP, untilMillis), null, null);
    }

    public boolean isGap() {
        return position.offset() == GAP;
    }

    /** Whether the key was deleted from a compacted topic. */
    public boolean tombstone() {
        return valueOrNull == null;
    }

    /** @throws IllegalStateException if this is a tombstone */
    public T value() {
        T value = valueOrNull;
        if (value == null) {
            throw new IllegalStateException("a tombstone at " + position + " where a record was expected");
        }
        return value;
    }
}
