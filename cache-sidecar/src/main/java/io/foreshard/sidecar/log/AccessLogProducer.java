package io.foreshard.sidecar.log;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.TimeScale;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.runtime.RunningTask;
import io.foreshard.runtime.Supervisor;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.Operation;
import io.foreshard.schemas.ServedBy;
import io.foreshard.schemas.codec.CopyHeader;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.TimeToLiveHeader;
import io.foreshard.schemas.topics.ReliableProducer;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.Tier;
import io.foreshard.sidecar.memory.ByteBudget;
import io.foreshard.sidecar.memory.HeapShare;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends access events to Kafka, up to a rate limit, through a bounded buffer; what does not fit is dropped and counted. The first event after a quiet time
 * leaves immediately. Further ones are collected during a {@link BatchPause}. Thread-safe.
 */
public final class AccessLogProducer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AccessLogProducer.class);
    private static final int MAX_PENDING = 100_000;

    /** What an entry takes on the heap besides its key. */
    private static final int ENTRY_BYTES = 80;

    private static final int MAX_COLLECTED = 5_000;
    private static final int BATCH = 500;
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final long CLOSE_MILLIS = 1000;
    private static final Duration KAFKA_POLL = Duration.ofMillis(100);

    /**
     * One access of a client.
     *
     * @param micros how long the client waited
     * @param endMillis the clock time at which the item ends: 0 if it has no value, and {@link ItemCopy#NEVER} if it does not expire
     */
    public record Access(Key key, boolean write, Tier tier, long bytes, long micros, long endMillis, CopyHeader copy) {

        public Access(Key key, boolean write, Tier tier, long bytes, long micros, long endMillis) {
            this(key, write, tier, bytes, micros, endMillis, CopyHeader.NONE);
        }
    }

    private record Entry(Access access, long atMillis) {

        long timeToLiveMillis() {
            return access.endMillis() == ItemCopy.NEVER ? TimeToLiveHeader.UNLIMITED : access.endMillis() - atMillis;
        }
    }

    private final ReliableProducer producer;
    private final String topic;
    private final Region region;
    private final TimeScale timeScale;
    private final BlockingQueue<Entry> waiting;
    private final ByteBudget memory = new ByteBudget(HeapShare.ACCESSES.bytes());
    private final RateLimit rateLimit;
    private final RunningTask task;
    private final RecordCodec<AccessEvent> codec = RecordCodec.of(AccessEvent.class);
    private final LongAdder dropped = new LongAdder();
    private final LongAdder sent = new LongAdder();
    private final LimitedLog refusals = LimitedLog.oncePer(Duration.ofMinutes(1), LOG);
    private final AtomicBoolean refused = new AtomicBoolean();
    private volatile BatchPause pause = new BatchPause(MAX_COLLECTED);
    private volatile boolean closed;

    /**
     * @param producer is closed by the caller, and may block the log's own thread
     * @param perSecond the maximum rate of events; further ones are dropped and counted
     */
    public AccessLogProducer(
            ReliableProducer producer,
            String topic,
            Region region,
            TimeScale timeScale,
            int perSecond,
            Supervisor supervisor) {
        this.producer = producer;
        this.topic = topic;
        this.region = region;
        this.timeScale = timeScale;
        this.waiting = new ArrayBlockingQueue<>(MAX_PENDING);
        this.rateLimit = new RateLimit(perSecond);
        this.task = supervisor.startLoop("access-log", this::run, this::stop);
    }

    /** Returns how many of these accesses may be added, and counts the others as dropped. Never blocks. */
    public int admit(int wanted, long nowMillis) {
        int admitted = rateLimit.take(wanted, nowMillis);
        if (admitted < wanted) {
            dropped.add((long) wanted - admitted);
        }
        return admitted;
    }

    /** Adds an access that was admitted. Never blocks. */
    public void add(Access access, long atMillis) {
        if (!memory.take(weightOf(access))) {
            dropped.increment();
        } else if (!waiting.offer(new Entry(access, atMillis))) {
            memory.giveBack(weightOf(access));
            dropped.increment();
        }
        pause.note(access);
    }

    private static long weightOf(Access access) {
        return (long) ENTRY_BYTES + access.key().weight();
    }

    public long dropped() {
        return dropped.sum();
    }

    public long sent() {
        return sent.sum();
    }

    /** Returns how many events are not sent yet. */
    public int depth() {
        return waiting.size();
    }

    private void run() {
        try {
            while (!closed && !producer.awaitOpen(KAFKA_POLL)) {}
            sendAll();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void sendAll() throws InterruptedException {
        List<Entry> batch = new ArrayList<>(BATCH);
        Duration longestPause = timeScale.interval(PAUSE, BatchPause.MINIMUM);
        boolean over = false;
        while (!over) {
            pause = new BatchPause(MAX_COLLECTED); // It has to hear of every access that this round leaves behind.
            boolean last = closed;
            try {
                take(batch, last ? Duration.ZERO : PAUSE);
                boolean full = batch.size() == BATCH;
                send(batch);
                reportToTask();
                over = last && !full;
                if (!full && !last && !batch.isEmpty()) {
                    pause.await(longestPause);
                }
            } catch (RuntimeException e) {
                LOG.error("sending access events failed; continuing", e);
                CurrentTask.reportFailure();
            }
            batch.clear();
        }
    }

    private void take(List<Entry> batch, Duration timeout) throws InterruptedException {
        Entry first = waiting.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
        if (first != null) {
            batch.add(first);
            waiting.drainTo(batch, BATCH - 1);
            memory.giveBack(
                    batch.stream().mapToLong(entry -> weightOf(entry.access())).sum());
        }
    }

    private void stop() {
        closed = true;
        pause.shorten();
    }

    private void reportToTask() {
        if (refused.getAndSet(false)) {
            CurrentTask.reportFailure();
        } else {
            CurrentTask.reportProgress();
        }
    }

    /** Counts an event that Kafka has taken or refused. It may run on a thread of the producer. */
    private void count(@Nullable Exception failure) {
        if (failure == null) {
            sent.increment();
        } else {
            dropped.increment();
            refusals.warn("Kafka does not take access events: {}", failure.getMessage());
            refused.set(true);
        }
    }

    private void send(List<Entry> entries) {
        for (Entry entry : entries) {
            ItemId item = entry.access().key().item();
            byte[] value = codec.encode(event(entry, item));
            var record = new ProducerRecord<>(topic, RecordKeys.ofCustomer(item.customerId()), value);
            TimeToLiveHeader.write(record.headers(), entry.timeToLiveMillis());
            entry.access().copy().write(record.headers());
            try {
                var _ = producer.send(record, (metadata, failure) -> count(failure));
            } catch (KafkaException e) {
                count(e);
            }
        }
    }

    private AccessEvent event(Entry entry, ItemId item) {
        Access access = entry.access();
        return new AccessEvent(
                item.customerId(),
                item.itemId(),
                timeScale.toEventMillis(entry.atMillis()),
                region.name(),
                access.write() ? Operation.WRITE : Operation.READ,
                access.bytes(),
                access.micros(),
                ServedBy.valueOf(access.tier().name()));
    }

    /** Sends what is in the buffer, for a second at most. */
    @Override
    public void close() {
        try {
            task.close(Duration.ofMillis(CLOSE_MILLIS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
