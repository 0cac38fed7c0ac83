package io.foreshard.sidecar.prefetch;

import io.foreshard.core.prefetch.PrefetchLedger;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.ToDoubleFunction;

/** Counts prefetches and their outcomes. Thread-safe. */
final class PrefetchMetrics {

    final Counter hits;
    final Counter firstAccessHits;
    final Counter dropped;
    final Counter standingHits;
    final Counter fetchedBytes;
    volatile PrefetchLedger.Counts counts = new PrefetchLedger.Counts(0, 0, 0, 0, 0);

    PrefetchMetrics(MeterRegistry registry) {
        hits = counter(registry, "hits", "Reads answered by a prefetched copy");
        firstAccessHits = counter(registry, "first.access.hits", "The same for the first access of a run");
        dropped = counter(registry, "dropped.items", "Prefetches and outcomes dropped, since a queue was full");
        fetchedBytes =
                counter(registry, "fetched.bytes", "Bytes of values that prefetches have fetched from other regions");
        standingHits = Counter.builder("foreshard.standing.hits")
                .description("Reads answered by a standing copy that a plain cache would have dropped")
                .register(registry);
        expose(registry, "fetched", "Items prefetched", known -> known.fetched());
        expose(registry, "useful", "Prefetched items that were requested in time", known -> known.useful());
        expose(registry, "wasted", "Prefetched items that were not requested", known -> known.wasted());
        expose(registry, "late", "Items requested while they were being prefetched", known -> known.late());
    }

    private static Counter counter(MeterRegistry registry, String name, String help) {
        return Counter.builder("foreshard.prefetch." + name).description(help).register(registry);
    }

    private void expose(
            MeterRegistry registry, String name, String help, ToDoubleFunction<PrefetchLedger.Counts> count) {
        FunctionCounter.builder("foreshard.prefetch." + name + ".items", this, self -> count.applyAsDouble(self.counts))
                .description(help)
                .register(registry);
    }
}
