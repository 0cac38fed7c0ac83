package io.foreshard.flink.topics;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.JsonTopic;
import io.foreshard.core.Region;
import io.foreshard.flink.wire.Incoming;
import io.foreshard.flink.wire.Received;
import io.foreshard.flink.wire.ReceivedCodec;
import io.foreshard.schemas.DeadLetter;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.ProducerSettings;
import java.io.Serializable;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import org.apache.avro.specific.SpecificRecord;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.ExecutionOptions;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.datastream.SingleOutputStreamOperator;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * The ends of one job: its sources and sinks, with names, uids, event time and dead letters. For one thread, while the job is
 * put together. Kafka is reached from the first region of the control plane, where the jobs run too.
 */
public final class JobWiring {

    /** The broker answers a fetch from a quiet topic after this clock time, or with the first record. A source that stops may wait as long. */
    private static final Duration QUIET_FETCH_WAIT = Duration.ofSeconds(2);

    /** Records are written in batches: a request costs both sides as much as hundreds of them. Clock time. */
    private static final Duration LINGER = Duration.ofMillis(20);

    /** Scores come in bursts at the ends of windows, and compress well together. */
    private static final Duration SCORE_LINGER = Duration.ofMillis(70);

    private static final int FETCH_BYTES = 1024 * 1024;

    /** Those that a fetch brings are counted together: the more there are, the less there is to do behind the source. */
    private static final int RECORDS_PER_FETCH = 50_000;

    private static final int BATCH_BYTES = 128 * 1024;

    /**
     * The broker aborts a transaction after this time, and the results in it are lost: longer than a checkpoint and a restart together. It is the
     * brokers' own maximum, unless {@code transaction.max.timeout.ms} is changed.
     */
    public static final Duration TRANSACTION_TIMEOUT = Duration.ofMinutes(15);

    private final StreamExecutionEnvironment environment;
    private final ForeshardConfiguration configuration;
    private final String job;
    private final DeliveryGuarantee delivery;
    private final LocalSecrets secrets;
    private final JobPace pace;
    private final Map<String, String> client;
    private final List<DataStream<DeadLetter>> deadLetters = new ArrayList<>();

    /**
     * @param job name of the job, e.g. {@code migration-planner}: consumer group, and {@code rejectedBy} of dead letters
     * @param delivery of the sinks
     */
    public JobWiring(
            StreamExecutionEnvironment environment,
            ForeshardConfiguration configuration,
            String job,
            DeliveryGuarantee delivery,
            LocalSecrets secrets) {
        this.environment = environment;
        this.configuration = configuration;
        this.job = job;
        this.delivery = delivery;
        this.secrets = secrets;
        this.pace = JobPace.of(configuration);
        this.client = secrets.forGraph(clientProperties(configuration));
    }

    public StreamExecutionEnvironment environment() {
        return environment;
    }

    public ForeshardConfiguration configuration() {
        return configuration;
    }

    public LocalSecrets secrets() {
        return secrets;
    }

    /**
     * Runs an operator in one instance. Reactive scaling ignores the parallelism, and only keeps to the maximum. Flink's other schedulers would refuse a
     * savepoint that was taken with another maximum, so it is not set for them.
     */
    public void runOnce(SingleOutputStreamOperator<?> operator) {
        operator.setParallelism(1);
        String mode = environment
                .getConfiguration()
                .get(ConfigOptions.key("scheduler-mode").stringType().defaultValue(""));
        if (mode.equalsIgnoreCase("reactive")) {
            operator.setMaxParallelism(1);
        }
    }

    /**
     * Lets an operator pass each record on to other tasks immediately, since Kafka has batched them already. Flink otherwise runs a thread for each connection,
     * which wakes up ten times per second to flush it. A cluster's own buffer timeout comes first.
     */
    public <T> SingleOutputStreamOperator<T> unbuffered(SingleOutputStreamOperator<T> operator) {
        return bufferedFor(Duration.ZERO, operator);
    }

