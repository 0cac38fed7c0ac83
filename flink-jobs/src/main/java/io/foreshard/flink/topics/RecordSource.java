package io.foreshard.flink.topics;

import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.Topic;
import java.io.Serializable;
import java.time.Duration;
import java.util.List;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * What a job reads from one topic, from its beginning or from the checkpoint's offsets. Immutable.
 *
 * @param furtherTopics the full names of the user's own topics that are read along with it
 * @param decoding of its values
 * @param timingOrNull null if its records carry no event time: they never hold it back
 */
public record RecordSource<T extends SpecificRecord>(
        Class<T> type,
        Topic topic,
        List<String> furtherTopics,
        RecordDecoding<T> decoding,
        @Nullable Timing<T> timingOrNull)
        implements Serializable {

    /**
     * How records move event time.
     *
     * @param time of a record
     * @param disorder how far a record may come behind the latest of its Kafka partition
     * @param closing the event time from which a record is rejected as too late
     * @param limit what such a record is older than, in words
     */
    public record Timing<T>(RecordTime<T> time, Duration disorder, RecordTime<T> closing, String limit)
            implements Serializable {}

    /** Records of this wire contract without event time: maps, policies, status. */
    public static <T extends SpecificRecord> RecordSource<T> of(Class<T> type, Topic topic) {
        RecordDecoding<T> avro = schemas -> {
            RecordCodec<T> codec = RecordCodec.of(type, schemas);
            return (name, value, headers, out) -> out.accept(codec.tryDecode(value, headers), null);
        };
        return new RecordSource<>(type, topic, List.of(), avro, null);
    }

    /** This source together with further topics, given by their full names. */
    public RecordSource<T> alongWith(List<String> topics) {
        return new RecordSource<>(type, topic, List.copyOf(topics), decoding, timingOrNull);
    }

    /** This source with other rules of decoding, e.g. a second encoding or the validation of fields. */
    public RecordSource<T> decodedBy(RecordDecoding<T> given) {
        return new RecordSource<>(type, topic, furtherTopics, given, timingOrNull);
    }

    /** This source, with the records that fail a check sent to the dead letters. */
    public RecordSource<T> checkedBy(RecordCheck<T> check) {
        return decodedBy(schemas -> {
            RecordDecoding.Decoder<T> decoder = decoding.open(schemas);
            return (name, value, headers, out) ->
                    decoder.decode(name, value, headers, (record, region) -> out.accept(check.checked(record), region));
        });
    }

    /**
     * This source with event time in windows.
     *
     * @param grace a record is too late when event time is so far beyond the end of its window
     * @param limit names what sets the grace, for the dead letters
     */
    public RecordSource<T> timedBy(
            RecordTime<T> time, Duration disorder, Duration window, Duration grace, String limit) {
        long millis = window.toMillis();
        long graceMillis = grace.toMillis();
        RecordTime<T> closing = record -> (Math.floorDiv(time.of(record), millis) + 1) * millis + graceMillis;
        return new RecordSource<>(type, topic, furtherTopics, decoding, new Timing<>(time, disorder, closing, limit));
    }
}
