package io.foreshard.sidecar.items;

import io.foreshard.core.Home;
import io.foreshard.runtime.Callbacks;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Brings back requests that were sent to another region for an item that is in this one. The map misses a move if its watch is cut off, and the former home
 * cannot name the next one if it is cut off too. Thread-safe; nothing blocks.
 *
 * @param dispatch sends a request to a home
 */
record MissedMoves(HomeMap map, BiConsumer<HomeRequest<?>, Home> dispatch) {

    /** This is longer than a round trip to any region, and much shorter than it takes until a home counts as down. */
    static final Duration PATIENCE = Duration.ofSeconds(1);

    /** If the request stays unanswered and a store of this region owns its item, that store gets it too. */
    void watch(HomeRequest<?> request) {
        if (!request.leaveRegion()) {
            return;
        }
        CompletableFuture<Boolean> isAnswered = request.result()
                .handle((result, failure) -> true)
                .completeOnTimeout(false, PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        Callbacks.onSuccess(isAnswered, answered -> {
            if (!answered && request.isAbroad()) {
                Callbacks.onSuccess(
                        map.ownedHere(request.key().item(), Duration.ZERO),
                        owner -> owner.ifPresent(
                                home -> request.handOver().ifPresent(next -> dispatch.accept(next, home))));
            }
        });
    }

    /** A store may have named the home that has failed, and the item may have moved on from there. */
    void unlessHere(HomeRequest<?> request, Runnable otherwise) {
        if (!request.isAbroad()) {
            otherwise.run();
            return;
        }
        Callbacks.onSuccess(
                map.ownedHere(request.key().item(), PATIENCE),
                owner -> owner.filter(home -> home.epoch() > request.home().epoch())
                        .ifPresentOrElse(home -> dispatch.accept(request, home), otherwise));
    }
}
