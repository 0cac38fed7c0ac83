package io.foreshard.benchmarks.cost;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.flink.topics.JobPace;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.Topic;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.AbstractDeserializationSchema;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.java.tuple.Tuple3;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.streaming.api.windowing.assigners.TumblingEventTimeWindows;

/** A plain Flink job that counts the accesses per item, region and window, and discards the counts. It takes checkpoints and advances event time as often as the analyzer. */
public final class CountingJob {
    static final String NAME = "counting";

    private CountingJob() {}

    /** @param arguments {@code --config FILE} */
    public static void main(String[] arguments) throws Exception {
        ForeshardConfiguration configuration =
                ConfigurationDocument.read(Path.of(arguments[1])).toConfiguration(Map.of());
        JobPace pace = JobPace.of(configuration);
        Configuration settings = new Configuration()
                .set(PipelineOptions.AUTO_WATERMARK_INTERVAL, pace.watermarkInterval())
                .set(
                        CheckpointingOptions.CHECKPOINTING_INTERVAL,
                        configuration.analyzer().checkpointInterval())
                .set(CheckpointingOptions.INCREMENTAL_CHECKPOINTS, true);
        StreamExecutionEnvironment environment =
                StreamExecutionEnvironment.getExecutionEnvironment(settings).setParallelism(1);
        var watermarks = WatermarkStrategy.<Tuple3<String, Long, Long>>forBoundedOutOfOrderness(
                        configuration.analyzer().lateness())
                .withTimestampAssigner((access, appended) -> access.f1);
        environment
                .fromSource(source(configuration.kafka(), pace), watermarks, "accesses")
                .keyBy(access -> access.f0, Types.STRING)
                .window(TumblingEventTimeWindows.of(configuration.analyzer().window()))
                .sum(2)
                .sinkTo(new DiscardingSink<>());
        environment.execute(NAME);
    }

    /** It fetches in batches, as the analyzer does. Kafka's default would make this job more expensive. */
    private static KafkaSource<Tuple3<String, Long, Long>> source(KafkaConfiguration kafka, JobPace pace) {
        Properties client = new Properties();
        client.putAll(kafka.clientProperties(CostPlan.REGIONS.get(0)));
        client.putAll(Map.of(
                "fetch.min.bytes",
                "1048576",
                "fetch.max.wait.ms",
                String.valueOf(pace.accessFetchWait().toMillis())));
        return KafkaSource.<Tuple3<String, Long, Long>>builder()
                .setProperties(client)
                .setGroupId(NAME)
                .setTopics(kafka.name(Topic.ACCESS_LOGS))
                .setValueOnlyDeserializer(new KeyTimeAndCount())
                .build();
    }

    private static final class KeyTimeAndCount extends AbstractDeserializationSchema<Tuple3<String, Long, Long>> {
        private static final long serialVersionUID = 1;
        private static final RecordCodec<AccessEvent> CODEC = RecordCodec.of(AccessEvent.class);

        @Override
        public Tuple3<String, Long, Long> deserialize(byte[] record) {
            AccessEvent access = CODEC.decode(record);
            return Tuple3.of(
                    access.getCustomerId() + ":" + access.getItemId() + "@" + access.getRegion(),
                    access.getTimestamp(),
                    1L);
        }
    }
}
