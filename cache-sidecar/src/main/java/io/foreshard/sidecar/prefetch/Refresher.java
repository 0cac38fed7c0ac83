package io.foreshard.sidecar.prefetch;

import io.foreshard.core.Home;
import io.foreshard.core.Region;
import io.foreshard.core.prefetch.StandingRule;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.items.RegionalCache.Found;
import io.foreshard.sidecar.regional.StandingIndex;
import io.foreshard.sidecar.regional.StandingIndex.Due;
import io.foreshard.sidecar.regional.StandingIndex.Outcome;
import io.foreshard.sidecar.regional.StandingIndex.Settled;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Fetches standing copies again after their items have changed or moved, within the budget of all prefetches. It runs up to six times per second, but fetches
 * each item at most once per second. {@link #run} belongs to one thread, and blocks.
 */
public final class Refresher {

    private static final int MAX_UNDER_WAY = 200;

    /** While nothing is due, the index is trimmed and measured only this often. */
    private static final Duration IDLE_LOOK = Duration.ofSeconds(4);

    private final StandingIndex index;
    private final RegionalCache regional;
    private final PrefetchHomes homes;
    private final SharedRequestPrefetch budget;
    private final InstantSource clock;
    private final Counter refreshes;
    private final Counter refreshedBytes;
    private final Counter failures;
    private final Map<Key, CompletableFuture<Optional<Settled>>> underWay = new HashMap<>();
    private long nextLookNanos = System.nanoTime();
    private volatile long bytes;
    private volatile long copies;

    public Refresher(
            StandingIndex index,
            RegionalCache regional,
            PrefetchHomes homes,
            SharedRequestPrefetch budget,
            MeterRegistry registry,
            InstantSource clock) {
        this.index = index;
        this.regional = regional;
        this.homes = homes;
        this.budget = budget;
        this.clock = clock;
        this.refreshes = Counter.builder("foreshard.standing.refreshes")
                .description("Standing copies that were fetched again after a change")
                .register(registry);
        this.failures = Counter.builder("foreshard.standing.refresh.failures")
                .description("Refreshes that the home or the region's Redis did not answer")
                .register(registry);
        this.refreshedBytes = Counter.builder("foreshard.standing.refreshed.bytes")
                .description("Bytes of values that refreshes have fetched from other regions")
                .register(registry);
        Gauge.builder("foreshard.standing.items", () -> copies)
                .description("Distant items that the region keeps; 0 except at the region's keeper")
                .register(registry);
        Gauge.builder("foreshard.standing.memory.bytes", () -> bytes)
                .description("How much of sidecar.standingCopies.memory is used; 0 except at the region's keeper")
                .register(registry);
    }

    /** Stores what has arrived, and begins the fetches that are due. */
    public void run() throws IOException {
        List<Settled> settled = new ArrayList<>();
        underWay.values().removeIf(fetch -> {
            boolean done = fetch.isDone();
            if (done) {
                fetch.join().ifPresent(settled::add);
            }
            return done;
        });
        if (!settled.isEmpty()) {
            failures.increment((double) settled.stream()
                    .filter(one -> one.outcome() == Outcome.FAILED)
                    .count());
            index.settle(settled);
        }
        if (index.hasDue() || !settled.isEmpty() || System.nanoTime() - nextLookNanos >= 0) {
            beginDueFetches();
        }
    }

    public boolean isBusy() {
        return index.hasDue() || !underWay.isEmpty();
    }

    private void beginDueFetches() throws IOException {
        nextLookNanos = System.nanoTime() + IDLE_LOOK.toNanos();
        StandingIndex.Page page = index.take(MAX_UNDER_WAY - underWay.size());
        bytes = page.bytes();
        copies = page.copies();
        page.due().forEach(due -> underWay.computeIfAbsent(due.key(), key -> refresh(due)));
    }

    public long fetchedBytes() {
        return (long) refreshedBytes.count();
    }

    /** Another sidecar is the keeper. What was under way stays due. */
    public void rest() {
        underWay.clear();
        bytes = 0;
        copies = 0;
    }

    /** The result never fails. It is empty if the item has to wait for its next turn. */
    private CompletableFuture<Optional<Settled>> refresh(Due due) {
        Key key = due.key();
        if (!index.wants(key)) {
            return settled(key, Outcome.UNWANTED);
        }
        if (!index.rule().fetchesAgain(due.lastUseMillis(), due.unreadRefreshes(), clock.millis())) {
            return settled(key, Outcome.DECLINED);
        }
        return homes.locate(key.item())
                .thenCompose(home -> refresh(due, home))
                .exceptionally(failure -> Optional.of(new Settled(key, Outcome.FAILED)));
    }

    /** A home in this region is asked too, because it is the first to know that the item has left. */
    private CompletableFuture<Optional<Settled>> refresh(Due due, Home home) {
        Optional<Region> region = homes.regionOf(home.partition());
        if (region.isEmpty()) {
            return settled(due.key(), Outcome.UNWANTED); // its customer is being erased
        }
        if (homes.isDown(home.partition()) || !budget.afford(region.get(), due.bytes())) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        // The token has to be there before the home is asked, so that every later change withdraws it.
        CompletableFuture<Found> cached = new CompletableFuture<>();
        regional.read(due.key(), cached::complete);
        return cached.thenCompose(found -> {
            ItemCopy present = found.copy();
            if (present != null) {
                return settled(due.key(), homes.isFar(present.home()) ? Outcome.PRESENT : Outcome.NEARBY);
            }
            return found.isKnown()
                    ? homes.read(due.key()).thenApply(copy -> Optional.of(fetched(due, copy, found)))
                    : settled(due.key(), Outcome.FAILED);
        });
    }

    private Settled fetched(Due due, ItemCopy copy, Found marker) {
        if (!homes.isFar(copy.home())) {
            return new Settled(copy.key(), Outcome.NEARBY);
        }
        homes.regionOf(copy.home().partition()).ifPresent(far -> budget.charge(far, copy.size() - due.bytes()));
        refreshes.increment();
        refreshedBytes.increment((double) copy.size());
        return StandingRule.livesLongEnough(copy.endMillis(), clock.millis())
                ? new Settled(copy.key(), Outcome.FETCHED, new Found(copy, marker.token()))
                : new Settled(copy.key(), Outcome.UNWANTED);
    }

    private static CompletableFuture<Optional<Settled>> settled(Key key, Outcome outcome) {
        return CompletableFuture.completedFuture(Optional.of(new Settled(key, outcome)));
    }
}
