package io.foreshard.flink.topics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.flink.wire.Outgoing;
import io.foreshard.flink.wire.RecordTypeSerializer;
import org.apache.avro.specific.SpecificRecord;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Turns records into Kafka's bytes. Not a lambda: the job's jar relocates the connector, but not the names in a serialized lambda. */
final class RecordSerialization<E, T extends SpecificRecord> implements KafkaRecordSerializationSchema<E> {

    private final String topic;
    private final RecordTypeSerializer<T> records;
    private final RecordSink.Keying<T> keying;
    private final RecordSink.Packing<E, T> packing;

    RecordSerialization(String topic, RecordSink<T> sink, RecordSink.Packing<E, T> packing) {
        this.topic = topic;
        this.records = new RecordTypeSerializer<>(sink.type());
        this.keying = sink.keying();
        this.packing = packing;
    }

    @Override
    public ProducerRecord<byte[], byte[]> serialize(E element, KafkaSinkContext context, Long timestamp) {
        Outgoing<T> outgoing = packing.pack(element);
        ProducerRecord<byte[], byte[]> message = new ProducerRecord<>(
                topic, keying.of(outgoing.value()), records.codec().encode(outgoing.value()));
        outgoing.headers().forEach((name, text) -> message.headers().add(name, text.getBytes(UTF_8)));
        return message;
    }
}
