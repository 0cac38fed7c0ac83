package io.foreshard.schemas.topics;

import io.foreshard.schemas.codec.SchemaUnavailableException;
import io.github.resilience4j.core.IntervalFunction;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a Kafka consumer running: replaces it after each failure, with a pause. A failure is logged once until the work reports
 * success. Runs on one thread until that is interrupted or {@link #stop} is called, which any thread may do.
 */
public final class ConsumerLoop implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(ConsumerLoop.class);
    private static final Duration PAUSE = Duration.ofMillis(500);
    /** After a fault of ours, which another consumer will hardly mend. */
    private static final Duration MAX_PAUSE = Duration.ofSeconds(30);

    private static final IntervalFunction MILLIS_AFTER_FAULTS =
            IntervalFunction.ofExponentialBackoff(Duration.ofSeconds(1), 2, MAX_PAUSE);

    /** More faults in a row do not lengthen the pause. */
    private static final int MAX_FAULTS = 6;

    private final Settings settings;
    private final Work work;
    private volatile boolean stopped;
    private final Outage outage = new Outage();
    private Runnable onProgress = () -> {};
    private Runnable onFailure = () -> {};
    /** Faults of ours, each soon after the one before. */
    private int faults;

    private long lastFaultNanos;

    /**
     * The consumer, and how its failures are described.
     *
     * @param properties of the consumer; deserializers are set here
     * @param closeTimeout how long a consumer may take to close, which includes leaving its group
     * @param trouble the beginning of the message when it does not work, e.g. {@code topic 'x' cannot be followed}
     */
    public record Settings(Map<String, Object> properties, Duration closeTimeout, String trouble) {
        public Settings {
            properties = new HashMap<>(properties);
        }
    }

    /** What is done with a consumer. */
    @FunctionalInterface
    public interface Work {
        /** Runs until {@link ConsumerLoop#isOver}; calls {@link ConsumerLoop#markConnected} whenever it has reached Kafka. */
        void run(ConsumerLoop loop, KafkaConsumer<byte[], byte[]> consumer);

        /** The consumer is closed: nothing of it holds any more. */
        default void closed() {}
    }

    public ConsumerLoop(Settings settings, Work work) {
        this.settings = settings;
        this.work = work;
    }

    /** No more consumers; the work ends when it checks {@link #isOver}. */
    public void stop() {
        stopped = true;
    }

    public boolean isOver() {
        return stopped || Thread.currentThread().isInterrupted();
    }

    /** Records that Kafka was reached, so that the next failure is logged again. Returns whether this ends a failure that was logged. */
    public boolean markConnected() {
        onProgress.run();
        return outage.ends();
    }

    /**
     * Runs the loop, and reports on its thread how it fares.
     *
     * @param onProgress is called at each {@link #markConnected}
     * @param onFailure is called for each failure, which the loop logs itself
     */
    public void runObserved(Runnable onProgress, Runnable onFailure) {
        this.onProgress = onProgress;
        this.onFailure = onFailure;
        run();
    }

    @Override
    public void run() {
        while (!isOver()) {
            KafkaConsumer<byte[], byte[]> consumer = null;
            Duration pause = PAUSE;
            try {
                consumer = new KafkaConsumer<>(
                        settings.properties(), new ByteArrayDeserializer(), new ByteArrayDeserializer());
                work.run(this, consumer);
            } catch (InterruptException | WakeupException e) {
                Thread.currentThread().interrupt();
            } catch (KafkaException | SchemaUnavailableException e) {
                onFailure.run();
                if (outage.begins()) {
                    LOG.warn("{}: {}; retrying", settings.trouble(), MissingRight.explain(e, "Read"));
                }
            } catch (RuntimeException e) {
                onFailure.run();
                pause = pauseAfterFault();
                LOG.error("{}; restarting in {} ms", settings.trouble(), pause.toMillis(), e);
            } finally {
                close(consumer);
            }
            rest(pause);
        }
    }

    private void close(@Nullable KafkaConsumer<byte[], byte[]> consumer) {
        if (consumer == null) {
            return;
        }
        try {
            consumer.close(CloseOptions.timeout(settings.closeTimeout()));
        } catch (InterruptException e) {
            Thread.currentThread().interrupt();
        } catch (KafkaException e) {
            LOG.debug("a consumer was not closed in good order: {}", e.getMessage());
        } finally {
            work.closed();
        }
    }

    /** Doubles with each fault in a row. */
    private Duration pauseAfterFault() {
        long now = System.nanoTime();
        boolean inARow = faults > 0 && now - lastFaultNanos < 2 * MAX_PAUSE.toNanos();
        faults = inARow ? Math.min(faults + 1, MAX_FAULTS) : 1;
        lastFaultNanos = now;
        return Duration.ofMillis(MILLIS_AFTER_FAULTS.apply(faults));
    }

    void rest(Duration pause) {
        if (isOver()) {
            return;
        }
        try {
            TimeUnit.NANOSECONDS.sleep(pause.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
