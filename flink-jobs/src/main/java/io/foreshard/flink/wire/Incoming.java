package io.foreshard.flink.wire;

import io.foreshard.schemas.codec.RejectionReason;
import org.jspecify.annotations.Nullable;

/**
 * What a source emits: a record with its original bytes, or the bytes and the reason why they are rejected. Immutable.
 *
 * @param received its value is null for a tombstone and for what was rejected
 * @param bytesOrNull the original value
 * @param rejectionOrNull null if the record is good
 * @param regionOrNull the region whose log it belongs to, if that is known
 * @param isExcluded whether the mapping of its log excludes it, so that it is only counted
 */
@SuppressWarnings("ArrayRecordComponent")
public // passed through, never compared
record Incoming<T>(
        Received<T> received,
        byte @Nullable [] bytesOrNull,
        @Nullable Rejection rejectionOrNull,
        @Nullable String regionOrNull,
        boolean isExcluded) {

    public Incoming(
            Received<T> received,
            byte @Nullable [] bytesOrNull,
            @Nullable Rejection rejectionOrNull,
            @Nullable String regionOrNull) {
        this(received, bytesOrNull, rejectionOrNull, regionOrNull, false);
    }

    public static <T> Incoming<T> excluded(RecordPosition position, @Nullable String regionOrNull) {
        return new Incoming<>(new Received<>(position, null, null), null, null, regionOrNull, true);
    }

    public static <T> Incoming<T> endOfBatch() {
        return new Incoming<>(Received.endOfBatch(), null, null, null);
    }

    /** Why a record was rejected. */
    public record Rejection(RejectionReason reason, String detail) {}
}
