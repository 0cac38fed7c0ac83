package io.foreshard.flink.topics;

import static java.util.Objects.requireNonNull;

import io.foreshard.flink.wire.Incoming;
import io.foreshard.flink.wire.IncomingCodec;
import io.foreshard.flink.wire.Received;
import io.foreshard.flink.wire.ReceivedCodec;
import io.foreshard.flink.wire.RecordPosition;
import io.foreshard.flink.wire.ValueType;
import io.foreshard.schemas.codec.CopyHeader;
import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.codec.SchemaDirectory;
import io.foreshard.schemas.codec.TimeToLiveHeader;
import java.time.Duration;
import java.util.Map;
import org.apache.avro.specific.SpecificRecord;
import org.apache.flink.api.common.serialization.DeserializationSchema;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.connector.kafka.source.reader.deserializer.KafkaRecordDeserializationSchema;
import org.apache.flink.util.Collector;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** Turns Kafka's bytes into {@link Incoming} records. Bad data is a value here: an exception would stop the job for ever. */
public final class RecordDeserialization<T extends SpecificRecord>
        implements KafkaRecordDeserializationSchema<Incoming<T>> {

    private static final Duration SCHEMA_TIMEOUT = Duration.ofSeconds(20);

    private final RecordSource<T> source;
    private final Map<String, String> clientProperties;
    private final String schemasTopic;
    private final boolean tombstones;
    private transient RecordDecoding.@Nullable Decoder<T> decoder;

    RecordDeserialization(RecordSource<T> source, Map<String, String> clientProperties, String schemasTopic) {
        this.source = source;
        this.clientProperties = Map.copyOf(clientProperties);
        this.schemasTopic = schemasTopic;
        this.tombstones = source.topic().compacted();
    }

    /** The directory connects when a fingerprint is unknown; it lives as long as this source's task. */
    @Override
    public void open(DeserializationSchema.InitializationContext context) {
        decoder = source.decoding().open(new SchemaDirectory(clientProperties, schemasTopic, SCHEMA_TIMEOUT));
    }

    @Override
    public void deserialize(ConsumerRecord<byte[], byte[]> kafka, Collector<Incoming<T>> out) {
        RecordPosition position =
                new RecordPosition(kafka.topic(), kafka.partition(), kafka.offset(), kafka.timestamp());
        byte @Nullable [] bytes = kafka.value();
        if (bytes == null && tombstones) {
            out.collect(new Incoming<>(new Received<>(position, kafka.key(), null), null, null, null));
            return;
        }
        requireNonNull(decoder, "open was not called")
                .decode(
                        kafka.topic(),
                        bytes == null ? new byte[0] : bytes,
                        kafka.headers(),
                        new Results<>(position, kafka, out));
    }

    /**
     * Emits what one Kafka record holds. The original bytes are only needed for a dead letter, and a batch must not be copied there once for each
     * of its records: they go with its first good record, which may yet be too late, and with its first rejected one.
     */
    private static final class Results<T> implements RecordDecoding.Output<T> {

        private final RecordPosition position;
        private final ConsumerRecord<byte[], byte[]> kafka;
        private final Collector<Incoming<T>> out;
        private boolean accepted;
        private boolean rejected;

        Results(RecordPosition position, ConsumerRecord<byte[], byte[]> kafka, Collector<Incoming<T>> out) {
            this.position = position;
            this.kafka = kafka;
            this.out = out;
        }

        @Override
        public void exclude(@Nullable String regionOrNull) {
            out.collect(Incoming.excluded(position, regionOrNull));
        }

        @Override
        public void accept(Decoded<T> decoded, @Nullable String regionOrNull) {
            if (decoded instanceof Decoded.Rejected<T> bad) {
                out.collect(new Incoming<>(
                        new Received<>(position, kafka.key(), null),
                        rejected ? null : kafka.value(),
                        new Incoming.Rejection(bad.reason(), bad.detail()),
                        regionOrNull));
                rejected = true;
            } else {
                out.collect(new Incoming<>(
                        new Received<>(
                                position,
                                kafka.key(),
                                decoded.orElseThrow(),
                                TimeToLiveHeader.read(kafka.headers()),
                                CopyHeader.read(kafka.headers())),
                        accepted ? null : kafka.value(),
                        null,
                        regionOrNull));
                accepted = true;
            }
        }
    }

    @Override
    public TypeInformation<Incoming<T>> getProducedType() {
        return typeOf(source.type());
    }

    public static <T extends SpecificRecord> ValueType<Incoming<T>> typeOf(Class<T> type) {
        return ValueType.of(Incoming.class, new IncomingCodec<>(new ReceivedCodec<>(type)));
    }
}
