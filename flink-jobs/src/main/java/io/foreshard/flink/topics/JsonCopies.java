package io.foreshard.flink.topics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.configuration.JsonTopic;
import io.foreshard.configuration.KafkaConfiguration;
import org.apache.avro.specific.SpecificRecord;
import org.apache.flink.api.common.functions.FlatMapFunction;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.datastream.SingleOutputStreamOperator;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Lets one sink write records in Avro to their topic, and copies as {@code foreshard tail} prints them to a {@link JsonTopic}. Both then share a transaction. A
 * second sink would also have state of its own, for which Flink would refuse the savepoint once the copies are turned off.
 */
final class JsonCopies<T extends SpecificRecord> implements KafkaRecordSerializationSchema<Tuple2<T, Boolean>> {

    private final RecordSerialization<T> originals;

    private final String topicName;

    JsonCopies(RecordSerialization<T> originals, JsonTopic topic, KafkaConfiguration kafka) {
        this.originals = originals;

        this.topicName = topic.nameIn(kafka);
    }

    /** Returns each record twice, with a flag that is true for the copy. */
    static <T> DataStream<Tuple2<T, Boolean>> doubled(DataStream<T> records, String name) {
        FlatMapFunction<T, Tuple2<T, Boolean>> twice = (record, out) -> {
            out.collect(Tuple2.of(record, false));
            out.collect(Tuple2.of(record, true));
        };
        return records.flatMap(twice, Types.TUPLE(records.getType(), Types.BOOLEAN))
                .name(name + ": JSON copies")
                .uid("json-" + name);
    }

    /** Returns the records with a flag that says whether they are written as copies or as originals. */
    static <T> SingleOutputStreamOperator<Tuple2<T, Boolean>> flagged(
            DataStream<T> records, boolean areCopies, String name) {
        MapFunction<T, Tuple2<T, Boolean>> flag = record -> Tuple2.of(record, areCopies);
        return records.map(flag, Types.TUPLE(records.getType(), Types.BOOLEAN))
                .name(name + (areCopies ? ": JSON copies" : ": originals"))
                .uid((areCopies ? "json-" : "originals-") + name);
    }

    @Override
    public ProducerRecord<byte[], byte[]> serialize(
            Tuple2<T, Boolean> element, KafkaSinkContext context, Long timestamp) {
        T record = element.f0;
        boolean isCopy = element.f1;
        ProducerRecord<byte[], byte[]> original = originals.serialize(record, context, timestamp);
        if (!isCopy) {
            return original;
        }
        return new ProducerRecord<>(topicName, original.key(), record.toString().getBytes(UTF_8));
    }
}
