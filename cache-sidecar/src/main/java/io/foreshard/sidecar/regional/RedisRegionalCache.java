package io.foreshard.sidecar.regional;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.configuration.CacheConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.prefetch.StandingRule;
import io.foreshard.core.store.Bytes;
import io.foreshard.partitions.redis.ReadCounts;
import io.foreshard.runtime.Callbacks;
import io.foreshard.runtime.Task;
import io.foreshard.sidecar.items.ChangeLogWatermarks;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.items.RegionalCache.Found;
import io.foreshard.sidecar.log.RateLimit;
import io.foreshard.sidecar.memory.HeapShare;
import io.foreshard.sidecar.routing.BatchWorkerPool;
import io.foreshard.sidecar.transport.EventLoops;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.util.concurrent.FastThreadLocal;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uses the region's Redis as a cache. Each event loop reads over its own connection, and fills, invalidations and purges wait in bounded queues. Redis is
 * skipped while it does not answer. The local cache's floors and watermarks check what Redis returns like any other copy. Only {@link #recall} relies on
 * the invalidations, so those that Redis has missed are repeated. Thread-safe; only closing blocks the caller.
 */
public final class RedisRegionalCache implements RegionalCache {

    /** A fill may take this long from its read to its write. */
    static final byte[] MARKER_MILLIS = "15000".getBytes(US_ASCII);

    private static final int MAX_CHANGES = 50_000;
    private static final int CHANGES_PER_BATCH = 256;

    /** The copies that wait to be written may take this many bytes. */
    private static final long MAX_WAITING_BYTES = Math.min(64 << 20, HeapShare.FILLS.bytes());

    /** One command carries at most this many bytes of copies, so that Redis can take them within the timeout. */
    private static final long BYTES_PER_FILL = 1 << 20;

    private static final long FLUSH_MILLIS = 2000;

    /** Writes of distant items are noted at most this often per second, so that a flood of writes does not hold up the fills. */
    private static final int MINOR_USES_PER_SECOND = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(RedisRegionalCache.class);

    private final CacheEntryCodec entries;
    private final ChangeLogWatermarks watermarks;
    private final InstantSource clock;
    private final RegionalRedis redis;
    private final List<RegionalReads> reads;
    private final FastThreadLocal<RegionalReads> readsOfThisThread = new FastThreadLocal<>();
    private final RegionalCacheMetrics metrics;
    private final RedisCircuitBreaker breaker;
    private final BatchWorkerPool<Change> changes;
    private final RegionalPurges purges;
    private final AtomicLong waitingBytes = new AtomicLong();
    private final RateLimit minorUses = new RateLimit(MINOR_USES_PER_SECOND);
    private final MissedInvalidations missed;

    private final Map<ReadCounts.Kind, AtomicLong> unreportedReads = new ConcurrentHashMap<>();
    private volatile @Nullable StandingIndex standing;

    sealed interface Change {
        record Filling(ItemCopy copy, Bytes token) implements Change {}

        record Invalidation(Key key, ItemVersion itemVersion, boolean closing) implements Change {}

        record Usage(Use use) implements Change {}

        /** Sends the local uses that have gathered. */
        record CatchUp() implements Change {}

        /** Completes with whether Redis has taken all earlier invalidations. */
        record Barrier(CompletableFuture<Boolean> passed) implements Change {}
    }

    /**
     * @param loops the event loops that read; the caller closes them
     * @param timer runs the probes while Redis is down, each of which blocks until its timeout
     */
    public RedisRegionalCache(
            CacheConfiguration cache,
            ChangeLogWatermarks watermarks,
            MeterRegistry registry,
            EventLoops loops,
            ScheduledExecutorService timer,
            InstantSource clock) {
        this.entries = new CacheEntryCodec(watermarks::of);
        this.watermarks = watermarks;
        this.clock = clock;
        this.redis = new RegionalRedis(cache, loops);
        this.metrics = new RegionalCacheMetrics(registry);
        this.breaker = new RedisCircuitBreaker(redis, timer);
        metrics.watch(breaker);
        this.reads = loops.all().stream()
                .map(loop -> new RegionalReads(loop, redis, entries, breaker, metrics))
                .toList();
        this.missed = new MissedInvalidations(clock);
        this.changes = new BatchWorkerPool<>("regional-change", 1, MAX_CHANGES, CHANGES_PER_BATCH, this::changeAll);
        this.purges = new RegionalPurges(this::call, metrics, timer);
        reads.forEach(own -> own.loop().execute(() -> {
            readsOfThisThread.set(own);
            var _ = own.connection(); // ahead of the first read
        }));
    }