    private <T> SingleOutputStreamOperator<T> bufferedFor(Duration timeout, SingleOutputStreamOperator<T> operator) {
        ReadableConfig cluster = environment.getConfiguration();
        boolean chosen = cluster.getOptional(ExecutionOptions.BUFFER_TIMEOUT).isPresent()
                || !cluster.get(ExecutionOptions.BUFFER_TIMEOUT_ENABLED);
        return chosen ? operator : operator.setBufferTimeout(timeout.toMillis());
    }

    /** The good records of a topic; the others go to the dead letters. */
    public <T extends SpecificRecord> SingleOutputStreamOperator<Received<T>> read(RecordSource<T> source) {
        KafkaSource<Incoming<T>> kafka = kafkaSource(source);
        return accepted(source, source.timingOrNull() == null ? kafka : new BatchedSource<>(kafka));
    }

    /** The same for a topic without event time whose records remove state. A restored job first gets a {@linkplain Received#gap gap} if it has missed some. */
    public <T extends SpecificRecord> SingleOutputStreamOperator<Received<T>> readWithGaps(RecordSource<T> source) {
        return accepted(
                source,
                new GapWatch<>(
                        kafkaSource(source),
                        probe(source.topic()),
                        source.topic().compacted()));
    }

    public TopicProbe probe(Topic topic) {
        return new TopicProbe(Map.copyOf(client), configuration.kafka().name(topic));
    }

    private <T extends SpecificRecord> SingleOutputStreamOperator<Received<T>> accepted(
            RecordSource<T> source, Source<Incoming<T>, ?, ?> kafka) {
        String name = source.topic().topicName();
        RecordSource.Timing<T> timing = source.timingOrNull();
        WatermarkStrategy<Incoming<T>> watermarks = timing == null
                ? WatermarkStrategies.none()
                : WatermarkStrategies.following(
                        timing,
                        configuration.analyzer().idleTimeout(),
                        configuration.timeScale(),
                        Clock.systemUTC(),
                        configuration.analyzer().catchUpBound());
        DataStream<Incoming<T>> incoming = stream(source, kafka, watermarks);
        SingleOutputStreamOperator<Received<T>> accepted = incoming.process(
                        new AcceptRecords<>(job, timing, configuration.timeScale()))
                .returns(ReceivedCodec.typeOf(source.type()))
                .name(name + ": accept")
                .setParallelism(incoming.getParallelism())
                .uid("accept-" + name);
        deadLetters.add(accepted.getSideOutput(AcceptRecords.DEAD_LETTERS));
        // Accesses stay in this task to be counted. Only dead letters and the counts for the status leave it here.
        return timing == null ? unbuffered(accepted) : bufferedFor(pace.bookkeepingWait(), accepted);
    }

    /** The records of a topic, decoded and nothing more: the least that any job has to do that reads it. */
    public <T extends SpecificRecord> DataStream<?> decode(RecordSource<T> source) {
        return stream(source, kafkaSource(source), WatermarkStrategy.noWatermarks());
    }

    private <T extends SpecificRecord> DataStream<Incoming<T>> stream(
            RecordSource<T> source, Source<Incoming<T>, ?, ?> kafka, WatermarkStrategy<Incoming<T>> watermarks) {
        String name = source.topic().topicName();
        int partitions = configuration.kafka().settings(source.topic()).partitions();
        return environment
                .fromSource(kafka, watermarks, name, RecordDeserialization.typeOf(source.type()))
                .setParallelism(Math.max(1, Math.min(environment.getParallelism(), partitions)))
                .uid("source-" + name);
    }

    /** Sends records to a topic. */
    public <T extends SpecificRecord> void write(DataStream<T> records, RecordSink<T> sink) {
        write(records, sink, delivery);
    }

