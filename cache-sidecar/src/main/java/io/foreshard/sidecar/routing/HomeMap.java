package io.foreshard.sidecar.routing;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.access.Routing;
import io.foreshard.sidecar.items.Key;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Which home owns an item, as far as this process knows. Thread-safe; nothing blocks. */
public interface HomeMap {

    /** May be stale: the store refuses then. */
    CompletableFuture<Home> locate(ItemId item);

    /** Returns the home if this process has loaded it, and asks no server. It may be stale. */
    default Optional<Home> known(ItemId item) {
        return Optional.empty();
    }

    /** Read anew, unless a home of at least this epoch is known. */
    CompletableFuture<Home> refresh(ItemId item, long minEpoch);

    /** As {@link #refresh}, for an answer that leaves this process. It fails with {@link #notConfirmed} instead of guessing. */
    default CompletableFuture<Home> confirmed(ItemId item, long minEpoch) {
        return refresh(item, minEpoch);
    }

    /** Returns the home if a store of this region has claimed the item within this time. The future never fails. */
    default CompletableFuture<Optional<Home>> ownedHere(ItemId item, Duration maxAge) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /** Returns the home of a table group's customer who exists in this region, and whom no sign-up is about to move. The future never fails. */
    default CompletableFuture<Optional<Home>> settledHere(ItemId item) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    static HomeException notConfirmed(ItemId item) {
        return new HomeException(
                Routing.Reason.UNREACHABLE,
                "TRYAGAIN the home of '" + Key.of(item)
                        + "' is not known: etcd does not answer, and no verified partition in reach owns it");
    }

    /**
     * Completes as soon as a home of at least this epoch becomes known, perhaps never; nothing is read for it. A caller that stops waiting
     * completes it. Dependent stages must not block.
     */
    default CompletableFuture<Home> awaitHome(ItemId item, long minEpoch) {
        return new CompletableFuture<>();
    }

    /** Takes the home that a store has named in a refusal. */
    default void noteRedirect(ItemId item, Home named) {}
}
