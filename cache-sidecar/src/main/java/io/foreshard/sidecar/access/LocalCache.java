package io.foreshard.sidecar.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.foreshard.core.access.Floors;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import java.time.Duration;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Caches items in this process, within a limit in bytes. Its floors keep it from ever holding an older state of an item than this process has served, written
 * or seen in a change log. Thread-safe.
 */
public final class LocalCache {

    private static final long BUSY_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

    private final Cache<Key, ItemCopy> copies;
    private final Floors floors;
    private final Predicate<Key> allowed;
    private final long maxBytes;
    private final boolean off;
    private volatile long maintainedAtNanos = System.nanoTime();
    private volatile Consumer<Key> unusedPrefetch = key -> {};

    /**
     * @param maxBytes the limit; 0 keeps nothing
     * @param allowed whether policies allow a copy of this key here; it is asked at the last moment, so that a purge misses nothing
     */
    public LocalCache(long maxBytes, Floors floors, Predicate<Key> allowed) {
        this.maxBytes = maxBytes;
        this.off = maxBytes == 0;
        this.copies = Caffeine.newBuilder()
                .maximumWeight(maxBytes)
                .weigher((Key key, ItemCopy copy) -> copy.weight())
                .evictionListener((key, copy, cause) -> dropped(copy))
                .executor(this::maintain)
                .build();
        this.floors = floors;
        this.allowed = allowed;
    }

    /** At a moderate load the upkeep of one change costs less than waking a thread for it. A busy cache must not slow its callers down with it. */
    private void maintain(Runnable upkeep) {
        long now = System.nanoTime();
        boolean isBusy = now - maintainedAtNanos < BUSY_NANOS;
        maintainedAtNanos = now;
        if (isBusy) {
            ForkJoinPool.commonPool().execute(upkeep);
        } else {
            upkeep.run();
        }
    }

    /** Keeps at most this many bytes from now on, and never more than its own limit. */
    public void limitTo(long bytes) {
        copies.policy().eviction().orElseThrow().setMaximum(Math.min(maxBytes, bytes));
    }

    /** @param listener gets prefetched copies that are dropped before the first request; must not block */
    public void onUnusedPrefetch(Consumer<Key> listener) {
        unusedPrefetch = listener;
    }

    private void dropped(@Nullable ItemCopy copy) {
        if (copy != null && copy.isAwaited()) {
            unusedPrefetch.accept(copy.key());
        }
    }

    boolean isOff() {
        return off;
    }

    /** Returns whether a copy of this key may be in this region. */
    boolean allows(Key key) {
        return allowed.test(key);
    }

    /** Returns the cached copy, whether or not it is still valid. */
    public @Nullable ItemCopy get(Key key) {
        return off ? null : copies.getIfPresent(key);
    }

    /** Returns a token, which the caller must take before it reads a copy that is to be cached. */
    public long token(Key key) {
        return floors.token(key.hash());
    }

    /**
     * Keeps what the home answered to a read that began after the token was taken.
     *
     * @return whether it may be cached, here and in the region's Redis
     */
    boolean fill(ItemCopy copy, long token, long nowMillis) {
        floors.confirm(copy.key().hash(), copy.itemVersion(), nowMillis, token);
        return off ? mayKeep(copy, token) : put(copy, token, nowMillis);
    }

    /**
     * Keeps what another process read from the home.
     *
     * @param token taken before it was fetched
     * @return whether it may be served
     */
    boolean adopt(ItemCopy copy, long token, long nowMillis) {
        if (!admitsCopy(copy.key(), copy.itemVersion(), copy.asOfMillis())) {
            return false;
        }
        if (!off) {
            var _ = put(copy, token, nowMillis);
        }
        floors.raise(copy.key().hash(), copy.itemVersion(), nowMillis);
        return true;
    }

    private boolean mayKeep(ItemCopy copy, long token) {
        return floors.admitsFill(copy.key().hash(), copy.itemVersion(), token) && allowed.test(copy.key());
    }

    private boolean put(ItemCopy copy, long token, long nowMillis) {
        boolean[] kept = {false};
        ItemCopy _ = copies.asMap().compute(copy.key(), (key, held) -> {
            kept[0] = mayKeep(copy, token);
            if (kept[0] && (held == null || copy.isNewerThan(held) || isFromFuture(held, copy, nowMillis))) {
                return copy;
            }
            return held != null && held.itemVersion().mayPrecede(copy.itemVersion()) ? null : held;
        });
        return kept[0];
    }

    /** Returns whether the cached copy was read while the clock was ahead, which makes it useless. */
    private static boolean isFromFuture(ItemCopy held, ItemCopy next, long nowMillis) {
        return held.asOfMillis() > nowMillis && !next.itemVersion().mayPrecede(held.itemVersion());
    }