    /** Sends records to a topic, and on request to another one in JSON. */
    public <T extends SpecificRecord> void writeResults(DataStream<T> records, RecordSink<T> sink, JsonTopic copies) {
        if (configuration.analyzer().jsonTopics()) {
            String name = sink.topic().topicName();
            JsonCopies<T> both = new JsonCopies<>(serialization(sink), copies, configuration.kafka());
            attach(JsonCopies.doubled(records, name), kafkaSink(sink.topic(), both, delivery), name);
        } else {
            write(records, sink);
        }
    }

    /**
     * Sends records to a topic that other programs write too, and on request copies that whole topic to another one in JSON.
     *
     * @param read the records of the topic, among which the job's own ones come back
     */
    public <T extends SpecificRecord> void writeAndCopyTopic(
            DataStream<T> own, DataStream<T> read, RecordSink<T> sink, JsonTopic copies) {
        if (configuration.analyzer().jsonTopics()) {
            String name = sink.topic().topicName();
            JsonCopies<T> both = new JsonCopies<>(serialization(sink), copies, configuration.kafka());
            attach(
                    unbuffered(JsonCopies.flagged(own, /* areCopies= */ false, name))
                            .union(unbuffered(JsonCopies.flagged(read, /* areCopies= */ true, name))),
                    kafkaSink(sink.topic(), both, delivery),
                    name);
        } else {
            write(own, sink);
        }
    }

    /** Sends records to a topic without a transaction, whatever the job's delivery is. They may be repeated after a failure. */
    public <T extends SpecificRecord> void writeAtOnce(DataStream<T> records, RecordSink<T> sink) {
        write(records, sink, DeliveryGuarantee.AT_LEAST_ONCE);
    }

    private <T extends SpecificRecord> void write(
            DataStream<T> records, RecordSink<T> sink, DeliveryGuarantee guarantee) {
        attach(
                records,
                kafkaSink(sink.topic(), serialization(sink), guarantee),
                sink.topic().topicName());
    }

    private <T extends SpecificRecord> RecordSerialization<T> serialization(RecordSink<T> sink) {
        return new RecordSerialization<>(configuration.kafka().name(sink.topic()), sink);
    }

    private static <E> void attach(DataStream<E> elements, KafkaSink<E> sink, String name) {
        elements.sinkTo(sink).name(name + " sink").uid("sink-" + name);
    }

    /** Sends records to a topic, with their customers as keys. */
    public <T extends SpecificRecord> void writeByCustomer(DataStream<T> records, Topic topic, CustomerOf<T> customer) {
        Class<T> type = records.getType().getTypeClass();
        write(records, RecordSink.byCustomer(type, topic, customer));
    }

    /** The id of a record's customer. */
    public interface CustomerOf<T> extends Function<T, String>, Serializable {}

    /** Connects the dead letters of all sources; call it once, when everything is read. */
    public void finish() {
        RecordSink<DeadLetter> sink = new RecordSink<>(DeadLetter.class, Topic.DEAD_LETTERS, letter -> null);
        deadLetters.stream().reduce((first, second) -> first.union(second)).ifPresent(all -> write(all, sink));
    }

    /** Of every Kafka client of a job; nothing in them is a file of the machine that submits it, unless the user says so. */
    public static Map<String, String> clientProperties(ForeshardConfiguration configuration) {
        Region here = configuration.controlPlaneRegions().get(0);
        return Truststore.inline(configuration.kafka().clientProperties(here));
    }

    /** Begins with the topics' prefix, by which rights are granted. */
    private String clientName() {
        return configuration.kafka().topicPrefix() + "foreshard-" + job;
    }

