package io.foreshard.sidecar.policy;

import io.foreshard.core.Home;
import io.foreshard.runtime.Callbacks;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.sidecar.routing.BatchWorkerPool;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the searches for first homes off the event loops. Requests with the same key share one search, which fails after a timeout or if the queue is full.
 * Each protocol has an instance of its own, so that one whose store is silent holds no other up. Thread-safe; no method blocks.
 *
 * @param <K> what gets a home: a customer, or its rows
 * @param <R> what a request adds to that
 */
final class FirstHomeQueue<K, R> implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(FirstHomeQueue.class);

    private final Limits limits;
    private final Protocol<K, R> protocol;
    private final BatchWorkerPool<Search<K, R>> pool;
    private final Map<K, Search<K, R>> underWay = new ConcurrentHashMap<>();
    private final LimitedLog overflows = LimitedLog.oncePer(Duration.ofSeconds(10), LOG);

    /** @param maxBatch how many searches a thread takes at a time */
    record Limits(int threads, int maxQueued, int maxBatch, Duration timeout) {}

    /** @param requests the first one, and those that have joined it; no more join once the home is done */
    record Search<K, R>(K key, R first, Set<R> requests, CompletableFuture<Home> home) {}

    /** Finds first homes in one way. */
    @FunctionalInterface
    interface Protocol<K, R> {

        /** May block, and may complete the homes later. If it throws, all searches fail that have not ended. */
        void run(List<Search<K, R>> batch);

        /** Is called once for each search. */
        default void onEnd(boolean hasFailed) {}
    }

    FirstHomeQueue(String name, Limits limits, Protocol<K, R> protocol) {
        this.limits = limits;
        this.protocol = protocol;
        this.pool = new BatchWorkerPool<>(name, limits.threads(), limits.maxQueued(), limits.maxBatch(), this::run);
    }

    /** Begins a search, or joins the one that is under way for this key. */
    CompletableFuture<Home> join(K key, R request) {
        AtomicBoolean isNew = new AtomicBoolean();
        Search<K, R> search = underWay.compute(key, (_, earlier) -> {
            Search<K, R> joined = earlier;
            if (joined == null || joined.home().isDone()) {
                joined = new Search<>(key, request, ConcurrentHashMap.newKeySet(), new CompletableFuture<>());
                isNew.set(true);
            }
            joined.requests().add(request);
            return joined;
        });
        if (isNew.get()) {
            begin(search);
        }
        return search.home();
    }

    private void begin(Search<K, R> search) {
        Callbacks.whenDone(
                search.home().orTimeout(limits.timeout().toMillis(), TimeUnit.MILLISECONDS), (_, failure) -> {
                    underWay.remove(search.key(), search);
                    protocol.onEnd(failure != null);
                });
        if (!pool.offer(search)) {
            String why = limits.maxQueued() + " customers wait for a first home already";
            overflows.warn("{}", why);
            search.home().completeExceptionally(new RejectedExecutionException(why));
        }
    }

    private void run(List<Search<K, R>> batch) {
        List<Search<K, R>> awaited =
                batch.stream().filter(search -> !search.home().isDone()).toList();
        try {
            if (!awaited.isEmpty()) {
                protocol.run(awaited);
            }
        } catch (RuntimeException e) {
            awaited.forEach(search -> search.home().completeExceptionally(e));
            throw e;
        }
    }

    @Override
    public void close() {
        pool.close();
    }
}
