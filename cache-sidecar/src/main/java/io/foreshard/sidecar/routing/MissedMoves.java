package io.foreshard.sidecar.routing;

import io.foreshard.core.Home;
import io.foreshard.runtime.Callbacks;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/**
 * Brings back requests that were sent to another region for an item that is in this one. The map misses a move if its watch is cut off, and the former home
 * cannot name the next one if it is cut off too. After a second without an answer, a store of this region that claims the item therefore gets the request.
 * A write that the former home may have got stays with that one. Thread-safe; nothing blocks.
 */
final class MissedMoves {

    /** This is longer than a round trip to any region, and much shorter than it takes until a home counts as down. */
    static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Nearly all requests are answered in time, so they share one timer, which runs only while some are abroad. */
    private static final Executor NEXT_SWEEP =
            CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, Runnable::run);

    private final HomeMap map;
    private final BiConsumer<HomeRequest<?>, Home> dispatch;

    /** The queues of the homes bound this. */
    private final Map<HomeRequest<?>, Long> sentAtNanos = new ConcurrentHashMap<>();

    private final AtomicBoolean isSweepScheduled = new AtomicBoolean();

    /** @param dispatch sends a request to a home */
    MissedMoves(HomeMap map, BiConsumer<HomeRequest<?>, Home> dispatch) {
        this.map = map;
        this.dispatch = dispatch;
    }

    /** Watches a request that leaves the region. If the request stays unanswered and a store of this region owns its item, that store gets it too. */
    void watch(HomeRequest<?> request) {
        if (request.leaveRegion()) {
            sentAtNanos.put(request, System.nanoTime());
            Callbacks.whenDone(request.result(), (result, failure) -> sentAtNanos.remove(request));
            scheduleSweep();
        }
    }

    private void scheduleSweep() {
        if (isSweepScheduled.compareAndSet(false, true)) {
            NEXT_SWEEP.execute(Callbacks.reporting(this::sweep));
        }
    }

    private void sweep() {
        isSweepScheduled.set(false);
        long now = System.nanoTime();
        sentAtNanos.forEach((request, sent) -> {
            if (now - sent < TIMEOUT.toNanos()) {
                scheduleSweep();
            } else if (sentAtNanos.remove(request) != null && request.isRemote()) {
                bringBack(request);
            }
        });
    }

    private void bringBack(HomeRequest<?> request) {
        Callbacks.onSuccess(
                map.ownedHere(request.key().item(), Duration.ZERO),
                owner -> owner.ifPresent(home -> request.handOver().ifPresent(next -> dispatch.accept(next, home))));
    }

    /**
     * Sends the request to a store of this region that owns its item, and otherwise runs the given step. A store may have named the home that has failed,
     * and the item may have moved on from there.
     */
    void unlessHere(HomeRequest<?> request, Runnable otherwise) {
        if (!request.isRemote()) {
            otherwise.run();
            return;
        }
        Callbacks.onSuccess(
                map.ownedHere(request.key().item(), TIMEOUT),
                owner -> owner.filter(home -> home.epoch() > request.home().epoch())
                        .ifPresentOrElse(home -> dispatch.accept(request, home), otherwise));
    }
}
