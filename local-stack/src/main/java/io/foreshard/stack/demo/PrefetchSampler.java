package io.foreshard.stack.demo;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.SidecarConfiguration;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.stack.PrometheusText;
import io.foreshard.stack.demo.DemoEvidence.PrefetchSample;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Reads the prefetch counters of all sidecars from their metrics pages, every second until closed. Thread-safe. */
final class PrefetchSampler implements AutoCloseable {

    private final ForeshardConfiguration configuration;
    private final List<PrefetchSample> samples = new ArrayList<>();
    /** The latest page of each port. */
    private final Map<Integer, String> pages = new HashMap<>();

    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("prefetch-sampler"));

    PrefetchSampler(ForeshardConfiguration configuration) {
        this.configuration = configuration;
        var unused = timer.scheduleWithFixedDelay(this::sample, 0, 1, TimeUnit.SECONDS);
    }

    synchronized List<PrefetchSample> samples() {
        sample();
        return List.copyOf(samples);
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
        samples.add(sample(configuration.timeScale().toEventMillis(System.currentTimeMillis()), pages.values()));
    }

    /** The sums over several pages. */
    static PrefetchSample sample(long eventMillis, Collection<String> pages) {
        String text = String.join("\n", pages);
        return new PrefetchSample(
                eventMillis,
                Math.round(PrometheusText.sum(text, "foreshard_prefetch_fetched_items_total", "")),
                Math.round(PrometheusText.sum(text, "foreshard_prefetch_hits_total", "")),
                Math.round(PrometheusText.sum(text, "foreshard_prefetch_first_access_hits_total", "")),
                Math.round(PrometheusText.sum(text, "foreshard_prefetch_wasted_items_total", "")));
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
