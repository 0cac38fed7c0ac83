package io.foreshard.sidecar.changes;

import io.foreshard.core.store.ChangeLogPage;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.partitions.Trimming;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.schemas.ChangeKind;
import io.foreshard.schemas.ItemChange;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.topics.ReliableProducer;
import io.foreshard.sidecar.items.ChangePartitioner;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes one partition's change log to Kafka. A heartbeat is sent only after Kafka has every change before it, so a publisher that
 * dies, stalls or runs twice causes cache misses, never stale answers. A new leader begins with what the log still holds: everything that
 * was trimmed had been published or {@linkplain #announceGap announced as a gap}, and a repeated change does no harm. Belongs to one thread.
 */
public final class ChangePublisher {

    private static final Logger LOG = LoggerFactory.getLogger(ChangePublisher.class);
    private static final int PAGE = 1000;

    /** A pause follows even if more changes wait, so a round has to be much longer than that pause. */
    private static final int MAX_PAGES = 80;

    /** How long published changes stay in the log of the store, for its other readers. */
    private static final Duration RETENTION = Duration.ofMinutes(1);

    /** A log that stands still for longer is reported. */
    private static final Duration STANDSTILL = Duration.ofSeconds(5);

    /** Between two looks at a log that stands still: each of them reads all that waits to be published. */
    private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

    /** After which a page counts as not sent. */
    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(5);

    /** Two names are needed, because a follower that has not seen a name of the store yet takes the first one for granted. */
    private static final List<String> SERVERS_OF_A_GAP = List.of("gap-begin", "gap-end");

    /** @param changes how many were published up to there */
    private record Position(long sequence, long changes, long atMillis) {}

    private static final Position START = new Position(0, 0, 0);

    private final PartitionStore store;
    private final ReliableProducer producer;
    private ChangePartitioner partitioner = new ChangePartitioner(1);
    private final String topic;
    private final InstantSource clock;
    private final RecordCodec<ItemChange> codec = RecordCodec.of(ItemChange.class);
    private final Deque<Position> published = new ArrayDeque<>();
    private final LimitedLog standstills = LimitedLog.oncePer(Duration.ofMinutes(1), LOG);
    private String server = "";
    private long standsAtMillis;
    private long standsSinceNanos = System.nanoTime();
    private long pausedUntilNanos = System.nanoTime();
    private long position;
    private long watermark;
    private long heartbeatAtMillis;
    private long publishedChanges;
    private Position trimmable = START;
    private long trimmedChanges;
    private long trimmedAtMillis;

    public ChangePublisher(PartitionStore store, ReliableProducer producer, String topic, InstantSource clock) {
        this.store = store;
        this.producer = producer;
        this.topic = topic;
        this.clock = clock;
    }

    /** Starts from the beginning of the log: another process may have led meanwhile. */
    public void lead() {
        position = 0;
        watermark = 0;
        heartbeatAtMillis = 0;
        published.clear();
        publishedChanges = 0;
        trimmable = START;
        trimmedChanges = 0;
        trimmedAtMillis = clock.millis();
    }

    /** Publishes new changes, and the watermark when it is due. After a failure, which it throws, the next call tries again. */
    public void publish(PublishingPace pace) throws InterruptedException {
        if (System.nanoTime() - pausedUntilNanos < 0) {
            return;
        }
        try {
            publishPages(pace);
            trimIfDue(pace);
        } catch (KafkaException | ExecutionException | TimeoutException e) {
            throw new CompletionException(e);
        }
    }

    /**
     * Warns the followers of the log's open gap, if it has one, and then lets publishers pass it. This needs no election. The heartbeats name other servers,
     * since followers then distrust their earlier copies of this partition, and of no other.
     */
    public void announceGap(Trimming trimming) throws InterruptedException {
        OptionalLong gap = trimming.backlog().gap();
        if (gap.isEmpty()) {
            return;
        }
        try {
            partitioner = new ChangePartitioner(producer.partitions(topic));
            for (String name : SERVERS_OF_A_GAP) {
                sendHeartbeat(0, 0, name);
            }
        } catch (KafkaException | ExecutionException | TimeoutException e) {
            throw new CompletionException(e);
        }
        trimming.closeGap(gap.getAsLong());
        LOG.info("announced the gap in the change log of partition '{}'", store.id());
    }

    private void publishPages(PublishingPace pace) throws InterruptedException, ExecutionException, TimeoutException {
        partitioner = new ChangePartitioner(producer.partitions(topic));
        for (int i = 0; i < MAX_PAGES; i++) {
            ChangeLogPage page = store.changesSince(position, PAGE);
            if (!page.server().equals(server)) {
                startAnew(page.server());
                return;
            }
            send(page.entries().stream().map(this::change).toList());
            position = page.nextSequence();
            publishedChanges += page.entries().size();
            if (!page.full()) {
                endRound(page, pace);
                return;
            }
        }
    }

    /** Ends a round, and sends a heartbeat if one is due. A longer pause follows a round without changes, so that round sends its heartbeat early. */
    private void endRound(ChangeLogPage last, PublishingPace pace)
            throws InterruptedException, ExecutionException, TimeoutException {
        watchProgress(last.asOfMillis());
        if (last.entries().isEmpty()) {
            CurrentTask.reportIdle();
            heartbeatIfDue(last.asOfMillis(), pace.heartbeat().dividedBy(2));
        } else {
            heartbeatIfDue(last.asOfMillis(), pace.heartbeat());
        }
    }

    /**
     * Slows the reading down while the change log stands still, and warns if that lasts. PostgreSQL shows changes only up to the oldest transaction that is
     * open, in any of its databases.
     */
    private void watchProgress(long asOfMillis) {
        long now = System.nanoTime();
        if (asOfMillis != standsAtMillis) {
            standsAtMillis = asOfMillis;
            standsSinceNanos = now;
            return;
        }
        long still = now - standsSinceNanos;
        pausedUntilNanos = now + Math.min(still / 10, MAX_PAUSE.toNanos());
        if (still > STANDSTILL.toNanos()) {
            standstills.warn(
                    "the change log of partition '{}' has stood still for {} s, so its items are not served from caches; the"
                            + " store {}",
                    store.id(),
                    still / 1_000_000_000,
                    String.join("; it ", store.warnings()));
        }
    }

    /**
     * Begins the publishing anew for another server. The numbers of another server may be lower, or have passed those of the one before without their
     * entries having been read.
     */
    private void startAnew(String next) {
        lead();
        store.trim(0); // a copied log may hold entries from the future
        server = next; // last: if that fails, it is done again
    }

    private ProducerRecord<byte[], byte[]> change(ChangeLogPage.Entry entry) {
        ItemChange change = ItemChange.newBuilder()
                .setPartition(store.id().name())
                .setKind(entry.kind() == ChangeLogPage.Kind.WRITE ? ChangeKind.WRITE : ChangeKind.FREEZE)
                .setCustomerId(entry.item().customerId())
                .setItemId(entry.item().itemId())
                .setEpoch(entry.epoch())
                .setVersion(entry.version())
                .setSequence(entry.sequence())
                .setWatermark(watermark)
                .setStreams(partitioner.count())
                .build();
        int stream = partitioner.of(entry.item().customerId());
        return new ProducerRecord<>(topic, stream, RecordKeys.of(change), codec.encode(change));
    }

    private void heartbeatIfDue(long asOfMillis, Duration interval)
            throws InterruptedException, ExecutionException, TimeoutException {
        long now = clock.millis();
        if (now - heartbeatAtMillis < interval.toMillis()) {
            return;
        }
        sendHeartbeat(position, asOfMillis, server);
        watermark = asOfMillis;
        heartbeatAtMillis = now;
        published.add(new Position(position, publishedChanges, now));
    }

    private void sendHeartbeat(long sequence, long asOfMillis, String serverName)
            throws InterruptedException, ExecutionException, TimeoutException {
        ItemChange heartbeat = ItemChange.newBuilder()
                .setPartition(store.id().name())
                .setKind(ChangeKind.HEARTBEAT)
                .setEpoch(0)
                .setVersion(0)
                .setSequence(sequence)
                .setWatermark(asOfMillis)
                .setStreams(partitioner.count())
                .setServer(serverName)
                .build();
        byte[] value = codec.encode(heartbeat);
        send(IntStream.range(0, partitioner.count())
                .mapToObj(stream -> new ProducerRecord<>(topic, stream, RecordKeys.of(heartbeat), value))
                .toList());
    }

    /** Sends all of them, and then waits until Kafka has them. */
    private void send(List<ProducerRecord<byte[], byte[]>> records)
            throws InterruptedException, ExecutionException, TimeoutException {
        for (Future<?> sent : records.stream().map(producer::send).toList()) {
            sent.get(SEND_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Removes published entries from the log if that is due. A busy log is trimmed in small steps, because heartbeats wait meanwhile. An idle one is still
     * trimmed, since that also forgets old receipts.
     */
    private void trimIfDue(PublishingPace pace) {
        long now = clock.millis();
        while (published.size() > 1 && published.element().atMillis() < now - RETENTION.toMillis()) {
            trimmable = published.remove();
        }
        if (trimmable.changes() - trimmedChanges >= PAGE
                || now - trimmedAtMillis >= pace.trim().toMillis()) {
            // These come first, so that a store that refuses is not asked in every round.
            trimmedChanges = trimmable.changes();
            trimmedAtMillis = now;
            store.trim(trimmable.sequence());
        }
    }
}
