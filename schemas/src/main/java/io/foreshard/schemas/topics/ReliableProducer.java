package io.foreshard.schemas.topics;

import io.foreshard.schemas.codec.SchemaPublisher;
import io.foreshard.schemas.codec.SchemaUnavailableException;
import io.foreshard.schemas.codec.Topic;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The producer of a process that may start before it can write to Kafka: it announces the schemas in the background, and takes records once
 * Kafka has them.
 *
 * <p>Until then each attempt uses a new client. One whose first login or TLS handshake fails never gets an id from Kafka and sends nothing
 * for as long as it lives, whether or not later logins succeed (KAFKA-20237). A client that has its id keeps it. Thread-safe.
 */
public final class ReliableProducer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ReliableProducer.class);
    private static final Duration ATTEMPT = Duration.ofSeconds(5);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** A broker's host and port, perhaps after a protocol. */
    private static final Pattern BROKER = Pattern.compile("(?:[\\w.%-]*://)?([\\w.%-]+):\\d+");

    private final Map<String, Object> properties;
    private final String schemas;
    private final List<String> topics;
    private final CompletableFuture<Producer<byte[], byte[]>> open = new CompletableFuture<>();
    private final Thread opening;
    private volatile String obstacle;

    /**
     * @param properties of the producer; see {@link ProducerSettings#reliable}
     * @param schemas name of the topic of schemas
     * @param written names of the topics that it will write to; nothing is written before they exist
     * @throws org.apache.kafka.common.KafkaException if the properties are wrong
     */
    public ReliableProducer(Map<String, ?> properties, String schemas, Collection<String> written) {
        this.properties = Map.copyOf(properties);
        this.schemas = schemas;
        this.topics = Stream.concat(Stream.of(schemas), written.stream()).toList();
        this.obstacle = "no answer yet from Kafka at " + this.properties.get(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG);
        @Nullable Producer<byte[], byte[]> first = createFirst();
        this.opening = new Thread(() -> open(first), "kafka-producer");
        opening.setDaemon(true);
        opening.start();
    }

    private Producer<byte[], byte[]> create() {
        return new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** Null while no broker's name can be resolved: a process starts without Kafka. */
    private @Nullable Producer<byte[], byte[]> createFirst() {
        boolean lacksAddresses = lacksAddresses();
        try {
            return create();
        } catch (KafkaException e) {
            if (lacksAddresses && e.getCause() instanceof ConfigException) {
                return null;
            }
            throw e;
        }
    }

    /** Kafka's client reports that with the same exception as a mistake in the list of brokers, so the names are looked up here as well. */
    private boolean lacksAddresses() {
        Object brokers = properties.getOrDefault(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, "");
        List<?> list =
                (List<?>) ConfigDef.parseType(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, brokers, ConfigDef.Type.LIST);
        return list.stream()
                .map(broker -> BROKER.matcher(broker.toString()))
                .allMatch(broker -> broker.matches() && !hasAddress(broker.group(1)));
    }

    private static boolean hasAddress(String host) {
        try {
            return InetAddress.getAllByName(host).length > 0;
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private void open(@Nullable Producer<byte[], byte[]> first) {
        Outage outage = new Outage();
        @Nullable Producer<byte[], byte[]> client = first;
        while (client == null || !hasAnnounced(client, outage)) {
            if (client != null) {
                discard(client);
            }
            try {
                TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
            } catch (InterruptedException e) {
                return;
            }
            client = createAgain(outage);
        }
        if (outage.ends()) {
            LOG.info("Kafka takes records");
        }
        if (!open.complete(client)) {
            discard(client);
        }
    }

    /** Kafka's client throws if {@link #close} has interrupted this thread. It is closed nevertheless, and the thread stays interrupted. */
    private static void discard(Producer<byte[], byte[]> client) {
        try {
            client.close(Duration.ZERO);
        } catch (InterruptException e) {
            LOG.debug("closed before Kafka had answered", e);
        }
    }

    /** Fails while no broker's name can be resolved. */
    private @Nullable Producer<byte[], byte[]> createAgain(Outage outage) {
        try {
            return create();
        } catch (KafkaException e) {
            failed(e.getCause() instanceof ConfigException cause ? cause : e, outage);
            return null;
        }
    }

    private boolean hasAnnounced(Producer<byte[], byte[]> client, Outage outage) {
        String brokers = String.valueOf(properties.get(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG));
        try {
            TopicChecks.requireExisting(properties, topics, ATTEMPT);
            SchemaPublisher.announce(client, brokers, schemas, Topic.schemas(), ATTEMPT);
            return true;
        } catch (SchemaUnavailableException | KafkaException e) {
            failed(e, outage);
            return false;
        }
    }

    private void failed(RuntimeException why, Outage outage) {
        obstacle = MissingRight.explain(why, "Write");
        if (outage.begins()) {
            LOG.warn("nothing is written to Kafka yet: {}; retrying", obstacle);
        }
    }

    /** Waits until records are taken; whether they are. */
    public boolean awaitOpen(Duration timeout) throws InterruptedException {
        try {
            open.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (java.util.concurrent.TimeoutException | ExecutionException e) {
            return false;
        }
    }

    /** Why no records are taken, as far as it is known. */
    public String obstacle() {
        return obstacle;
    }

    /** As {@link Producer#send(ProducerRecord, Callback)}; fails immediately with a {@link TimeoutException} until records are taken. */
    public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record, Callback callback) {
        if (isOpen()) {
            return open.join().send(record, callback);
        }
        TimeoutException failure = new TimeoutException(obstacle);
        callback.onCompletion(null, failure);
        return CompletableFuture.failedFuture(failure);
    }

    public Future<RecordMetadata> send(ProducerRecord<byte[], byte[]> record) {
        return send(record, (metadata, failure) -> {});
    }

    /**
     * How many partitions the topic has; a later growth is seen when the metadata is renewed.
     *
     * @throws org.apache.kafka.common.KafkaException if Kafka does not answer
     */
    public int partitions(String topic) {
        if (!isOpen()) {
            throw new TimeoutException(obstacle);
        }
        return open.join().partitionsFor(topic).size();
    }

    private boolean isOpen() {
        return open.isDone() && !open.isCompletedExceptionally();
    }

    /** Sends what it has taken, within a moment. */
    @Override
    public void close() {
        close(Duration.ofSeconds(3));
    }

    /** Sends what it has taken, within this time. */
    public void close(Duration timeout) {
        boolean neverOpened = open.completeExceptionally(new IllegalStateException("closed"));
        opening.interrupt();
        if (!neverOpened && isOpen()) {
            open.join().close(timeout);
        }
    }
}
