package io.foreshard.sidecar.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.foreshard.configuration.StaleBounds;
import io.foreshard.core.Home;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.runtime.Callbacks;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.items.WriteResult;
import io.foreshard.sidecar.routing.HomeException;
import io.foreshard.sidecar.routing.HomeRouter;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps stale reads from going back in time. A client learns a state of a key under {@code staleIfError} only after the region's Redis has dropped all older
 * copies, so it makes no difference when this process dies. Thread-safe; nothing blocks; results fail with {@link HomeException}.
 */
final class StaleCopyGuard {

    private static final int MAX_LOCAL_ITEMS = 10_000;

    private final StaleBounds bounds;
    private final RegionalCache regional;
    private final HomeRouter homes;

    /** Holds the epochs of local items that have no copy from a former home any more. An epoch can return once its key is retired. */
    private final Cache<Key, Long> cleared = Caffeine.newBuilder()
            .maximumSize(MAX_LOCAL_ITEMS)
            .expireAfterWrite(ForgettingRules.MIN_KEPT)
            .executor(Runnable::run)
            .build();

    StaleCopyGuard(ReadPath.Caches caches, HomeRouter homes) {
        this.bounds = caches.staleBounds();
        this.regional = caches.regional();
        this.homes = homes;
    }

    boolean covers(Key key) {
        return bounds.isOn() && bounds.boundOf(key.item()).isPresent();
    }

    /** Returns the home's answer as soon as a client may have it. */
    CompletableFuture<ItemCopy> read(Key key, CompletableFuture<ItemCopy> answer) {
        if (!covers(key)) {
            return answer;
        }
        CompletableFuture<ItemCopy> released = new CompletableFuture<>();
        Callbacks.whenDone(answer, (copy, failure) -> {
            if (failure != null) {
                released.completeExceptionally(failure);
                return;
            }
            Callbacks.onSuccess(dropOlder(key, copy.home(), copy.itemVersion()), isSafe -> {
                if (isSafe) {
                    released.complete(copy);
                } else {
                    released.completeExceptionally(HomeException.withoutCache(key));
                }
            });
        });
        return released;
    }

    /** Returns a shadow's answer as soon as a client may have it, or nothing. */
    CompletableFuture<Optional<ItemCopy>> readShadow(Optional<ItemCopy> answer) {
        return answer.filter(copy -> covers(copy.key()))
                .map(copy ->
                        dropOlder(copy.key(), copy.itemVersion()).thenApply(isSafe -> answer.filter(any -> isSafe)))
                .orElseGet(() -> CompletableFuture.completedFuture(answer));
    }

    /** Returns whether it is clear that a write of this key could not be acknowledged, so that it should not be sent. */
    boolean refusesWrite(Key key) {
        return covers(key)
                && !regional.isUp()
                && homes.map().known(key.item()).filter(homes::isFar).isPresent();
    }

    /** Returns the result of a write as soon as a client may have it. */
    CompletableFuture<WriteResult> written(Key key, CompletableFuture<WriteResult> result) {
        return covers(key)
                ? result.exceptionallyCompose(
                                failure -> regional.flush().thenCompose(any -> CompletableFuture.failedFuture(failure)))
                        .thenCompose(this::acknowledge)
                : result;
    }

    private CompletableFuture<WriteResult> acknowledge(WriteResult written) {
        return dropOlder(written.key(), written.home(), written.itemVersion()).thenApply(isSafe -> {
            if (!isSafe) {
                throw HomeException.writtenWithoutCache(written.key());
            }
            return written;
        });
    }

    private CompletableFuture<Boolean> dropOlder(Key key, Home home, ItemVersion itemVersion) {
        return homes.isFar(home) ? dropOlder(key, itemVersion) : dropCopyOfFormerHome(key, home);
    }

    /**
     * Drops the region's older copies, or all if the item has no record. An erased item may have lost its version, so no comparison shows which copies are
     * older.
     */
    private CompletableFuture<Boolean> dropOlder(Key key, ItemVersion itemVersion) {
        if (!ForgettingRules.hasRecord(itemVersion.version())) {
            regional.discard(key);
        } else {
            regional.invalidate(key, itemVersion, false);
        }
        return regional.flush();
    }

    /**
     * Drops the copy that an earlier home in another region may have left. Only copies from other regions answer stale reads, so once per epoch is enough. A
     * region serves its own customers even if this fails.
     */
    private CompletableFuture<Boolean> dropCopyOfFormerHome(Key key, Home home) {
        if (Objects.equals(cleared.getIfPresent(key), home.epoch())) {
            return CompletableFuture.completedFuture(true);
        }
        regional.discard(key);
        return regional.flush().thenApply(isDropped -> {
            if (isDropped) {
                cleared.put(key, home.epoch());
            }
            return true;
        });
    }
}
