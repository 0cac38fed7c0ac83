package io.foreshard.sidecar.access;

import io.foreshard.configuration.StaleBounds;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.StaleIfError;
import io.foreshard.core.access.Watermark;
import io.foreshard.partitions.redis.ReadCounts;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.routing.HomeException;
import io.foreshard.sidecar.routing.HomeRouter;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;

/**
 * Answers bounded reads whose home is unreachable, where a key rule has {@code staleIfError}. Only the region's Redis is asked, and anew for each read: an
 * erasure, and a change that has arrived at another sidecar, remove a copy there, while this process may never hear of them. Thread-safe; nothing blocks.
 */
final class StaleReads {

    private final StaleBounds bounds;
    private final Duration clockSkew;
    private final LocalCache local;
    private final RegionalCache regional;
    private final HomeRouter homes;
    private final InstantSource clock;
    private final LongAdder served = new LongAdder();

    StaleReads(ReadPath.Caches caches, Duration clockSkew, HomeRouter homes, InstantSource clock) {
        this.bounds = caches.staleBounds();
        this.clockSkew = clockSkew;
        this.local = caches.local();
        this.regional = caches.regional();
        this.homes = homes;
        this.clock = clock;
    }

    /** Returns the copy that answers in spite of the failure, if one may. */
    CompletableFuture<Optional<ItemCopy>> after(Key key, HomeException failure) {
        Optional<Duration> bound = boundOf(key);
        if (bound.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        StaleIfError rule = new StaleIfError(bound.get(), clockSkew);
        return regional.recall(key).thenApply(found -> {
            long now = clock.millis();
            Optional<ItemCopy> allowed = found.filter(this::isDistant)
                    .filter(copy -> rule.allows(failure.asReadFailure(), pingOf(copy), evidenceOf(copy), now));
            allowed.ifPresent(copy -> noteServed(copy, now));
            return allowed;
        });
    }

    /** {@link StaleCopyGuard} lets clients learn of local changes without Redis, so the copy must come from another region, and its item must not be here now. */
    private boolean isDistant(ItemCopy copy) {
        return homes.isFar(copy.home())
                && homes.map()
                        .known(copy.key().item())
                        .filter(home ->
                                !homes.isFar(home) && home.epoch() > copy.home().epoch())
                        .isEmpty();
    }

    long served() {
        return served.sum();
    }

    private Optional<Duration> boundOf(Key key) {
        return bounds.isOn() ? bounds.boundOf(key.item()) : Optional.empty();
    }

    private StaleIfError.Ping pingOf(ItemCopy copy) {
        PartitionId home = copy.home().partition();
        return homes.stores().containsKey(home) && homes.reachability(home).isSuspected()
                ? StaleIfError.Ping.FAILED
                : StaleIfError.Ping.ANSWERED;
    }

    private StaleIfError.Evidence evidenceOf(ItemCopy copy) {
        return new StaleIfError.Evidence(
                currentAtMillis(copy),
                copy.endMillis(),
                local.supersedes(copy),
                local.allows(copy.key()),
                copy.watermark().clocksAgree());
    }

    /** While no keeper runs, this process may have followed the change log further than the region's Redis has. */
    private long currentAtMillis(ItemCopy copy) {
        Watermark watermark = copy.watermark();
        long followedUntil = watermark.completeUntilMillis();
        boolean vouches = watermark.vouchesFor(copy.asOfMillis(), followedUntil)
                && local.admitsCopy(copy.key(), copy.itemVersion(), copy.asOfMillis());
        return vouches ? Math.max(copy.asOfMillis(), followedUntil) : copy.asOfMillis();
    }

    private void noteServed(ItemCopy copy, long nowMillis) {
        local.written(copy.key(), copy.itemVersion(), nowMillis);
        served.increment();
        regional.countRead(ReadCounts.Kind.STALE);
    }
}
