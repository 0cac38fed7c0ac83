package io.foreshard.stack.demo;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.SidecarConfiguration;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.stack.PrometheusText;
import io.foreshard.stack.demo.DemoResult.Prefetch;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Reads the prefetch counters of all sidecars from their metrics pages, every second until closed. Thread-safe. */
final class PrefetchSampler implements AutoCloseable {

    private final ForeshardConfiguration configuration;
    private final NavigableMap<Long, Prefetch> samples = new TreeMap<>();
    /** The latest page of each port. */
    private final Map<Integer, String> pages = new HashMap<>();

    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("prefetch-sampler"));

    PrefetchSampler(ForeshardConfiguration configuration) {
        this.configuration = configuration;
        var _ = timer.scheduleWithFixedDelay(this::sample, 0, 1, TimeUnit.SECONDS);
    }

    /** By event time. */
    synchronized NavigableMap<Long, Prefetch> samples() {
        sample();
        return new TreeMap<>(samples);
    }

    private synchronized void sample() {
        for (SidecarConfiguration sidecar : configuration.sidecars().values()) {
            int port = sidecar.metricsPort();
            try {
                pages.put(port, PrometheusText.read(port));
            } catch (IOException unavailable) {
                pages.putIfAbsent(port, "");
            }
        }
        samples.put(configuration.timeScale().toEventMillis(System.currentTimeMillis()), sum(pages.values()));
    }

    /** The sums over several pages. */
    static Prefetch sum(Collection<String> pages) {
        String text = String.join("\n", pages);
        return new Prefetch(
                Math.round(PrometheusText.sum(text, "foreshard_prefetch_fetched_items_total", "")),
                Math.round(PrometheusText.sum(text, "foreshard_prefetch_hits_total", "")),
                Math.round(PrometheusText.sum(text, "foreshard_prefetch_first_access_hits_total", "")),
                Math.round(PrometheusText.sum(text, "foreshard_prefetch_wasted_items_total", "")),
                Math.round(PrometheusText.sum(text, "foreshard_standing_refreshes_total", "")));
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