    @Override
    public void read(Key key, Consumer<Found> then) {
        read(key, RegionalReads.OnMiss.LEAVE_MARKER, then);
    }

    @Override
    public void readWithoutMarker(Key key, Consumer<Found> then) {
        read(key, RegionalReads.OnMiss.LEAVE_NOTHING, then);
    }

    private void read(Key key, RegionalReads.OnMiss onMiss, Consumer<Found> then) {
        RegionalReads own = readsOfThisThread.getIfExists();
        if (own != null) {
            own.read(key, onMiss, then);
        } else {
            RegionalReads other = reads.get(Math.floorMod(key.hashCode(), reads.size()));
            other.loop().execute(() -> other.read(key, onMiss, then));
        }
    }

    /**
     * Turns standing copies on.
     *
     * @param wanted whether policies, key rules and the control group allow one
     */
    public StandingIndex keepStanding(StandingRule rule, Predicate<ItemId> wanted) {
        StandingIndex index = new StandingIndex(redis, rule, wanted, clock);
        standing = index;
        return index;
    }

    @Override
    public void used(Use use) {
        StandingIndex index = standing;
        if (index == null) {
            return;
        }
        if (!use.isFar()) {
            index.localUses().add(use.key());
        } else if (use.isRead() || minorUses.take(1, clock.millis()) == 1) {
            var _ = change(new Change.Usage(use));
        }
    }

    /** Notes that an item leaves the region. The {@code CacheInvalidator} may already have processed the move before the note of a recent use has reached Redis. */
    @Override
    public void leaving(Key key) {
        StandingIndex index = standing;
        if (index != null && index.localUses().remove(key)) {
            used(new Use(key, /* isFar= */ true, /* isRead= */ false));
        }
    }

    @Override
    public boolean wouldKeep(ItemCopy copy) {
        StandingIndex index = standing;
        return index != null && index.rule().fits(copy.size());
    }

    /** Asks Redis until when this copy was current. Call it on the event loop that has found the copy. */
    @Override
    public void confirm(Found found, long keepUntilMillis, Consumer<Found> then) {
        StandingIndex index = standing;
        RegionalReads own = readsOfThisThread.getIfExists();
        if (index == null || own == null) {
            then.accept(found);
            return;
        }
        ItemCopy copy = Objects.requireNonNull(found.copy());
        // Redis returns the value again, so the callback does not hold on to this possibly large copy.
        Key key = copy.key();
        Found withoutCopy = new Found(null, found.token());
        Callbacks.onSuccess(
                own.connection()
                        .send(index.confirming(copy, watermarks.partitioner(), keepUntilMillis))
                        .thenApply(reply -> entries.decode(key, reply.get(0)))
                        .exceptionally(failure -> {
                            metrics.failures.increment();
                            return withoutCopy;
                        }),
                then);
    }

    @Override
    public CompletableFuture<Optional<ItemCopy>> recall(Key key) {
        StandingIndex index = standing;
        RegionalReads any = reads.get(Math.floorMod(key.hashCode(), reads.size()));
        return barrier()
                .thenCompose(passed -> passed && index != null
                        ? any.recall(key, index.recalling(key))
                        : CompletableFuture.completedFuture(Optional.empty()));
    }

    @Override
    public void countRead(ReadCounts.Kind kind) {
        unreportedReads.computeIfAbsent(kind, any -> new AtomicLong()).incrementAndGet();
    }

    @Override
    public CompletableFuture<Boolean> flush() {
        return barrier().completeOnTimeout(false, FLUSH_MILLIS, TimeUnit.MILLISECONDS);
    }

    private CompletableFuture<Boolean> barrier() {
        CompletableFuture<Boolean> passed = new CompletableFuture<>();
        return change(new Change.Barrier(passed)) ? passed : CompletableFuture.completedFuture(false);
    }

