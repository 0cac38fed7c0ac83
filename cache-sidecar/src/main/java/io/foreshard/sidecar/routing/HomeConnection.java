package io.foreshard.sidecar.routing;

import io.foreshard.core.access.Routing;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.Reachability;
import io.foreshard.runtime.Callbacks;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.sidecar.memory.ByteBudget;
import io.foreshard.sidecar.memory.HeapShare;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends operations to one partition. It has its own threads and queues, so that a slow home does not delay the items of others. Nothing waits for a home
 * that is down by its {@link Reachability}. Thread-safe.
 */
final class HomeConnection implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(HomeConnection.class);
    private static final AtomicLong CALLS = new AtomicLong();
    private static final int GROUPS_PER_BATCH = 256;
    private static final String SEE_LOG = "see the sidecar's log";

    /** Writes that share a call are limited to this size by {@link HomeRequest.Write#size}, because the first of them waits for the last. */
    private static final long INTERACTIVE_BATCH_BYTES = 128 << 10;

    private static final long PIPELINE_BATCH_BYTES = WriteSequence.MAX_BATCH_BYTES;

    private final PartitionStore store;
    private final HomeRouter homes;
    private final RouterSettings settings;
    private final HomeWriter writer;
    private final BatchWorkerPool<List<HomeRequest.Read>> reads;
    private final BatchWorkerPool<HomeRequest.Write> interactive;
    private final BatchWorkerPool<HomeRequest.Write> pipelined;
    private final Reachability reachability;

    /** The batch that each thread of the worker pools is working on. */
    private final Map<Thread, List<? extends HomeRequest<?>>> inFlight = new ConcurrentHashMap<>();

    /** A store's errors go to the log, because clients get no details of them. */
    private final LimitedLog warnings = LimitedLog.oncePer(Duration.ofSeconds(10), LOG);

    HomeConnection(PartitionStore store, RouterSettings settings, HomeRouter homes) {
        this.store = store;
        this.homes = homes;
        this.settings = settings;
        String name = store.id().name();
        this.reachability = settings.reachability().apply(store.id());
        this.writer = new HomeWriter(store, settings, homes, reachability, warnings);
        this.reads = new BatchWorkerPool<>(
                "read-" + name, settings.readers(), settings.maxQueued(), GROUPS_PER_BATCH, this::readGroups);
        int forPipelines = Math.max(1, settings.writers() / 3);
        this.interactive =
                writes("write-" + name, Math.max(1, settings.writers() - forPipelines), INTERACTIVE_BATCH_BYTES);
        this.pipelined = writes("write-more-" + name, forPipelines, PIPELINE_BATCH_BYTES);
        reachability.onDown(this::abandonAll);
    }

    private BatchWorkerPool<HomeRequest.Write> writes(String name, int threads, long maxBatch) {
        ToLongFunction<HomeRequest.Write> size = write -> write.goesAlone() ? maxBatch : write.size();
        return new BatchWorkerPool<>(name, threads, settings.maxQueued(), maxBatch, size, this::writeBatch)
                .committingInGroups();
    }

    /** Fails the requests now, so that their clients need not wait until the calls time out. A write that is in flight may still take effect. */
    private void abandonAll() {
        inFlight.values().forEach(batch -> batch.forEach(request -> homes.giveUp(request, Routing.Reason.UNKNOWN, "")));
        reads.drain().forEach(group -> group.forEach(homes.answers()::onHomeDown));
        interactive.drain().forEach(homes.answers()::onHomeDown);
        pipelined.drain().forEach(homes.answers()::onHomeDown);
    }

    void read(List<HomeRequest.Read> group) {
        if (reachability.isDown()) {
            group.forEach(homes.answers()::onHomeDown);
        } else if (!reads.offer(List.copyOf(group))) {
            group.forEach(this::queueIsFull);
        }
    }

    void write(HomeRequest.Write write) {
        if (reachability.isDown()) {
            homes.answers().onHomeDown(write);
        } else if (write.isInteractive() ? !interactive.offer(write) : !pipelined.offer(write)) {
            queueIsFull(write);
        }
    }

    int depth() {
        return reads.depth() + interactive.depth() + pipelined.depth();
    }

    Reachability reachability() {
        return reachability;
    }

    /**
     * Refuses a new request immediately. A repeated request waits for another turn, and so does one of a pipeline, whose client cannot send much more
     * meanwhile.
     */
    private void queueIsFull(HomeRequest<?> request) {
        String full = "too many operations are waiting for it";
        boolean canWait = request instanceof HomeRequest.Write write && !write.isInteractive();
        if (request.attempts() == 0 && !canWait) {
            homes.giveUp(request, Routing.Reason.OVERLOADED, full);
        } else {
            homes.answers().onFailure(request, new StoreException(StoreException.Code.OVERLOADED, full, null));
        }
    }

    private void readGroups(List<List<HomeRequest.Read>> groups) {
        List<HomeRequest.Read> all = new ArrayList<>();
        groups.forEach(all::addAll);
        Deque<HomeRequest.Read> unread = new ArrayDeque<>(all);
        long charged = 0;
        inFlight.put(Thread.currentThread(), all);
        try {
            while (!unread.isEmpty()) {
                charged += readNext(unread);
            }
        } catch (Error e) {
            all.forEach(read -> homes.giveUp(read, Routing.Reason.BROKEN, SEE_LOG));
            throw e;
        } finally {
            inFlight.remove(Thread.currentThread());
            homes.loaded().giveBack(charged);
        }
    }

    /** Answers as many reads as one call brings, and returns the bytes that their values have taken from the budget. */
    private long readNext(Deque<HomeRequest.Read> unread) {
        List<HomeRequest.Read> batch = Stream.generate(unread::remove)
                .limit(Math.min(unread.size(), PartitionStore.MAX_READS))
                .filter(homes::isInTime)
                .toList();
        if (batch.isEmpty()) {
            return 0;
        }
        long askedAtMillis = homes.nowMillis();
        long askedAtNanos = System.nanoTime();
        LongAdder charged = new LongAdder();
        try {
            List<PartitionStore.Located> located = batch.stream()
                    .map(read -> new PartitionStore.Located(
                            read.key().item(), read.home().epoch(), read.question.purpose(), read.question.probes()))
                    .toList();
            List<ReadOutcome> outcomes =
                    reachability.request(() -> store.readUpTo(located, HeapShare.ONE_READ.bytes()));
            if (outcomes.isEmpty()) {
                throw new IllegalStateException("it has answered none of " + batch.size() + " reads");
            }
            long asOfMillis = store.clock().notAhead(askedAtMillis, askedAtNanos);
            long call = CALLS.incrementAndGet();
            AnswerBatch.run(() -> {
                for (int i = 0; i < outcomes.size(); i++) {
                    charged.add(answer(batch.get(i), outcomes.get(i), asOfMillis, call));
                }
            });
            // The latest go first, so that another client's small read does not wait for all of a pipeline's large
            // values.
            batch.subList(outcomes.size(), batch.size()).forEach(unread::addFirst);
        } catch (StoreException e) {
            warnings.warn("partition '{}' failed: {}", store.id(), e.getMessage());
            batch.forEach(read -> homes.answers().onFailure(read, e));
        } catch (RuntimeException e) {
            batch.forEach(read -> homes.answers().onDefect(read, e));
        }
        return charged.sum();
    }

    private long answer(HomeRequest.Read read, ReadOutcome outcome, long asOfMillis, long call) {
        long bytes = outcome instanceof ReadOutcome.Answered answered
                ? ByteBudget.counted(answered.value().map(ItemValue::weight).orElse(0L))
                : 0;
        if (!homes.loaded().take(bytes)) {
            read.result().completeExceptionally(HomeException.noRoom());
            return 0;
        }
        homes.answers().onRead(read, outcome, asOfMillis, call);
        if (bytes > 0 && read.othersEnded != null) {
            Callbacks.whenDone(
                    read.othersEnded, (ended, failure) -> homes.loaded().giveBack(bytes));
            return 0;
        }
        return bytes;
    }

    /** Sends a batch of writes. An error can strike after the store has applied a write, so its client must not be answered that nothing was done. */
    private void writeBatch(List<HomeRequest.Write> batch) {
        inFlight.put(Thread.currentThread(), List.copyOf(batch));
        try {
            writer.write(batch);
        } catch (Error e) {
            batch.forEach(write -> homes.giveUp(write, Routing.Reason.UNKNOWN, SEE_LOG));
            throw e;
        } finally {
            inFlight.remove(Thread.currentThread());
        }
    }

    HomeWriter writer() {
        return writer;
    }

    @Override
    public void close() {
        reads.close();
        interactive.close();
        pipelined.close();
    }
}
