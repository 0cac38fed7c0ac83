package io.foreshard.sidecar;

import io.foreshard.configuration.SidecarSettings;
import io.foreshard.core.access.Floors;
import io.foreshard.core.access.Staleness;
import io.foreshard.runtime.Task;
import io.foreshard.sidecar.access.LocalCache;
import io.foreshard.sidecar.access.LocalShadows;
import io.foreshard.sidecar.access.ReadPath;
import io.foreshard.sidecar.access.Updates;
import io.foreshard.sidecar.access.WritePath;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.memory.HeapShare;
import io.foreshard.sidecar.routing.HomeRouter;
import io.foreshard.sidecar.server.CommandRunner;
import io.foreshard.sidecar.server.RequestLog;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Reads and writes items through the caches and at their homes. Thread-safe. */
final class DataPlane implements AutoCloseable {

    private static final int BYTES_PER_FLOOR = 115;

    /** If more than half as many items are in use, the region sometimes has to confirm the copies of other processes. */
    private static final int FLOORS =
            (int) Long.highestOneBit(Math.min(1 << 20, HeapShare.FLOORS.bytes() / BYTES_PER_FLOOR));

    /** When what was on its way during a purge is purged. */
    private static final long PURGE_AGAIN_MILLIS = 700;

    private static final Duration SWEEP_EVERY = Duration.ofMinutes(1);

    private final HomeRouter homes;
    private final RegionalCache regional;
    private final Predicate<Key> cacheable;
    private final ScheduledExecutorService timer;
    private final LocalCache local;
    private final ReadPath reads;
    private final WritePath writes;
    private final Updates updates;
    private final Task sweep;

    /**
     * @param homes is closed together with this
     * @param cacheable whether policies allow a copy of a key in this region
     */
    DataPlane(
            SidecarSettings settings,
            HomeRouter homes,
            RegionalCache regional,
            LocalShadows shadows,
            Predicate<Key> cacheable,
            ScheduledExecutorService timer,
            InstantSource clock) {
        Staleness staleness = new Staleness(settings.stalenessBound(), Staleness.clockSkew(settings.stalenessBound()));
        this.homes = homes;
        this.regional = regional;
        this.cacheable = cacheable;
        this.timer = timer;
        this.local = new LocalCache(
                Math.min(settings.localCacheBytes(), HeapShare.CONNECTIONS_AND_CACHE.bytes()),
                new Floors(FLOORS, staleness.clockSkew().toMillis()),
                cacheable);
        ReadPath.Caches caches = new ReadPath.Caches(local, regional, settings.staleBounds());
        this.reads = new ReadPath(staleness, settings.cacheTimeToLive(), caches, shadows, homes, clock);
        this.writes = new WritePath(caches, homes, clock);
        this.updates = new Updates(reads, writes);
        this.sweep = Task.every(
                        "cache-sweep", SWEEP_EVERY, () -> local.sweep(clock.millis(), settings.cacheTimeToLive()))
                .after(SWEEP_EVERY)
                .failureMeans("expired copies stay in memory until the cache is full");
    }

    /** Returns the task that frees the memory of expired copies. */
    Task sweep() {
        return sweep;
    }

    HomeRouter homes() {
        return homes;
    }

    LocalCache local() {
        return local;
    }

    ReadPath reads() {
        return reads;
    }

    CommandRunner newRunner(RequestLog log, SidecarSettings.RespLimits limits) {
        return new CommandRunner(reads, writes, updates, log, limits.outputBufferBytes());
    }

    /**
     * Removes from both caches what policies no longer allow here.
     *
     * @param globs over keys that cover all of it
     */
    void purge(List<String> globs) {
        if (!globs.isEmpty()) {
            purgeOnce(globs);
            var _ = timer.schedule(() -> purgeOnce(globs), PURGE_AGAIN_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void purgeOnce(List<String> globs) {
        Predicate<Key> forbidden = cacheable.negate();
        local.purge(forbidden);
        regional.purge(globs, forbidden);
    }

    @Override
    public void close() {
        updates.close();
        homes.close();
    }
}