    /** Sends the uses, invalidations and counts that are pending. They leave with the next batch, which an idle process would never send. */
    @Override
    public void catchUp() {
        StandingIndex index = standing;
        boolean hasUses = index != null && index.localUses().hasUnsent();
        boolean hasReads = unreportedReads.values().stream().anyMatch(count -> count.get() > 0);
        if (hasUses || hasReads || !missed.isEmpty()) {
            var _ = change(new Change.CatchUp());
        }
    }

    @Override
    public void fill(ItemCopy copy, Bytes token) {
        if (token.length() != CacheEntryCodec.TOKEN || copy.isUntracked()) {
            return;
        }
        if (waitingBytes.addAndGet(copy.weight()) > MAX_WAITING_BYTES) {
            metrics.dropped.increment();
            waitingBytes.addAndGet(-copy.weight());
        } else if (!change(new Change.Filling(copy, token))) {
            waitingBytes.addAndGet(-copy.weight());
        }
    }

    @Override
    public void invalidate(Key key, ItemVersion itemVersion, boolean closing) {
        var invalidation = new Change.Invalidation(key, itemVersion, closing);
        if (!change(invalidation)) {
            missed.add(invalidation);
        }
    }

    /** Queues a change, and returns whether it was accepted. */
    private boolean change(Change change) {
        if (!breaker.isUp()) {
            return false;
        }
        boolean queued = changes.offer(change);
        if (!queued) {
            metrics.dropped.increment();
        }
        return queued;
    }

    private void changeAll(List<Change> all) {
        List<Change.Invalidation> invalidations = only(Change.Invalidation.class, all);
        if (!invalidations.isEmpty() && !invalidateAll(invalidations)) {
            invalidations.forEach(missed::add);
        }
        boolean isComplete = missed.repeat(this::invalidateAll, this::recordLoss);
        reportReads(ReadCounts.Kind.STALE);
        if (all.contains(new Change.CatchUp())) {
            reportReads(ReadCounts.Kind.DISTANT_STRICT); // these are frequent, so they wait for the next second
            noteLocalUses();
        }
        only(Change.Barrier.class, all).forEach(barrier -> barrier.passed().complete(isComplete));
        List<Change.Filling> fillings = only(Change.Filling.class, all);
        fillings.forEach(one -> waitingBytes.addAndGet(-one.copy().weight()));
        inCommands(fillings).forEach(this::fillAll);
        noteUses(all);
    }

