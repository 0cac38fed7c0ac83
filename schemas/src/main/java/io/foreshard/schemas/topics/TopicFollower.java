package io.foreshard.schemas.topics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.SchemaSource;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.avro.specific.SpecificRecord;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands every record of a topic to a handler, from some time ago on. After a failure it looks back as far again, or further if the handler
 * {@linkplain TopicHandler#needsEveryRecord needs every record}. Logs a failure once and keeps trying. Runs on one thread, the handler's calls too.
 */
public final class TopicFollower<T extends SpecificRecord> implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(TopicFollower.class);
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");
    /** As a look-back: from the beginning of the topic. */
    public static final Duration FROM_THE_BEGINNING = Duration.ofDays(365_000);

    /** A record ends a poll at once, so this only bounds how long a stop takes. */
    private static final Duration POLL = Duration.ofSeconds(1);

    /** Kafka holds a fetch for this long unless a record arrives, so that a quiet topic costs next to nothing. */
    private static final Duration QUIET_FETCH = Duration.ofSeconds(2);

    private static final Duration CATCH_UP_POLL = Duration.ofMillis(50);

    private static final int MAX_RECORDS_PER_POLL = 500;
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(5);

    /**
     * What is followed.
     *
     * @param <T> the type of the topic's records
     * @param client properties of a Kafka client
     * @param topic name in Kafka
     * @param type of its records
     * @param lookback how far back it begins; longer than the topic for its beginning
     */
    public record Subject<T extends SpecificRecord>(
            Map<String, String> client, String topic, Class<T> type, Duration lookback) {}

    private final Subject<T> subject;
    private final RecordCodec<T> codec;
    private final TopicHandler<T> handler;
    private final InstantSource clock;
    private final ConsumerLoop loop;

    /** The offset of the next record in each partition, if the handler needs every record. */
    private final Map<TopicPartition, Long> unread = new HashMap<>();

    /** @param schemas where other versions of the record are looked up */
    public TopicFollower(Subject<T> subject, SchemaSource schemas, TopicHandler<T> handler, InstantSource clock) {
        this.subject = subject;
        this.codec = RecordCodec.of(subject.type(), schemas);
        this.handler = handler;
        this.clock = clock;
        this.loop = new ConsumerLoop(
                new ConsumerLoop.Settings(
                        longPolling(subject.client()),
                        Duration.ZERO,
                        "topic '" + subject.topic() + "' cannot be followed"),
                this::follow);
    }

    /** Of a consumer that follows without a group: what comes within a tenth of a second comes in one answer. */
    public static Map<String, Object> properties(Map<String, String> client) {
        Map<String, Object> properties = new HashMap<>(client);
        properties.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
        properties.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        properties.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
        properties.putIfAbsent(ConsumerConfig.METADATA_MAX_AGE_CONFIG, 60_000);
        properties.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, 100);
        properties.put(ConsumerConfig.FETCH_MIN_BYTES_CONFIG, 64 * 1024);
        return properties;
    }

    private static Map<String, Object> longPolling(Map<String, String> client) {
        Map<String, Object> properties = properties(client);
        properties.put(ConsumerConfig.FETCH_MIN_BYTES_CONFIG, 1);
        properties.putIfAbsent(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, MAX_RECORDS_PER_POLL);
        // A client that waits less than Kafka would take every quiet fetch for a failure.
        long wait = Optional.ofNullable(client.get(ConsumerConfig.REQUEST_TIMEOUT_MS_CONFIG))
                .map(timeout -> Math.min(Long.parseLong(timeout.strip()) / 2, QUIET_FETCH.toMillis()))
                .orElse(QUIET_FETCH.toMillis());
        properties.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, (int) wait);
        return properties;
    }

    /** Until the thread is interrupted or {@link #stop} is called. */
    @Override
    public void run() {
        loop.run();
    }

    /** As {@link #run}; the first callback follows each poll, and the second each failure. */
    public void runObserved(Runnable onProgress, Runnable onFailure) {
        loop.runObserved(onProgress, onFailure);
    }

    /** Ends it within a poll; any thread may call it. */
    public void stop() {
        loop.stop();
    }

    private void follow(ConsumerLoop own, KafkaConsumer<byte[], byte[]> consumer) {
        List<TopicPartition> partitions = partitions(consumer, subject.topic());
        consumer.assign(partitions);
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions, ASK_TIMEOUT);
        seek(consumer, partitions, ends);
        if (handler.needsEveryRecord()) {
            rewindToUnread(consumer, partitions);
        }
        if (subject.lookback().equals(FROM_THE_BEGINNING)) {
            TopicChecks.reportUnlessCompacted(subject.client(), subject.topic(), ASK_TIMEOUT);
        }
        handler.begin();
        if (own.markConnected()) {
            LOG.info("topic '{}' is followed again", subject.topic());
        }
        boolean caughtUp = false;
        while (!own.isOver() && !hasGrown(consumer, partitions.size())) {
            ConsumerRecords<byte[], byte[]> records = consumer.poll(caughtUp ? POLL : CATCH_UP_POLL);
            records.forEach(this::accept);
            if (handler.needsEveryRecord()) {
                records.nextOffsets().forEach((partition, next) -> unread.put(partition, next.offset()));
            }
            if (!caughtUp
                    && ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue())) {
                caughtUp = true;
                handler.caughtUp();
            }
            handler.polled();
            own.markConnected();
            if (caughtUp && !records.isEmpty() && records.count() < MAX_RECORDS_PER_POLL) {
                own.rest(handler.gathering());
            }
        }
    }

    /**
     * All partitions of a topic, as Kafka has them.
     *
     * @throws KafkaException if there is no such topic
     */
    public static List<TopicPartition> partitions(Consumer<byte[], byte[]> consumer, String topic) {
        List<PartitionInfo> known = consumer.partitionsFor(topic, ASK_TIMEOUT);
        if (known == null || known.isEmpty()) {
            throw new KafkaException("the topic does not exist; run 'foreshard init'");
        }
        return known.stream()
                .map(info -> new TopicPartition(info.topic(), info.partition()))
                .toList();
    }

    /** Answered from what the consumer knows, which it renews every minute. */
    private boolean hasGrown(Consumer<byte[], byte[]> consumer, int partitions) {
        boolean grown = consumer.partitionsFor(subject.topic(), ASK_TIMEOUT).size() > partitions;
        if (grown) {
            LOG.info("topic '{}' has new partitions and is read again", subject.topic());
        }
        return grown;
    }

    private void seek(
            Consumer<byte[], byte[]> consumer, List<TopicPartition> partitions, Map<TopicPartition, Long> ends) {
        long since = clock.millis() - subject.lookback().toMillis();
        if (since <= 0) {
            consumer.seekToBeginning(partitions);
            return;
        }
        Map<TopicPartition, Long> times = new HashMap<>();
        partitions.forEach(partition -> times.put(partition, since));
        Map<TopicPartition, OffsetAndTimestamp> offsets = consumer.offsetsForTimes(times, ASK_TIMEOUT);
        for (TopicPartition partition : partitions) {
            OffsetAndTimestamp found = offsets.get(partition);
            consumer.seek(partition, found == null ? ends.getOrDefault(partition, 0L) : found.offset());
        }
    }

    /**
     * Goes back to the first record that was not handed over, as far as Kafka still has it. A look-back alone would miss the records that their producers have kept
     * during an outage, because these carry the time at which they were first sent.
     */
    private void rewindToUnread(Consumer<byte[], byte[]> consumer, List<TopicPartition> partitions) {
        Map<TopicPartition, Long> beginnings = consumer.beginningOffsets(partitions, ASK_TIMEOUT);
        for (TopicPartition partition : partitions) {
            long next = unread.merge(partition, consumer.position(partition, ASK_TIMEOUT), Math::min);
            consumer.seek(partition, Math.max(next, beginnings.getOrDefault(partition, 0L)));
        }
    }

    private void accept(ConsumerRecord<byte[], byte[]> from) {
        if (from.value() == null) {
            if (from.key() != null) {
                handler.removed(from.key());
            }
            return;
        }
        codec.tryDecode(from.value(), from.headers())
                .ifDecodedOrElse(value -> handle(from, value), rejected -> refuse(from, rejected.detail()));
    }

    /** A record that makes no sense must not keep us from the next one. */
    private void handle(ConsumerRecord<byte[], byte[]> from, T value) {
        try {
            handler.accept(value);
        } catch (IllegalArgumentException e) {
            refuse(from, String.valueOf(e.getMessage()));
        }
    }

    private void refuse(ConsumerRecord<byte[], byte[]> from, String reason) {
        String key = from.key() == null ? "" : new String(from.key(), UTF_8);
        LOG.warn(
                "record {} of topic '{}' with key '{}' has no effect: {}",
                from.offset(),
                subject.topic(),
                visible(key),
                visible(reason));
    }

    /** A key comes from outside, and must not begin a new line of the log or change the terminal. */
    private static String visible(String text) {
        return INVISIBLE
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(
                        String.format("\\u%04x", found.group().codePointAt(0))));
    }
}
