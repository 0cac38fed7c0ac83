package io.foreshard.sidecar.prefetch;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.prefetch.PrefetchLedger;
import io.foreshard.core.prefetch.PrefetchSchedule;
import io.foreshard.core.prefetch.RequestPrefetch;
import io.foreshard.core.store.StoreException;
import io.foreshard.runtime.Callbacks;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.runtime.RunningTask;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import io.foreshard.sidecar.access.Lookup;
import io.foreshard.sidecar.access.ReadPath;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.Tier;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prefetches on hints of the planner and on requests: in batches, one per home at a time, and only while no request waits for that home.
 * Counts the outcomes. Its state belongs to its own thread; calls from other threads never block.
 */
public final class Prefetcher implements ReadPath.MissListener, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Prefetcher.class);
    private static final Duration TICK = Duration.ofMillis(50);
    private static final Duration IDLE_TICK = Duration.ofMillis(400);
    private static final long YIELD_MILLIS = 5;
    private static final long EXPIRE_MILLIS = 1000;
    private static final int BATCH = 100;
    private static final int MAX_OUTSTANDING = 100_000;
    private static final int MAX_WAITING_PER_HOME = 10_000;
    private static final int MAX_OUTCOMES = 20_000;
    private static final int MAX_MISSES_IN_WORK = 1_000;

    /** A listing takes a connection from the clients' requests, and one that has waited comes too late. */
    private static final int LISTINGS = 2;

    private static final int MAX_WAITING_LISTINGS = 8;

    private final HintIntake intake;
    private final SharedRequestPrefetch onRequest;
    private final RunRegions runs;
    private final PrefetchHomes homes;
    private final ReadPath reads;
    private final PrefetchMetrics metrics;
    private final InstantSource clock;
    private final ScheduledExecutorService own = DaemonThreads.timer(1, DaemonThreads.named("prefetch"));
    private final ExecutorService listings =
            DaemonThreads.boundedPool("prefetch-listing", LISTINGS, MAX_WAITING_LISTINGS);
    private final PrefetchLedger<Key> ledger = new PrefetchLedger<>(MAX_OUTSTANDING);
    private final Map<PartitionId, Deque<Fetch>> waiting = new HashMap<>();
    private final Set<PartitionId> busy = new HashSet<>();
    private final Set<PartitionId> yielding = new HashSet<>();
    private final BlockingQueue<Outcome> outcomes = new ArrayBlockingQueue<>(MAX_OUTCOMES);

    /** Nothing is fetched for these, so they wait until the thread wakes up for another reason. */
    private final BlockingQueue<List<Key>> localMisses = new ArrayBlockingQueue<>(MAX_MISSES_IN_WORK);

    private final AtomicInteger missesInWork = new AtomicInteger();
    private long expiredAtMillis;
    private volatile Runnable expectWork = () -> {};

    /** @param requested whether a client has requested the prefetched copy; else it was dropped before */
    private record Outcome(Key key, boolean requested) {}

    private record Fetch(ReadPath.Wanted wanted, RequestPrefetch.Candidate candidate) {}

    public Prefetcher(
            HintIntake intake,
            SharedRequestPrefetch onRequest,
            RunRegions runs,
            PrefetchHomes homes,
            ReadPath reads,
            MeterRegistry registry,
            InstantSource clock) {
        this.intake = intake;
        this.onRequest = onRequest;
        this.runs = runs;
        this.homes = homes;
        this.reads = reads;
        this.metrics = new PrefetchMetrics(registry);
        this.clock = clock;
    }

    /** Returns the task that follows the hints that are due, and counts the outcomes. */
    public Task task() {
        return Task.every("prefetcher", TICK, this::tickOnOwnThread)
                .failureMeans("the planner's hints are not followed at present");
    }

    /** Starts that task, and lets it back off until there is a hint or an outcome. */
    public void start(Supervisor supervisor) {
        RunningTask ticks = supervisor.start(task().idlingUpTo(IDLE_TICK));
        expectWork = ticks::expectWork;
        intake.onHint(expectWork);
    }

    public long fetchedBytes() {
        return (long) metrics.fetchedBytes.count();
    }

    private void tickOnOwnThread() throws InterruptedException {
        try {
            if (!own.submit(this::tick).get()) {
                CurrentTask.reportIdle();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("prefetching failed", e);
        }
    }

    /** A client has read an item. Never blocks, and costs next to nothing if the copy was not prefetched. */
    public void accessed(ItemCopy copy, Tier tier) {
        boolean hit = copy.isPrefetched() && tier == Tier.LOCAL_CACHE;
        if (hit) {
            metrics.hits.increment();
        }
        if (hit && copy.isAwaited()) {
            add(new Outcome(copy.key(), true));
        }
    }

    /** A prefetched copy was dropped before any request. Never blocks. */
    public void dropped(Key key) {
        add(new Outcome(key, false));
    }

    private void add(Outcome outcome) {
        if (!outcomes.offer(outcome)) {
            metrics.dropped.increment();
        }
        expectWork.run();
    }

    /** What the same customers are likely to request next may be fetched in the same round trip. */
    @Override
    public void missed(List<Key> keys) {
        if (keys.stream().allMatch(homes::isKnownToBeNear) && localMisses.offer(keys)) {
            return;
        }
        onMiss(() -> {
            keys.forEach(ledger::miss);
            // Earlier hits come first. If only some of a visit were learned, the next one would fetch its items in two
            // batches.
            countOutcomes();
            lookAhead(keys);
        });
    }

    @Override
    public void joined(Key key) {
        onMiss(() -> {
            if (ledger.join(key)) {
                lookAhead(List.of(key));
            }
        });
    }

    @Override
    public void spared(ItemCopy copy) {
        metrics.standingHits.increment();
        missed(List.of(copy.key()));
    }

    @Override
    public void redirected(Key key, Home home) {
        onMiss(() -> {
            if (homes.isFar(home) && homes.allows(key.item())) {
                list(key.item(), home.partition());
            }
        });
    }

    private void onMiss(Runnable work) {
        if (missesInWork.incrementAndGet() <= MAX_MISSES_IN_WORK) {
            onOwnThread(() -> {
                missesInWork.decrementAndGet();
                work.run();
            });
        } else {
            missesInWork.decrementAndGet();
            metrics.dropped.increment();
        }
    }

    /**
     * Learns which items are used together. Only if an item's home is in another region, those that may come next are considered, without
     * the ones that were requested together with it.
     */
    private void lookAhead(List<Key> used) {
        long now = clock.millis();
        Map<ItemId, List<RequestPrefetch.Candidate>> next = new LinkedHashMap<>();
        used.forEach(key -> next.put(key.item(), onRequest.used(key.item(), now)));
        next.forEach((item, all) -> {
            List<RequestPrefetch.Candidate> candidates = all.stream()
                    .filter(candidate -> !next.containsKey(candidate.item()))
                    .toList();
            if (homes.allows(item)) {
                ifFar(item, home -> {
                    consider(candidates, now);
                    list(item, home.partition());
                });
            }
        });
    }

    /** Asks the home for the items of a customer who has just arrived, while the first request is still on its way there. */
    private void list(ItemId used, PartitionId home) {
        if (homes.isDown(home) || !onRequest.beginListing(used, home)) {
            return;
        }
        try {
            listings.execute(() -> {
                try {
                    List<String> names = homes.itemsOf(used.customerId(), home, RequestPrefetch.LISTED_ITEMS);
                    onOwnThread(() -> consider(onRequest.listed(used, names), clock.millis()));
                } catch (StoreException e) {
                    onRequest.cancelListing(used, home);
                    LOG.debug("partition '{}' did not list a customer's items: {}", home, e.getMessage());
                }
            });
        } catch (RejectedExecutionException e) {
            onRequest.cancelListing(used, home);
            metrics.dropped.increment();
        }
    }

    /** Continues on its own thread if the item's home is in another region. One that cannot be located now is given up. */
    private void ifFar(ItemId item, Consumer<Home> then) {
        Callbacks.onSuccess(homes.locate(item), home -> {
            if (homes.isFar(home)) {
                onOwnThread(() -> then.accept(home));
            }
        });
    }

    /** All together, so that they are fetched in one round trip. */
    private void consider(List<RequestPrefetch.Candidate> candidates, long now) {
        Map<RequestPrefetch.Candidate, CompletableFuture<Home>> located = new LinkedHashMap<>();
        for (RequestPrefetch.Candidate candidate : candidates) {
            boolean missing = reads.cached(Key.of(candidate.item()), now) == null;
            if (missing && homes.allows(candidate.item())) {
                located.put(candidate, homes.locate(candidate.item()));
            }
        }
        Callbacks.whenDone(
                CompletableFuture.allOf(located.values().toArray(new CompletableFuture<?>[0])),
                (done, failure) -> onOwnThread(() -> located.forEach((candidate, home) -> {
                    if (!home.isCompletedExceptionally()) {
                        weigh(candidate, home.join(), reads.usage().retainedUntilMillis(clock.millis()));
                    }
                })));
    }

    /** Hints and requests are admitted by the same rule. */
    private void weigh(RequestPrefetch.Candidate candidate, Home home, long keepUntilMillis) {
        Key key = Key.of(candidate.item());
        RequestPrefetch.Candidate trusted = candidate.trusted(ledger.trust(candidate.hinted()));
        boolean worthIt = !ledger.isPlanned(key)
                && homes.regionOf(home.partition())
                        .filter(far -> onRequest.isWorthIt(trusted, far, clock.millis()))
                        .isPresent();
        if (worthIt && !homes.hasShadow(key)) {
            ledger.plan(key, keepUntilMillis, candidate);
            enqueue(new Fetch(new ReadPath.Wanted(key, keepUntilMillis), candidate), home.partition());
        }
    }

    /** Returns whether there was work. */
    private boolean tick() {
        long now = clock.millis();
        List<PrefetchSchedule.Planned> due = intake.due(now);
        boolean hasWork = !due.isEmpty()
                || !outcomes.isEmpty()
                || !busy.isEmpty()
                || !waiting.values().stream().allMatch(Deque::isEmpty);
        countOutcomes();
        for (PrefetchSchedule.Planned hint : due) {
            ifFar(hint.item(), home -> weigh(onRequest.hinted(hint, clock.millis()), home, hint.expiresAtMillis()));
        }
        waiting.keySet().forEach(home -> dispatch(home, now));
        if (now - expiredAtMillis >= EXPIRE_MILLIS) {
            expiredAtMillis = now;
            ledger.expire(now);
        }
        metrics.counts = ledger.counts();
        return hasWork;
    }

    private void learnFromLocalMisses() {
        List<List<Key>> taken = new ArrayList<>();
        localMisses.drainTo(taken);
        for (List<Key> keys : taken) {
            keys.forEach(ledger::miss);
            lookAhead(keys);
        }
    }

    private void countOutcomes() {
        learnFromLocalMisses();
        List<Outcome> taken = new ArrayList<>();
        outcomes.drainTo(taken);
        for (Outcome outcome : taken) {
            if (outcome.requested()) {
                requested(outcome.key());
            } else {
                ledger.drop(outcome.key());
            }
        }
    }

    private void requested(Key key) {
        reads.usage().requested(key);
        ledger.fetch(key); // the request may have come before the rest of the batch
        if (ledger.access(key)) {
            lookAhead(List.of(key));
            if (runs.begins(key)) {
                metrics.firstAccessHits.increment();
            }
        }
    }

    private void enqueue(Fetch fetch, PartitionId home) {
        Deque<Fetch> queue = waiting.computeIfAbsent(home, id -> new ArrayDeque<>());
        if (queue.size() < MAX_WAITING_PER_HOME) {
            queue.add(fetch);
        } else {
            ledger.forget(fetch.wanted().key());
            metrics.dropped.increment();
        }
        // After the tasks that this thread has by now, so that all items of one request are fetched in one round trip.
        onOwnThread(() -> dispatch(home, clock.millis()));
    }

    private void dispatch(PartitionId home, long nowMillis) {
        Deque<Fetch> queue = waiting.getOrDefault(home, new ArrayDeque<>());
        if (queue.isEmpty() || busy.contains(home)) {
            return;
        }
        if (homes.isBusy(home)) {
            yieldTo(home);
            return;
        }
        List<Fetch> batch = new ArrayList<>();
        while (batch.size() < BATCH && !queue.isEmpty()) {
            Fetch next = queue.remove();
            if (next.wanted().keepUntilMillis() > nowMillis
                    && homes.allows(next.wanted().key().item())) {
                batch.add(next);
            } else {
                ledger.forget(next.wanted().key());
            }
        }
        if (!batch.isEmpty()) {
            busy.add(home);
            fetch(home, batch);
        }
    }

    /** Requests go first; most take a few milliseconds. */
    private void yieldTo(PartitionId home) {
        if (yielding.add(home)) {
            Runnable again = () -> {
                yielding.remove(home);
                dispatch(home, clock.millis());
            };
            var _ = own.schedule(again, YIELD_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void fetch(PartitionId home, List<Fetch> batch) {
        List<Lookup> results = reads.prefetch(batch.stream().map(Fetch::wanted).toList());
        Callbacks.whenDone(
                CompletableFuture.allOf(results.toArray(new CompletableFuture<?>[0])),
                (done, failure) -> onOwnThread(() -> fetched(home, batch, results)));
    }

    private void fetched(PartitionId home, List<Fetch> batch, List<Lookup> results) {
        busy.remove(home);
        Optional<Region> region = homes.regionOf(home);
        for (int i = 0; i < batch.size(); i++) {
            Key key = batch.get(i).wanted().key();
            Lookup result = results.get(i);
            if (result.isCompletedExceptionally() || result.join().tier() != Tier.REMOTE_HOME) {
                ledger.forget(key);
                continue;
            }
            ledger.fetch(key);
            long bytes = result.join().copy().size();
            metrics.fetchedBytes.increment((double) bytes);
            RequestPrefetch.Candidate candidate = batch.get(i).candidate();
            region.ifPresent(far -> onRequest.fetched(candidate, far, bytes));
        }
        dispatch(home, clock.millis());
    }

    private void onOwnThread(Runnable work) {
        try {
            own.execute(work);
        } catch (RejectedExecutionException e) {
            LOG.debug("no more prefetching: this process is stopping");
        }
    }

    @Override
    public void close() {
        listings.shutdownNow();
        own.shutdownNow();
    }
}
