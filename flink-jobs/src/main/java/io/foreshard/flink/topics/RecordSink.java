package io.foreshard.flink.topics;

import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import java.io.Serializable;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * What a job writes to one topic. Immutable.
 *
 * @param keying the Kafka key of a record, see {@link RecordKeys}
 */
public record RecordSink<T extends SpecificRecord>(Class<T> type, Topic topic, Keying<T> keying) {

    /** The Kafka key of a record; null for none. */
    @FunctionalInterface
    public interface Keying<T> extends Serializable {

        byte @Nullable [] of(T record);
    }

    /** Returns a sink whose keys are the records' customers. */
    public static <T extends SpecificRecord> RecordSink<T> byCustomer(
            Class<T> type, Topic topic, JobWiring.CustomerOf<T> customer) {
        return new RecordSink<>(type, topic, record -> RecordKeys.ofCustomer(customer.apply(record)));
    }
}
