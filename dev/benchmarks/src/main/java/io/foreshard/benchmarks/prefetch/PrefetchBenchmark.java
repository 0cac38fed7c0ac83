package io.foreshard.benchmarks.prefetch;

import com.google.common.collect.Maps;
import io.foreshard.benchmarks.measure.BenchmarkCommand;
import io.foreshard.benchmarks.placement.Tides;
import io.foreshard.benchmarks.prefetch.PrefetchReplay.Strategy;
import io.foreshard.configuration.SidecarSettings;
import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.core.Topology;
import io.foreshard.core.prefetch.PrefetchLedger;
import io.foreshard.sidecar.access.CopyUsage;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.whatif.Access;
import io.foreshard.whatif.AccessLog;
import io.foreshard.whatif.EncodingOption;
import io.foreshard.whatif.RoundTrips;
import io.foreshard.whatif.report.Report;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What prefetch on the request leaves of a trace's remote accesses, beside a cache alone. One thread. */
@Command(
        name = "prefetch",
        description = {
            "Replays a trace of accesses through the regions' caches, with the sidecars' prefetching and standing copies, beside plain caches and copies in every region.",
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

    @Mixin
    private EncodingOption encoding = new EncodingOption();

    @Option(names = "--out", required = true, description = "output: JSON")
    private Path out = Path.of("");

    @Option(
            names = "--rtt",
            description =
                    "CSV with a header and rows region,region,milliseconds; without it all pairs of regions are 100 ms apart")
    private @Nullable Path roundTrips;

    @Option(
            names = "--ttl",
            description = "time to live of a copy in seconds or as ISO-8601 (PT10M); default: the sidecar's")
    private @Nullable String timeToLive;

    @Option(names = "--item-bytes", description = "size of every value; default ${DEFAULT-VALUE}")
    private long itemBytes = 512;

    @Option(
            names = "--writes",
            paramLabel = "PERCENT",
            description = "makes this share of the accesses writes, at random, and the others reads")
    private @Nullable Double writePercent;

    @Override
    protected void run(ProgressLog progress) throws IOException {
        ReplaySettings settings = settings();
        AccessLog log = trace == null
                ? Tides.generate(SEED, DAYS, CUSTOMERS, ITEMS_PER_CUSTOMER)
                : AccessLog.read(trace, encoding.charset(), progress::log);
        if (log.skipped().count() > 0) {
            progress.log("%s", log.skipped());
        }
        Topology topology = RoundTrips.read(roundTrips, log.regions());
        List<Access> accesses = withWrites(log.accesses());
        Map<String, PrefetchReplay> replays = new LinkedHashMap<>();
        PrefetchReplay.Fetches ignored = (item, to, now) -> {};
        PrefetchReplay cached = new PrefetchReplay(topology, settings, Strategy.NOTHING, ignored);
        PrefetchReplay ahead = new PrefetchReplay(topology, settings, Strategy.PREFETCH, ignored);
        replays.put("ttl_cache", cached);
        replays.put("prefetch", ahead);
        replays.put(
                "long_cache", new PrefetchReplay(topology, settings.keptAsLongAsStanding(), Strategy.NOTHING, ignored));
        replays.put("standing", new PrefetchReplay(topology, settings, Strategy.STANDING, ignored));
        replays.put("everywhere", new PrefetchReplay(topology, settings, Strategy.EVERYWHERE, ignored));
        replays.forEach((name, replay) -> {
            accesses.forEach(replay::accept);
            replay.end();
            progress.log(
                    "%-10s  %,d of %,d accesses wait; %,d values sent",
                    name, replay.remote(), accesses.size(), replay.sent());
        });
        Map<String, Object> report = report(log, cached, ahead);
        report.put("remote", Maps.transformValues(replays, PrefetchReplay::remote));
        report.put("sent", Maps.transformValues(replays, PrefetchReplay::sent));
        report.put("settings", settings.report());
        Report.writeJson(report, out);
        progress.log("left %.3f, wasted %.3f; written to %s", report.get("left"), report.get("wasted_share"), out);
    }

    private List<Access> withWrites(List<Access> accesses) {
        Double percent = writePercent;
        if (percent == null) {
            return accesses;
        }
        if (!(percent >= 0 && percent <= 100)) {
            throw new IllegalArgumentException("--writes " + percent + ": expected 0 to 100");
        }
        Random random = new Random(SEED);
        return accesses.stream()
                .map(one -> new Access(
                        one.timestampMillis(), one.item(), one.region(), 100 * random.nextDouble() < percent))
                .toList();
    }

    private static Map<String, Object> report(AccessLog log, PrefetchReplay cached, PrefetchReplay ahead) {
        Map<String, Object> report = new LinkedHashMap<>();
        report.put("accesses", log.accesses().size());
        report.put("items", ahead.items());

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
        return new ReplaySettings(kept, CopyUsage.TIME_TO_LIVE_JITTER, sidecar.prefetchPerSecond(), itemBytes);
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
