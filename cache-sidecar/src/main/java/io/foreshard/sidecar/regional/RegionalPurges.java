package io.foreshard.sidecar.regional;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.routing.BatchWorkerPool;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Removes the copies that policies forbid from the region's Redis, in the background. Thread-safe. */
final class RegionalPurges implements AutoCloseable {

    private static final int MAX_PURGES = 100;
    private static final String KEYS_PER_PAGE = "1000";
    private static final long PURGE_AGAIN_MILLIS = 500;

    private final UnaryOperator<List<byte[]>> redis;
    private final RegionalCacheMetrics metrics;
    private final ScheduledExecutorService timer;
    private final BatchWorkerPool<Purge> purges;

    private record Purge(List<String> globs, Predicate<Key> forbidden) {}

    /** @param redis returns the reply to a command, which is empty if Redis is unavailable */
    RegionalPurges(UnaryOperator<List<byte[]>> redis, RegionalCacheMetrics metrics, ScheduledExecutorService timer) {
        this.redis = redis;
        this.metrics = metrics;
        this.timer = timer;
        this.purges = new BatchWorkerPool<>("regional-purge", 1, MAX_PURGES, 1, all -> all.forEach(this::purge));
    }

    void purge(List<String> globs, Predicate<Key> forbidden) {
        if (!purges.offer(new Purge(globs, forbidden))) {
            metrics.dropped.increment();
        }
    }

    /** What cannot be purged now is purged when Redis answers again; if this process stops before, by the next start. */
    private void purge(Purge purge) {
        boolean done = true;
        for (String glob : purge.globs()) {
            done &= purge(glob, purge.forbidden());
        }
        if (!done) {
            try {
                var _ = timer.schedule(
                        () -> purge(purge.globs(), purge.forbidden()), PURGE_AGAIN_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                metrics.dropped.increment();
            }
        }
    }

    /** Returns whether all forbidden copies are gone. */
    private boolean purge(String glob, Predicate<Key> forbidden) {
        String pattern = RegionalRedis.PREFIX + glob;
        String cursor = "0";
        do {
            List<byte[]> page = redis.apply(
                    PipelinedRedisConnection.words("SCAN", cursor, "MATCH", pattern, "COUNT", KEYS_PER_PAGE));
            if (page.isEmpty()) {
                return false;
            }
            List<byte[]> unlink = new ArrayList<>(PipelinedRedisConnection.words("UNLINK"));
            page.stream()
                    .skip(1)
                    .filter(name -> isForbidden(RegionalRedis.key(name), forbidden))
                    .forEach(unlink::add);
            if (unlink.size() > 1) {
                if (redis.apply(unlink).isEmpty()) {
                    return false;
                }
                metrics.purged.increment(unlink.size() - 1);
            }
            cursor = new String(page.get(0), UTF_8);
        } while (!cursor.equals("0"));
        return true;
    }

    /** A name that is no item's holds no copy, and must not end the purge. */
    private static boolean isForbidden(Key key, Predicate<Key> forbidden) {
        try {
            return forbidden.test(key);
        } catch (IllegalArgumentException noItem) {
            return false;
        }
    }

    @Override
    public void close() {
        purges.close();
    }
}