    private static <T extends Change> List<T> only(Class<T> kind, List<Change> all) {
        return all.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    private void noteLocalUses() {
        StandingIndex index = standing;
        if (index == null) {
            return;
        }
        try {
            index.noteLocalUses();
        } catch (IOException e) {
            metrics.dropped.increment();
            LOG.debug("the index of standing copies cannot be used: {}", e.getMessage());
        }
    }

    private boolean invalidateAll(List<Change.Invalidation> all) {
        Map<Boolean, List<Change.Invalidation>> byDiscard = all.stream()
                .collect(Collectors.groupingBy(one -> one.itemVersion().equals(ANY_STATE)));
        return byDiscard.entrySet().stream()
                .allMatch(kind -> kind.getKey() ? deleteAll(kind.getValue()) : dropOlder(kind.getValue()));
    }

    private boolean deleteAll(List<Change.Invalidation> all) {
        List<byte[]> delete = new ArrayList<>(PipelinedRedisConnection.words("DEL"));
        all.forEach(one -> delete.add(RegionalRedis.name(one.key())));
        return !call(delete).isEmpty();
    }

    private boolean dropOlder(List<Change.Invalidation> all) {
        List<byte[]> keys = new ArrayList<>();
        List<byte[]> versions = new ArrayList<>(List.of(MARKER_MILLIS));
        for (Change.Invalidation one : all) {
            keys.add(RegionalRedis.name(one.key()));
            versions.add(CacheEntryCodec.itemVersion(one.itemVersion()));
            versions.add(new byte[] {(byte) (one.closing() ? '1' : '0')});
        }
        return !call(RegionalScript.INVALIDATE.command(keys, versions)).isEmpty();
    }

    private boolean recordLoss(long untilMillis) {
        StandingIndex index = standing;
        return index == null || note(index.missing(untilMillis));
    }

    private void reportReads(ReadCounts.Kind kind) {
        AtomicLong unreported = unreportedReads.get(kind);
        long count = unreported == null ? 0 : unreported.getAndSet(0);
        if (count > 0) {
            boolean _ = note(PipelinedRedisConnection.words(
                    ReadCounts.adding(kind, count, clock.millis()).toArray(String[]::new)));
        }
    }

    /** Returns whether Redis has taken the command. A failure does not count against it, since a full Redis still answers reads. */
    private boolean note(List<byte[]> command) {
        try {
            return breaker.isUp() && !redis.call(command).isEmpty();
        } catch (IOException e) {
            metrics.dropped.increment();
            LOG.debug("the region's Redis has not taken a note: {}", e.getMessage());
            return false;
        }
    }

    /** A failure does not count against the cache, which works without the index. The keeper meets the same cause, and reports it. */
    private void noteUses(List<Change> all) {
        StandingIndex index = standing;
        if (index == null || !breaker.isUp()) {
            return;
        }
        List<Use> uses = all.stream()
                .flatMap(change -> change instanceof Change.Usage usage ? Stream.of(usage.use()) : Stream.empty())
                .distinct()
                .filter(use -> index.wants(use.key()))
                .toList();
        try {
            if (!uses.isEmpty()) {
                index.use(uses);
            }
        } catch (IOException e) {
            metrics.dropped.increment(uses.size());
            LOG.debug("uses of items were not noted: {}", e.getMessage());
        }
    }

    /** Splits fills where a command would become too large. */
    static List<List<Change.Filling>> inCommands(List<Change.Filling> all) {
        List<List<Change.Filling>> commands = new ArrayList<>();
        long bytes = 0;
        for (Change.Filling one : all) {
            if (commands.isEmpty() || bytes + one.copy().size() > BYTES_PER_FILL) {
                commands.add(new ArrayList<>());
                bytes = 0;
            }
            commands.getLast().add(one);
            bytes += one.copy().size();
        }
        return commands;
    }

    private void fillAll(List<Change.Filling> all) {
        List<byte[]> keys = new ArrayList<>();
        List<byte[]> copies = new ArrayList<>();
        long now = clock.millis();
        for (Change.Filling one : all) {
            long millis = one.copy().keptUntilMillis() - now;
            if (millis > 0) {
                keys.add(RegionalRedis.name(one.copy().key()));
                copies.add(CacheEntryCodec.encode(one.copy(), one.token()));
                copies.add(Long.toString(millis).getBytes(US_ASCII));
            }
        }
        if (!keys.isEmpty()) {
            List<byte[]> reply = call(RegionalScript.FILL.command(keys, copies));
            int kept = reply.isEmpty() ? 0 : Integer.parseInt(text(reply.get(0)));
            metrics.fills.increment(kept);
            metrics.refused.increment(keys.size() - kept);
        }
    }

    /** Returns the reply to a command, which is empty if Redis is unavailable. */
    private List<byte[]> call(List<byte[]> command) {
        if (!breaker.isUp()) {
            return List.of();
        }
        try {
            List<byte[]> reply = redis.call(command);
            breaker.answered();
            return reply;
        } catch (IOException e) {
            metrics.failures.increment();
            breaker.failed(String.valueOf(e.getMessage()));
            return List.of();
        }
    }

    private static String text(byte[] value) {
        return new String(value, UTF_8);
    }

    @Override
    public void purge(List<String> globs, Predicate<Key> forbidden) {
        purges.purge(globs, forbidden);
    }

    /** Returns a task that calls back whenever this Redis is another server than before. */
    public Task watchingRestarts(Runnable onRestart) {
        return new RestartWatch(redis, onRestart).task();
    }

    @Override
    public boolean isUp() {
        return breaker.isUp();
    }

    @Override
    public void close() {
        // The next sidecar must not find copies whose changes have arrived here.
        catchUp();
        var _ = flush().join();
        reads.forEach(own -> own.loop().execute(own::close));
        changes.close();
        purges.close();
        redis.close();
    }
}
