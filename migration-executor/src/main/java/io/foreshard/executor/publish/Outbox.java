package io.foreshard.executor.publish;

import io.foreshard.configuration.KafkaConfiguration;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.runtime.RunningTask;
import io.foreshard.runtime.Supervisor;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.MissingRight;
import io.foreshard.schemas.topics.ProducerSettings;
import io.foreshard.schemas.topics.ReliableProducer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends records to Kafka in the order given, without blocking the giver: a thread of its own waits for Kafka. While Kafka is
 * away, at most {@value #CAPACITY} records wait here and some more in the producer; what is beyond fails and is counted.
 * Thread-safe.
 */
public final class Outbox implements AutoCloseable {

    /** Records that wait for the producer. */
    public static final int CAPACITY = 50_000;

    private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);
    /** Nobody waits for an event within milliseconds, and each request to Kafka costs more CPU than the records in it. */
    private static final int LINGER_MILLIS = 50;

    private static final int REST_MILLIS = 20;
    private static final Duration POLL = Duration.ofMillis(100);
    /** A topic that was just created may be unknown to a broker for a moment. */
    private static final int MISSING_TOPIC_ATTEMPTS = 3;

    private static final int MAX_BLOCK_MILLIS = 2_000;
    private static final int DELIVERY_TIMEOUT_MILLIS = 600_000;

    private final KafkaConfiguration kafka;
    private final ReliableProducer producer;
    private final BlockingQueue<Letter> queue = new ArrayBlockingQueue<>(CAPACITY);
    private final AtomicLong failed = new AtomicLong();
    private final RunningTask task;
    private final LimitedLog outage = LimitedLog.oncePerOutage(LOG);
    private final LimitedLog failures = LimitedLog.oncePer(Duration.ofSeconds(10), LOG);
    private volatile boolean closing;
    private long reportedFailures;

    private record Letter(ProducerRecord<byte[], byte[]> content, CompletableFuture<Void> sent) {}

    /** @param clientProperties bootstrap servers and security */
    public Outbox(KafkaConfiguration kafka, Map<String, String> clientProperties, Supervisor supervisor) {
        this.kafka = kafka;
        this.producer = new ReliableProducer(
                properties(clientProperties),
                kafka.name(Topic.SCHEMAS),
                List.of(kafka.name(Topic.MIGRATION_EVENTS), kafka.name(Topic.DEAD_LETTERS)));
        this.task = supervisor.startLoop("outbox", this::run, () -> closing = true);
    }

    private static Map<String, Object> properties(Map<String, String> clientProperties) {
        Map<String, Object> properties = ProducerSettings.reliable(clientProperties);
        properties.put(ProducerConfig.LINGER_MS_CONFIG, LINGER_MILLIS);
        properties.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, MAX_BLOCK_MILLIS);
        properties.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, DELIVERY_TIMEOUT_MILLIS);
        properties.put(ProducerConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG, 2_000);
        return properties;
    }

    /**
     * Completes when Kafka has it; fails if it never will.
     *
     * @param value null for a tombstone
     */
    public CompletableFuture<Void> send(Topic topic, byte[] key, byte @Nullable [] value) {
        CompletableFuture<Void> sent = new CompletableFuture<>();
        if (closing || !queue.offer(new Letter(new ProducerRecord<>(kafka.name(topic), key, value), sent))) {
            failed.incrementAndGet();
            sent.completeExceptionally(new IllegalStateException(
                    closing ? "the executor is stopping" : CAPACITY + " records wait for Kafka already"));
        }
        return sent;
    }

    /** Records that wait for the producer. */
    public int depth() {
        return queue.size();
    }

    /** Records that were given up. */
    public long failed() {
        return failed.get();
    }

    /** Waits until Kafka has the schemas of all records and takes these; whether it does. */
    public boolean awaitKafka(Duration timeout) throws InterruptedException {
        return producer.awaitOpen(timeout);
    }

    private void run() {
        try {
            while (!closing && !producer.awaitOpen(POLL)) {}
            while (!closing || !queue.isEmpty()) {
                Letter letter = queue.poll(POLL.toMillis(), TimeUnit.MILLISECONDS);
                if (letter != null) {
                    postAll(letter);
                    rest();
                }
                reportToTask();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Records are given up on any thread, so the task learns of them by their number. */
    private void reportToTask() {
        long now = failed.get();
        if (now > reportedFailures) {
            reportedFailures = now;
            CurrentTask.reportFailure();
        } else {
            CurrentTask.reportProgress();
        }
    }

    private void postAll(Letter first) throws InterruptedException {
        for (Letter next = first; next != null; next = queue.poll()) {
            post(next);
            reportToTask();
        }
    }

    /** Being woken for each record would cost more than to send it. */
    private void rest() throws InterruptedException {
        if (!closing) {
            TimeUnit.MILLISECONDS.sleep(REST_MILLIS);
        }
    }

    /** While Kafka cannot be reached all records wait; one whose topic does not exist is given up, for the others' sake. */
    private void post(Letter letter) throws InterruptedException {
        for (int attempt = 1; !isTaken(letter, attempt); attempt++) {
            CurrentTask.reportFailure();
            TimeUnit.MILLISECONDS.sleep(REST_MILLIS);
        }
        if (outage.recovered()) {
            LOG.info("Kafka takes records again");
        }
    }

    /** Whether the producer has it, or it is given up; the producer itself takes nothing while it knows no broker. */
    private boolean isTaken(Letter letter, int attempt) {
        Thread thread = Thread.currentThread();
        AtomicBoolean again = new AtomicBoolean();
        try {
            var _ = producer.send(letter.content(), (metadata, failure) -> {
                if (failure != null
                        && Thread.currentThread() == thread
                        && !closing
                        && isWorthWaiting(failure, attempt)) {
                    outage.warn("records wait for Kafka: {}", MissingRight.explain(failure, "Write"));
                    again.set(true);
                } else {
                    done(letter, failure);
                }
            });
        } catch (RuntimeException e) {
            done(letter, e);
        }
        return !again.get();
    }

    private static boolean isWorthWaiting(Exception failure, int attempt) {
        boolean missing = failure.getCause() instanceof UnknownTopicOrPartitionException;
        return missing
                ? attempt < MISSING_TOPIC_ATTEMPTS
                : failure instanceof TimeoutException || failure instanceof AuthenticationException;
    }

    private void done(Letter letter, @Nullable Exception failure) {
        if (failure == null) {
            letter.sent().complete(null);
            return;
        }
        failed.incrementAndGet();
        failures.warn(
                "a record for topic '{}' was not sent: {}", letter.content().topic(), failure.getMessage());
        letter.sent().completeExceptionally(failure);
    }

    /** Sends what waits, for a moment. */
    @Override
    public void close() {
        try {
            task.close(CLOSE_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        producer.close(CLOSE_TIMEOUT);
    }
}
