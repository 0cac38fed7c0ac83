package io.foreshard.sidecar.access;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Watermark;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.StoreException;
import io.foreshard.runtime.Ticker;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.topics.TopicHandler;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.routing.BatchWorkerPool;
import io.foreshard.sidecar.routing.HomeMap;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shadows that migrations have opened in this region. Only a hint: the store decides whether its shadow may answer, returns the age of
 * the answer, and counts it as demand. If it refuses, the shadow is closed here. Thread-safe; nothing blocks the caller.
 */
public final class LocalShadows implements TopicHandler<MigrationEvent>, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LocalShadows.class);
    private static final int MAX_OPEN = 100_000;
    private static final int READERS = 2;
    private static final int QUEUED = 5_000;
    private static final int READS_AT_ONCE = 16;
    private static final long DEMAND_NANOS = 100_000_000;

    private final Map<Key, Open> open = new ConcurrentHashMap<>();
    private final Map<PartitionId, BatchWorkerPool<Wanted>> pools = new HashMap<>();
    private final HomeMap map;
    private final Predicate<Key> allowed;
    private final Ticker ticker;
    private final Counter answered;
    private final Counter refused;

    /**
     * @param source that the shadow follows
     * @param demandedAt when demand was last reported to the store, by the ticker
     */
    private record Open(PartitionId source, PartitionId target, long epoch, AtomicLong demandedAt) {}

    private record Wanted(Key key, Open shadow, Home home, CompletableFuture<Optional<ItemCopy>> answer) {}

    /**
     * @param stores of this region
     * @param allowed whether policies let a copy of this key answer here
     */
    public LocalShadows(
            Map<PartitionId, PartitionStore> stores, HomeMap map, Predicate<Key> allowed, MeterRegistry registry) {
        this(stores, map, allowed, registry, Ticker.SYSTEM);
    }

    LocalShadows(
            Map<PartitionId, PartitionStore> stores,
            HomeMap map,
            Predicate<Key> allowed,
            MeterRegistry registry,
            Ticker ticker) {
        this.ticker = ticker;
        this.map = map;
        this.allowed = allowed;
        this.answered = reads("answered", registry);
        this.refused = reads("refused", registry);
        Gauge.builder("foreshard.shadow.open", open, Map::size)
                .description("Items whose shadow in this region may answer reads")
                .register(registry);
        stores.forEach((id, store) -> {
            Consumer<List<Wanted>> work = all -> all.forEach(wanted -> ask(store, wanted));
            pools.put(id, new BatchWorkerPool<>("shadow-" + id, READERS, QUEUED, READS_AT_ONCE, work));
        });
    }

    private static Counter reads(String outcome, MeterRegistry registry) {
        return Counter.builder("foreshard.shadow.reads")
                .description(
                        "Reads sent to a shadow of a migration, by what its store said. Answers that reached a client"
                                + " are counted by foreshard_sidecar_reads_total, with the tier SHADOW.")
                .tag("outcome", outcome)
                .register(registry);
    }

    /** Whether there is none at all; called for every read. */
    boolean isEmpty() {
        return open.isEmpty();
    }

    /** Where the shadow is, if there is one that may answer. */
    public Optional<PartitionId> of(Key key) {
        return Optional.ofNullable(open.get(key))
                .filter(known -> allowed.test(key))
                .map(Open::target);
    }

    /** What the shadow holds, empty if it does not answer or is older than {@code oldestMillis}. */
    CompletableFuture<Optional<ItemCopy>> read(Key key, long oldestMillis) {
        Open shadow = open.get(key);
        if (shadow == null) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return map.locate(key.item()).thenCompose(home -> {
            if (!home.partition().equals(shadow.source())) {
                open.remove(key, shadow); // the item has moved
                return CompletableFuture.completedFuture(Optional.<ItemCopy>empty());
            }
            return enqueue(new Wanted(key, shadow, home, new CompletableFuture<>()))
                    .thenApply(found -> found.filter(copy -> copy.isAsYoungAs(oldestMillis)));
        });
    }

    /**
     * The key was written or read strictly, which a shadow cannot answer but its store counts as demand; one call per key and tenth of a
     * second is enough.
     */
    void demanded(Key key) {
        Open shadow = open.get(key);
        if (shadow == null || !allowed.test(key)) {
            return;
        }
        long now = ticker.nanos();
        long before = shadow.demandedAt().get();
        if (now - before >= DEMAND_NANOS && shadow.demandedAt().compareAndSet(before, now)) {
            var _ = read(key, Long.MAX_VALUE);
        }
    }

    private CompletableFuture<Optional<ItemCopy>> enqueue(Wanted wanted) {
        BatchWorkerPool<Wanted> pool = pools.get(wanted.shadow().target());
        if (pool == null || !pool.offer(wanted)) {
            wanted.answer().complete(Optional.empty());
        }
        return wanted.answer();
    }

    private void ask(PartitionStore store, Wanted wanted) {
        try {
            ReadOutcome outcome = store.readShadow(wanted.key().item());
            wanted.answer().complete(copyOf(wanted, outcome));
        } catch (StoreException e) {
            LOG.debug("a shadow could not be read: {}", e.getMessage());
            wanted.answer().complete(Optional.empty());
        } catch (RuntimeException e) {
            wanted.answer().completeExceptionally(e);
            throw e;
        }
    }

    /** The shadow names no epoch: its state belongs to the epoch of the home that it follows. */
    private Optional<ItemCopy> copyOf(Wanted wanted, ReadOutcome outcome) {
        if (!(outcome instanceof ReadOutcome.Answered read) || read.asOfMillis().isEmpty()) {
            refused.increment();
            open.remove(wanted.key(), wanted.shadow());
            return Optional.empty();
        }
        answered.increment();
        long asOfMillis = read.asOfMillis().getAsLong();
        return Optional.of(ItemCopy.of(wanted.key(), read, wanted.home(), asOfMillis, Watermark.NONE, 0));
    }

    @Override
    public void begin() {
        open.clear();
    }

    /** Open in SHADOWING only; any other state of the same attempt, or a later one, ends it. */
    @Override
    public void accept(MigrationEvent event) {
        Key key = Key.of(new ItemId(event.getCustomerId(), event.getItemId()));
        PartitionId target = new PartitionId(event.getTargetPartition());
        if (event.getState() != MigrationState.SHADOWING) {
            open.computeIfPresent(key, (k, known) -> known.epoch() <= event.getEpoch() ? null : known);
        } else if (pools.containsKey(target) && open.size() < MAX_OPEN) {
            AtomicLong demandedAt = new AtomicLong(ticker.nanos() - DEMAND_NANOS);
            open.put(key, new Open(new PartitionId(event.getSourcePartition()), target, event.getEpoch(), demandedAt));
        }
    }

    @Override
    public void close() {
        pools.values().forEach(BatchWorkerPool::close);
    }
}