    /** Records the item's present state, so that no older one is served any more. */
    public void written(Key key, ItemVersion itemVersion, long nowMillis) {
        floors.raise(key.hash(), itemVersion, nowMillis);
        dropIf(key, held -> held.itemVersion().mayPrecede(itemVersion));
    }

    /**
     * Records a state that this process has written, or has read at the home without keeping a copy.
     *
     * @param token was taken before the home was asked
     */
    void wrote(Key key, ItemVersion itemVersion, long token, long nowMillis) {
        floors.confirm(key.hash(), itemVersion, nowMillis, token);
        dropIf(key, held -> held.itemVersion().mayPrecede(itemVersion));
    }

    /** Records that the home of this epoch is about to change, so its change log no longer keeps copies up to date. */
    public void closing(Key key, ItemVersion itemVersion, long nowMillis) {
        floors.close(key.hash(), itemVersion, nowMillis);
        dropIf(key, held -> held.home().epoch() <= itemVersion.epoch());
    }

    /** Drops an outdated copy. It also waits for a fill that has passed the floor and is not visible yet, which {@code computeIfPresent} would miss. */
    private void dropIf(Key key, Predicate<ItemCopy> outdated) {
        ItemCopy _ = copies.asMap().compute(key, (k, held) -> {
            if (held == null || !outdated.test(held)) {
                return held;
            }
            dropped(held);
            return null;
        });
    }

    private void change(Key key, Function<ItemCopy, @Nullable ItemCopy> changed) {
        ItemCopy _ = copies.asMap().computeIfPresent(key, (k, held) -> changed.apply(held));
    }

    /** Records that a client has read the item from its home although a prefetched copy may be here. */
    void markSuperseded(Key key) {
        dropped(get(key));
    }

    /** Records that the copy was fetched before any request. */
    void markPrefetched(ItemCopy copy, long untilMillis) {
        change(
                copy.key(),
                held -> held.isSameReadAs(copy) && !held.isPrefetched()
                        ? held.with(untilMillis, ItemCopy.Origin.AWAITED)
                        : held);
    }

    /** Records a request for a prefetched copy, which is kept like any other from now on. Returns whether it was the first. */
    boolean markRequested(Key key, long untilMillis) {
        ItemCopy held = get(key);
        return held != null
                && held.isAwaited()
                && copies.asMap()
                        .replace(
                                key,
                                held,
                                held.with(Math.max(untilMillis, held.keptUntilMillis()), ItemCopy.Origin.FORESEEN));
    }

    /** Records a read of a cached copy, and returns whether it is the first since a write has left that copy. */
    boolean markReadAfterWrite(ItemCopy copy) {
        return copy.origin() == ItemCopy.Origin.WRITTEN
                && copies.asMap()
                        .replace(copy.key(), copy, copy.with(copy.keptUntilMillis(), ItemCopy.Origin.REQUESTED));
    }

    /** Keeps a copy at least until then. */
    void keep(Key key, long untilMillis) {
        change(key, held -> held.keptUntilMillis() < untilMillis ? held.keptUntil(untilMillis) : held);
    }

    /** Returns whether a copy that was read elsewhere at {@code asOfMillis}, and is not cached here, may be served. */
    boolean admitsCopy(Key key, ItemVersion itemVersion, long asOfMillis) {
        return floors.admitsCopy(key.hash(), itemVersion, asOfMillis);
    }

    /** Returns whether this process remembers a change that has outdated the copy. */
    boolean supersedes(ItemCopy copy) {
        return floors.supersedes(copy.key().hash(), copy.itemVersion(), copy.asOfMillis());
    }

    /** Drops the copy of an item that may have changed. */
    void discard(Key key) {
        dropIf(key, held -> true);
    }

    /**
     * Drops the copies whose time is over, and the floors of keys that have ended. Keys that are never used again would otherwise stay until both are full.
     *
     * @param timeToLive of ordinary copies, so that none of them depends on a floor that goes
     */
    public void sweep(long nowMillis, Duration timeToLive) {
        Predicate<ItemCopy> isOver = copy -> copy.keptUntilMillis() <= nowMillis;
        copies.asMap().values().stream().filter(isOver).forEach(copy -> dropIf(copy.key(), isOver));
        floors.evictEnded(nowMillis - timeToLive.toMillis());
    }

    public void purge(Predicate<Key> forbidden) {
        copies.asMap().keySet().removeIf(forbidden);
    }

    public long entries() {
        return copies.estimatedSize();
    }

    /** Returns roughly how many bytes the cache holds. */
    public long bytes() {
        return copies.policy()
                .eviction()
                .map(eviction -> eviction.weightedSize().orElse(0))
                .orElse(0L);
    }
}
