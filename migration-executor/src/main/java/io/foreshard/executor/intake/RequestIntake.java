package io.foreshard.executor.intake;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.Region;
import io.foreshard.executor.run.MigrationThrottle;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.schemas.topics.ConsumerLoop;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads {@code migration-requests} as a member of the executors' consumer group, so that each request goes to one executor. It keeps polling while it accepts
 * no more requests, so that the group does not rebalance. It runs on its own thread, and any thread may call {@link #stop}.
 */
public final class RequestIntake implements Runnable {

    /** The consumer group has this name, after the prefix of the topics. */
    public static final String GROUP = "foreshard-executors";

    private static final Logger LOG = LoggerFactory.getLogger(RequestIntake.class);
    private static final Duration IDLE_POLL = Duration.ofMillis(250);
    private static final Duration WAITING_POLL = Duration.ofMillis(50);
    private static final Duration BUSY_POLL = Duration.ofMillis(5);
    private static final Duration COMMIT_EVERY = Duration.ofSeconds(1);
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(5);

    private final ConsumerLoop loop;
    private final String topic;
    private final MigrationThrottle throttle;
    private final RequestQueue queue;
    private final int maxWaiting;
    private final BooleanSupplier ready;
    private final Map<TopicPartition, OffsetAndMetadata> uncommitted = new HashMap<>();
    private final LimitedLog silence = LimitedLog.oncePerOutage(LOG);
    private long committedAtNanos = System.nanoTime();

    /** @param ready whether requests may be judged yet */
    public RequestIntake(
            ForeshardConfiguration configuration,
            Region region,
            RequestQueue queue,
            MigrationThrottle throttle,
            BooleanSupplier ready) {
        this.topic = configuration.kafka().name(Topic.MIGRATION_REQUESTS);
        this.throttle = throttle;
        this.maxWaiting = configuration.executor().concurrency();
        this.ready = ready;
        this.queue = queue;
        this.loop = new ConsumerLoop(
                new ConsumerLoop.Settings(properties(configuration, region), LEAVE_TIMEOUT, "no requests are taken"),
                new Taking());
    }

    private Map<String, Object> properties(ForeshardConfiguration configuration, Region region) {
        Map<String, Object> settings = new HashMap<>(configuration.kafka().clientProperties(region));
        settings.put(ConsumerConfig.GROUP_ID_CONFIG, configuration.kafka().topicPrefix() + GROUP);
        settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        settings.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
        settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        settings.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, maxWaiting);
        settings.put(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, Math.toIntExact(SESSION_TIMEOUT.toMillis()));
        settings.put(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG, 2_000);
        settings.put(ConsumerConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG, 2_000);
        settings.put(ConsumerConfig.PARTITION_ASSIGNMENT_STRATEGY_CONFIG, CooperativeStickyAssignor.class.getName());
        return settings;
    }

    /** Takes no more requests; the thread ends within a poll. */
    public void stop() {
        loop.stop();
    }

    @Override
    public void run() {
        loop.runObserved(CurrentTask::reportProgress, CurrentTask::reportFailure);
    }

    /** Reads requests with one consumer. Its requests are forgotten only after it is closed, because closing may still commit offsets. */
    private final class Taking implements ConsumerLoop.Work {

        @Override
        public void run(ConsumerLoop own, KafkaConsumer<byte[], byte[]> consumer) {
            consumer.subscribe(List.of(topic), new Leaving(consumer));
            while (!own.isOver()) {
                queue.work();
                commitNowAndThen(consumer);
                hold(consumer);
                consumer.poll(pollTimeout(consumer)).forEach(queue::received);
                own.markConnected();
            }
            queue.work();
            commit(consumer);
        }

        @Override
        public void closed() {
            queue.forgetAll();
            uncommitted.clear();
        }
    }

    /** Returns how long the next poll may wait. A request ends the poll at any time, but a free slot, the result of a start and the end of a pause do not. */
    private Duration pollTimeout(KafkaConsumer<byte[], byte[]> consumer) {
        if (queue.isWorking()) {
            return BUSY_POLL;
        }
        return queue.offsets().isEmpty() && consumer.paused().isEmpty() ? IDLE_POLL : WAITING_POLL;
    }

    /** Pauses or resumes all partitions, which causes no rebalance. */
    private void hold(KafkaConsumer<byte[], byte[]> consumer) {
        boolean full = queue.isFull(maxWaiting) || throttle.isAllPaused() || !ready.getAsBoolean();
        if (full) {
            consumer.pause(consumer.assignment());
        } else {
            consumer.resume(consumer.paused());
        }
    }

    /** Commits offsets at intervals. That is enough, because a repeated request has no second effect. */
    private void commitNowAndThen(KafkaConsumer<byte[], byte[]> consumer) {
        long now = System.nanoTime();
        if (now - committedAtNanos >= COMMIT_EVERY.toNanos()) {
            committedAtNanos = now;
            watchContact(consumer);
            commit(consumer);
        }
    }

    /** Checks the connection separately, because a poll returns nothing and does not fail while Kafka is unavailable. */
    private void watchContact(KafkaConsumer<byte[], byte[]> consumer) {
        double silentSeconds = consumer.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("last-heartbeat-seconds-ago"))
                .map(Metric::metricValue)
                .mapToDouble(value -> value instanceof Number number ? number.doubleValue() : 0)
                .max()
                .orElse(0);
        if (silentSeconds > SESSION_TIMEOUT.toSeconds()) {
            silence.warn(
                    "Kafka has not answered for {} s: no requests are taken, and no migration ends", silentSeconds);
        } else if (silence.recovered()) {
            LOG.info("Kafka answers again");
        }
    }

    private void commit(KafkaConsumer<byte[], byte[]> consumer) {
        uncommitted.putAll(queue.offsets().takeCommittable());
        if (uncommitted.isEmpty()) {
            return;
        }
        try {
            consumer.commitSync(uncommitted, COMMIT_TIMEOUT);
            uncommitted.clear();
        } catch (RebalanceInProgressException e) {
            LOG.debug("offsets are committed after the rebalance: {}", e.getMessage());
        }
    }

    private void forget(Collection<TopicPartition> partitions) {
        queue.forget(partitions);
        uncommitted.keySet().removeAll(partitions);
    }

    /** Handles the partitions that go to another executor. */
    private final class Leaving implements ConsumerRebalanceListener {

        private final KafkaConsumer<byte[], byte[]> consumer;

        Leaving(KafkaConsumer<byte[], byte[]> consumer) {
            this.consumer = consumer;
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            commit(consumer);
            forget(partitions);
        }

        @Override
        public void onPartitionsLost(Collection<TopicPartition> partitions) {
            forget(partitions);
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            if (!partitions.isEmpty()) {
                LOG.info("requests are taken from {} more partitions", partitions.size());
            }
        }
    }
}