    private <T extends SpecificRecord> KafkaSource<Incoming<T>> kafkaSource(RecordSource<T> source) {
        List<String> topics = new ArrayList<>(List.of(configuration.kafka().name(source.topic())));
        topics.addAll(source.furtherTopics());
        return KafkaSource.<Incoming<T>>builder()
                .setProperties(toProperties(fetchProperties(source)))
                .setGroupId(clientName())
                .setClientIdPrefix(job + "-" + source.topic().topicName())
                .setTopics(topics)
                .setStartingOffsets(OffsetsInitializer.earliest())
                .setProperty("partition.discovery.interval.ms", "10000")
                .setProperty("allow.auto.create.topics", "false")
                .setProperty("isolation.level", "read_committed")
                .setDeserializer(new RecordDeserialization<>(
                        source, client, configuration.kafka().name(Topic.SCHEMAS)))
                .build();
    }

    /** An anomaly reaches the planner's decisions through its score, so nothing waits for that topic. */
    private Map<String, String> fetchProperties(RecordSource<?> source) {
        if (source.topic() == Topic.ACCESS_ANOMALIES && !client.containsKey("request.timeout.ms")) {
            return inBatches(pace.bookkeepingWait());
        }
        return source.timingOrNull() == null ? immediately() : inBatches(pace.accessFetchWait());
    }

    /** A longer wait would delay records if the user asks for a minimum of bytes, and might exceed the user's own timeout. */
    private Map<String, String> immediately() {
        Map<String, String> properties = new HashMap<>(client);
        if (!client.containsKey("fetch.min.bytes") && !client.containsKey("request.timeout.ms")) {
            properties.putIfAbsent("fetch.max.wait.ms", Long.toString(QUIET_FETCH_WAIT.toMillis()));
        }
        return properties;
    }

    private Map<String, String> inBatches(Duration wait) {
        Map<String, String> properties = new HashMap<>(client);
        properties.putIfAbsent("fetch.min.bytes", Integer.toString(FETCH_BYTES));
        properties.putIfAbsent("max.partition.fetch.bytes", Integer.toString(2 * FETCH_BYTES));
        properties.putIfAbsent("max.poll.records", Integer.toString(RECORDS_PER_FETCH));
        properties.putIfAbsent("fetch.max.wait.ms", Long.toString(wait.toMillis()));
        return properties;
    }

    private <E> KafkaSink<E> kafkaSink(
            Topic topic, KafkaRecordSerializationSchema<E> serialization, DeliveryGuarantee guarantee) {
        Properties properties = toProperties(ProducerSettings.reliable(client));
        Duration linger = lingerOf(topic, client, pace);
        properties.setProperty("linger.ms", Long.toString(linger.toMillis()));
        properties.setProperty("batch.size", Integer.toString(BATCH_BYTES));
        properties.setProperty("max.request.size", Integer.toString(2 * 1024 * 1024));
        properties.setProperty("transaction.timeout.ms", Long.toString(TRANSACTION_TIMEOUT.toMillis()));
        return KafkaSink.<E>builder()
                .setKafkaProducerConfig(properties)
                .setRecordSerializer(serialization)
                .setDeliveryGuarantee(guarantee)
                .setTransactionalIdPrefix(
                        clientName() + "-" + configuration.kafka().name(topic))
                .build();
    }

    /** Kafka refuses to start a producer if the user's delivery timeout does not cover both the wait and a request. */
    static Duration lingerOf(Topic topic, Map<String, String> client, JobPace pace) {
        if (client.containsKey("delivery.timeout.ms")) {
            return LINGER;
        }
        return switch (topic) {
            case PLACEMENT_LEDGER -> pace.bookkeepingWait();
            case MOBILITY_SCORES -> SCORE_LINGER;
            default -> LINGER;
        };
    }

    /** Flink reads the clients' metrics itself; beans of a job that was restarted in the same process would collide. */
    private static final String METRICS_REPORTERS = "metric.reporters";

    private static Properties toProperties(Map<String, ?> map) {
        Properties properties = new Properties();
        properties.setProperty(METRICS_REPORTERS, "");
        map.forEach((key, value) -> properties.setProperty(key, value.toString()));
        return properties;
    }
}
