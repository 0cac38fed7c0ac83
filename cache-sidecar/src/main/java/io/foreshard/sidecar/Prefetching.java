package io.foreshard.sidecar;

import io.foreshard.configuration.BoundedKeys;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.SidecarSettings;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.prefetch.PrefetchSchedule;
import io.foreshard.core.prefetch.RequestPrefetch;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.PrefetchHint;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.sidecar.access.CopyUsage;
import io.foreshard.sidecar.access.LocalShadows;
import io.foreshard.sidecar.changes.CacheInvalidator;
import io.foreshard.sidecar.items.ChangeLogWatermarks;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.memory.HeapShare;
import io.foreshard.sidecar.policy.RegionPolicies;
import io.foreshard.sidecar.prefetch.CopyTraffic;
import io.foreshard.sidecar.prefetch.HintIntake;
import io.foreshard.sidecar.prefetch.PrefetchHomes;
import io.foreshard.sidecar.prefetch.Prefetcher;
import io.foreshard.sidecar.prefetch.Refresher;
import io.foreshard.sidecar.prefetch.RunRegions;
import io.foreshard.sidecar.prefetch.SharedRequestPrefetch;
import io.foreshard.sidecar.regional.RedisRegionalCache;
import io.foreshard.sidecar.regional.StandingIndex;
import io.foreshard.sidecar.routing.HomeMap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Set;

/** Starts everything that brings copies into a region ahead of their requests: hints, items that are used together, and standing copies. */
final class Prefetching {

    /** Hints given longer ago have had their time, in all but the slowest clocks. */
    private static final Duration HINTS_LOOKBACK = Duration.ofMinutes(5);

    /** How long before the expected access an item is fetched, clock time. */
    private static final Duration LEAD = Duration.ofSeconds(5);

    private static final int MAX_HINTS = 10_000;

    /** Changes and fetches of this time share their calls to Kafka, Redis and the homes. */
    private static final Duration KEEPER_PAUSE = Duration.ofMillis(150);

    /** A keeper without fetches waits this long for the next change. */
    private static final Duration IDLE_KEEPER_WAIT = Duration.ofMillis(500);

    private final ForeshardConfiguration configuration;
    private final SidecarSettings settings;
    private final Region region;
    private final RegionPolicies policies;
    private final BoundedKeys boundedKeys;
    private final DataPlane plane;
    private final PrefetchHomes homes;
    private final SharedRequestPrefetch onRequest;
    private final SidecarMetrics metrics;
    private final CopyTraffic traffic;
    private final InstantSource clock;

    Prefetching(
            ForeshardConfiguration configuration,
            Region region,
            RegionPolicies policies,
            DataPlane plane,
            HomeMap map,
            LocalShadows shadows,
            SidecarMetrics metrics,
            InstantSource clock) {
        this.configuration = configuration;
        this.settings = configuration.sidecar();
        this.region = region;
        this.policies = policies;
        this.boundedKeys = settings.boundedKeys();
        this.plane = plane;
        this.metrics = metrics;
        this.clock = clock;
        this.traffic = new CopyTraffic(region, configuration.timeScale(), clock);
        Topology topology = configuration.toTopology();
        this.homes = new PrefetchHomes(topology, map, plane.homes(), shadows, this::allows);
        // A prefetched copy is held for as long as the shortest of those that came with it.
        long hold = Math.round(settings.cacheTimeToLive().toMillis() * (1 - CopyUsage.TIME_TO_LIVE_JITTER));
        var learning =
                RequestPrefetch.Settings.of(hold, settings.prefetchPerSecond()).within(HeapShare.HABITS.bytes());
        this.onRequest = new SharedRequestPrefetch(new RequestPrefetch(region, topology, learning), clock);
    }

    /** A prefetched copy lies in this process, so it is of use only if the clients of this process may read it. */
    private boolean allows(ItemId item) {
        return allows(item, plane.reads().servesReadOnly());
    }

    /** Only a bounded read or its client's write begins a standing copy, and that may have happened at any sidecar of the region. */
    private boolean allowsStanding(ItemId item) {
        return allows(item, /* servesReadOnly= */ true);
    }

    private boolean allows(ItemId item, boolean servesReadOnly) {
        if (!policies.allowsPrefetch(item) || configuration.tables().containsKey(item.itemId())) {
            return false;
        }
        return switch (boundedKeys.of(item)) {
            case NEVER -> false;
            case ON_REQUEST -> servesReadOnly;
            case BY_DEFAULT -> true;
        };
    }

    /** The item was written, here or elsewhere. */
    void written(Key key) {
        onRequest.written(key);
    }

    /** Starts to fetch on hints and on requests. */
    void start(Messaging messaging, Resources resources, Supervisor supervisor) {
        var limits = new PrefetchSchedule.Limits(LEAD.toMillis(), MAX_HINTS, settings.prefetchPerSecond());
        var schedule = new PrefetchSchedule(limits, configuration.controlGroup(), this::allows);
        HintIntake intake = new HintIntake(region, configuration.timeScale(), schedule, clock, metrics.registry());
        RunRegions runs = new RunRegions(region);
        Prefetcher prefetcher =
                resources.add(new Prefetcher(intake, onRequest, runs, homes, plane.reads(), metrics.registry(), clock));
        prefetcher.start(supervisor);
        traffic.count(prefetcher::fetchedBytes);
        supervisor.start(traffic.task(messaging::book));
        metrics.watch(plane.reads());
        metrics.listen(prefetcher::accessed);
        plane.reads().listen(prefetcher);
        plane.local().onUnusedPrefetch(prefetcher::dropped);
        messaging.follow(Topic.ACCESS_RUNS, AccessRun.class, HINTS_LOOKBACK, runs);
        messaging.follow(Topic.PREFETCH_HINTS, PrefetchHint.class, HINTS_LOOKBACK, intake);
    }

    /** Returns the name of the keeper's task and of its election. */
    String keeperName() {
        return "cache-keeper-" + region;
    }

    /** Turns standing copies on, and returns the task that keeps them current. It needs an election. */
    Task keeping(
            RedisRegionalCache cache, Messaging messaging, Set<PartitionId> nearby, ChangeLogWatermarks watermarks) {
        StandingIndex index = cache.keepStanding(settings.standingCopies(), this::allowsStanding);
        CacheInvalidator invalidator = messaging.invalidator(index, nearby);
        Refresher refresher = new Refresher(index, cache, homes, onRequest, metrics.registry(), clock);
        traffic.count(refresher::fetchedBytes);
        return Task.every(keeperName(), KEEPER_PAUSE, () -> keep(invalidator, refresher))
                .when(() -> cache.isUp() && policies.areKnown() && watermarks.clocksAgree())
                .otherwise(() -> {
                    invalidator.close();
                    refresher.rest();
                })
                .backingOff(Backoff.doubling(Duration.ofMillis(200), Duration.ofSeconds(5)))
                .failureMeans("standing copies are not refreshed at present");
    }

    private static void keep(CacheInvalidator invalidator, Refresher refresher) {
        try {
            invalidator.follow(refresher.isBusy() ? KEEPER_PAUSE.dividedBy(2) : IDLE_KEEPER_WAIT);
            refresher.run();
        } catch (IOException e) {
            throw new UncheckedIOException("the region's cache: " + e.getMessage(), e);
        }
    }
}
