package io.foreshard.flink.topics;

import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.codec.SchemaSource;
import java.io.Serializable;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/** How the values of a topic are read; opened once for each parallel source. */
@FunctionalInterface
public interface RecordDecoding<T> extends Serializable {

    /** Reads the values for one parallel source. */
    @FunctionalInterface
    interface Decoder<T> {

        /** Passes on each record in a value. That is usually one, but a log's header has none, and a batch has many. */
        void decode(String topic, byte[] value, Headers headers, Output<T> out);
    }

    /** Takes what a decoder has found. */
    @FunctionalInterface
    interface Output<T> {
        /** @param regionOrNull the configured region whose log the record belongs to; null if that is not known, and for topics that are no logs */
        void accept(Decoded<T> decoded, @Nullable String regionOrNull);

        /** Notes a sound record of a log that the mapping excludes. Other topics have none. */
        default void exclude(@Nullable String regionOrNull) {}
    }

    /** @param schemas knows the schemas of other writers */
    Decoder<T> open(SchemaSource schemas);
}
