package io.foreshard.sidecar.regional;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

/** Counts what the region's cache answered and refused. Thread-safe. */
final class RegionalCacheMetrics {

    final Counter hits;
    final Counter misses;
    final Counter skipped;
    final Counter failures;
    final Counter fills;
    final Counter refused;
    final Counter dropped;
    final Counter purged;
    private final MeterRegistry registry;

    RegionalCacheMetrics(MeterRegistry registry) {
        this.registry = registry;
        hits = counter("hits", "Keys found in the region's Redis");
        misses = counter("misses", "Keys not found in the region's Redis");
        skipped = counter("skipped", "Keys read without the region's Redis: it is down or too many reads are pending");
        failures = counter("failures", "Calls of the region's Redis that failed or had no answer");
        fills = counter("fills", "Copies written to the region's Redis");
        refused = counter("fills.refused", "Copies not written, since the item had changed meanwhile");
        dropped = counter("dropped", "Fills, invalidations and purges dropped, since the queue was full");
        purged = counter("purged", "Copies removed because of a placement policy");
    }

    private Counter counter(String name, String help) {
        return Counter.builder("foreshard.regional.cache." + name)
                .description(help)
                .register(registry);
    }

    void watch(RedisCircuitBreaker breaker) {
        Gauge.builder("foreshard.regional.cache.up", breaker, one -> one.isUp() ? 1 : 0)
                .description("1 while the region's Redis is available")
                .register(registry);
    }
}
