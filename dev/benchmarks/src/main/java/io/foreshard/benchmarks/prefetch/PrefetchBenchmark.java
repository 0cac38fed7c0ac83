package io.foreshard.benchmarks.prefetch;

import io.foreshard.benchmarks.measure.BenchmarkCommand;
import io.foreshard.configuration.SidecarSettings;
import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.core.Topology;
import io.foreshard.core.prefetch.PrefetchLedger;
import io.foreshard.report.Report;
import io.foreshard.sidecar.items.ReadPath;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.whatif.AccessLog;
import io.foreshard.whatif.RoundTrips;
import io.foreshard.whatif.Tides;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** What prefetch on the request leaves of a trace's remote accesses, beside a cache alone. One thread. */
@Command(
        name = "prefetch",
        description = {
            "Replays a trace of accesses through the regions' caches, with the sidecars' prefetch logic and without.",
            "Each item's home is the region of its first access, for good. A copy fetched at t arrives at t + round trip; "
                    + "a read before that joins the fetch and counts as remote and as late. Writes go to the "
                    + "home and immediately drop all copies of the item. Caches have no size limit. Fetches on hints "
                    + "of the planner are not modelled."
        })
public final class PrefetchBenchmark extends BenchmarkCommand {

    private static final long SEED = 1;
    private static final int DAYS = 42;
    private static final int CUSTOMERS = 100;
    private static final int ITEMS_PER_CUSTOMER = 8;

    @Option(
            names = "--trace",
            description =
                    "CSV with a header and columns timestamp_ms,customer_id,region,data_item and perhaps operation, "
                            + "or another form that scripts/whatif reads; default: generated weeks of customers with eight "
                            + "items each")
    private @Nullable Path trace;

    @Option(names = "--out", required = true, description = "output: JSON")
    private Path out = Path.of("");

    @Option(
            names = "--rtt",
            description =
                    "CSV with a header and rows region,region,milliseconds; without it all pairs of regions are 100 ms apart")
    private @Nullable Path roundTrips;

    @Option(names = "--homes", hidden = true, description = "without effect")
    @SuppressWarnings("UnusedVariable") // release 0.1 had it
    private String retired = "";

    @Option(
            names = "--ttl",
            description = "time to live of a copy in seconds or as ISO-8601 (PT10M); default: the sidecar's")
    private @Nullable String timeToLive;

    @Option(names = "--item-bytes", description = "size of every value; default ${DEFAULT-VALUE}")
    private long itemBytes = 512;

    @Override
    protected void run(ProgressLog progress) throws IOException {
        ReplaySettings settings = settings();
        AccessLog log = trace == null
                ? Tides.generate(SEED, DAYS, CUSTOMERS, ITEMS_PER_CUSTOMER)
                : AccessLog.read(trace, progress::log);
        if (log.skipped().count() > 0) {
            progress.log("%s", log.skipped());
        }
        Topology topology = RoundTrips.read(roundTrips, log.regions());
        PrefetchReplay cached = new PrefetchReplay(topology, settings, false, (item, to, now) -> {});
        PrefetchReplay ahead = new PrefetchReplay(topology, settings, true, (item, to, now) -> {});
        for (PrefetchReplay replay : List.of(cached, ahead)) {
            progress.log("%,d accesses %s prefetching", log.accesses().size(), replay == ahead ? "with" : "without");
            log.accesses().forEach(replay::accept);
            replay.end();
        }
        Map<String, Object> report = report(log, cached, ahead);
        report.put("settings", settings.report());
        Report.writeJson(report, out);
        progress.log("left %.3f, wasted %.3f; written to %s", report.get("left"), report.get("wasted_share"), out);
    }

    private static Map<String, Object> report(AccessLog log, PrefetchReplay cached, PrefetchReplay ahead) {
        Map<String, Object> report = new LinkedHashMap<>();
        report.put("accesses", log.accesses().size());
        report.put("items", ahead.items());
        report.put("remote", Map.of("ttl_cache", cached.remote(), "prefetch", ahead.remote()));
        report.put("left", cached.remote() > 0 ? (double) ahead.remote() / cached.remote() : 1);
        long fetched = ahead.sum(PrefetchLedger.Counts::fetched);
        long wasted = ahead.sum(PrefetchLedger.Counts::wasted);
        long useful = ahead.sum(PrefetchLedger.Counts::useful);
        long late = ahead.sum(PrefetchLedger.Counts::late);
        report.put("fetches", Map.of("total", fetched, "useful", useful, "wasted", wasted, "late", late));
        report.put("wasted_share", fetched > 0 ? (double) wasted / fetched : 0.0);
        return report;
    }

    private ReplaySettings settings() {
        SidecarSettings sidecar = SettingRecords.defaults(SidecarSettings.class);
        Duration kept = timeToLive == null ? sidecar.cacheTimeToLive() : duration(timeToLive);
        return new ReplaySettings(kept, ReadPath.TIME_TO_LIVE_JITTER, sidecar.prefetchPerSecond(), itemBytes);
    }

    private static Duration duration(String text) {
        try {
            return text.startsWith("P")
                    ? Duration.parse(text)
                    : Duration.ofMillis(Math.round(Double.parseDouble(text) * 1000));
        } catch (DateTimeParseException | NumberFormatException e) {
            throw new IllegalArgumentException("--ttl '" + text + "': expected seconds or ISO-8601 like PT10M", e);
        }
    }
}
