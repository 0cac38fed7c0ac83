package io.foreshard.sidecar.regional;

import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether the region's Redis answers. After two failures in a row it is no longer asked; a probe in the background, never a client's
 * request, finds out when it is back. Thread-safe.
 */
final class RedisCircuitBreaker {

    private static final Logger LOG = LoggerFactory.getLogger(RedisCircuitBreaker.class);
    private static final int FAILURES = 2;
    private static final long PROBE_MILLIS = 500;

    private final RegionalRedis redis;
    private final ScheduledExecutorService timer;
    private volatile int failures;
    private volatile boolean up = true;

    /** @param timer may be blocked by a probe for as long as the timeout */
    RedisCircuitBreaker(RegionalRedis redis, ScheduledExecutorService timer) {
        this.redis = redis;
        this.timer = timer;
    }

    boolean isUp() {
        return up;
    }

    void answered() {
        if (failures > 0) {
            reset();
        }
    }

    private synchronized void reset() {
        failures = 0;
    }

    synchronized void failed(String failure) {
        failures = failures + 1;
        if (up && failures >= FAILURES) {
            up = false;
            LOG.warn("the region's Redis at {} is not available ({}); continuing without it", redis.address(), failure);
            probeLater();
        }
    }

    private void probeLater() {
        try {
            var _ = timer.schedule(this::probe, PROBE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("no more probes of the region's Redis: this process is stopping");
        }
    }

    private void probe() {
        try {
            var _ = redis.call(PipelinedRedisConnection.words("PING"));
        } catch (IOException e) {
            probeLater();
            return;
        }
        synchronized (this) {
            failures = 0;
            up = true;
        }
        LOG.info("the region's Redis at {} is available again", redis.address());
    }
}
