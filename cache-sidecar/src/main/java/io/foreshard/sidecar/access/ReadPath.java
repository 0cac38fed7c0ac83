package io.foreshard.sidecar.access;

import io.foreshard.configuration.BoundedKeys.Caching;
import io.foreshard.configuration.StaleBounds;
import io.foreshard.core.Home;
import io.foreshard.core.access.Routing;
import io.foreshard.core.access.Staleness;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Probe;
import io.foreshard.partitions.redis.ReadCounts;
import io.foreshard.runtime.Callbacks;
import io.foreshard.schemas.codec.CopyHeader;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.ReadResult;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.items.RegionalCache.Found;
import io.foreshard.sidecar.items.Tier;
import io.foreshard.sidecar.memory.ByteBudget;
import io.foreshard.sidecar.routing.HomeException;
import io.foreshard.sidecar.routing.HomeRouter;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Answers every read: GET, MGET, HGET and all others. The sources are asked in this order, and the first valid copy answers:
 *
 * <ol>
 *   <li>the cache of this process, which also holds prefetched copies;
 *   <li>a shadow that a migration keeps in this region, in place of the caches: its store counts the demand;
 *   <li>the region's Redis, where {@link RegionalLookups} expects a gain;
 *   <li>the item's home, by the shard map;
 *   <li>if that is unreachable, an older copy that {@link StaleReads} allows.
 * </ol>
 *
 * A strict read starts at the home. Thread-safe; nothing blocks; results fail with {@link HomeException}.
 */
public final class ReadPath {

    private final Staleness staleness;
    private final CopyValidity validity;
    private final CopyUsage usage;
    private final LocalCache local;
    private final RegionalCache regional;
    private final LocalShadows shadows;
    private final HomeRouter homes;
    private final StaleReads stale;
    private final StaleCopyGuard guard;
    private final RegionalLookups regionalLookups;
    private final InstantSource clock;
    private final Map<Key, Lookup> atHome = new ConcurrentHashMap<>();
    private final LongAdder distantStrictReads = new LongAdder();
    private volatile boolean servesReadOnly;
    private volatile MissListener listener = new MissListener() {};

    /** The caches, nearest first, and how old their copies may be while a home is unreachable. */
    public record Caches(LocalCache local, RegionalCache regional, StaleBounds staleBounds) {

        public Caches(LocalCache local, RegionalCache regional) {
            this(local, regional, StaleBounds.NONE);
        }
    }

    /** Is notified of clients that wait for a home. Called on any thread; must not block. */
    public interface MissListener {

        /** A request found none of these keys in the caches. */
        default void missed(List<Key> keys) {}

        /** A request waited for a prefetch of this key, which has come. */
        default void joined(Key key) {}

        /** A request that has missed was sent on, because its home is not the one that was guessed. */
        default void redirected(Key key, Home home) {}

        /** A standing copy has answered a request that would otherwise have waited for the home. */
        default void spared(ItemCopy copy) {}
    }

    /** @param timeToLive of requested copies in caches, clock time */
    public ReadPath(
            Staleness staleness,
            Duration timeToLive,
            Caches caches,
            LocalShadows shadows,
            HomeRouter homes,
            InstantSource clock) {
        this.staleness = staleness;
        this.validity = new CopyValidity(staleness, caches.local(), shadows, homes, clock);
        this.usage = new CopyUsage(timeToLive, caches, homes, clock);
        this.local = caches.local();
        this.regional = caches.regional();
        this.shadows = shadows;
        this.homes = homes;
        this.stale = new StaleReads(caches, staleness.clockSkew(), homes, clock);
        this.guard = new StaleCopyGuard(caches, homes);
        this.regionalLookups = new RegionalLookups(local, regional, homes);
        this.clock = clock;
    }

    public void listen(MissListener missListener) {
        listener = missListener;
        homes.onRedirect((key, home) -> {
            Lookup waiting = atHome.get(key);
            if (waiting != null && waiting.isDemand) {
                missListener.redirected(key, home);
            }
        });
    }

    /** Returns one result for each key, in their order; a key may occur twice. */
    public List<Lookup> read(List<Key> keys, boolean strict) {
        List<Lookup> lookups = lookupsOf(keys);
        lookups.forEach(lookup -> lookup.isDemand = true);
        return ask(lookups, strict);
    }

    /** Reads with the same guarantees, but confirms no shadow and leads to no prefetch or standing copy. */
    public List<Lookup> peek(List<Key> keys, boolean strict) {
        return ask(lookupsOf(keys), strict);
    }

    /** Reads strictly for a command that needs no values, so a copy may hold an outline. */
    public List<Lookup> outline(List<Key> keys, boolean isDemand) {
        return askStrictly(keys, _ -> Optional.of(List.of()), isDemand, /* isOutline= */ true);
    }

    /** Reads strictly for commands that need only some elements, so a copy may hold an excerpt. */
    List<Lookup> select(List<Key> keys, Function<Key, Optional<List<Probe>>> probes, boolean isDemand) {
        return askStrictly(keys, probes, isDemand, /* isOutline= */ false);
    }

    private List<Lookup> askStrictly(
            List<Key> keys, Function<Key, Optional<List<Probe>>> probes, boolean isDemand, boolean isOutline) {
        List<Lookup> lookups = lookupsOf(keys);
        for (Lookup lookup : lookups) {
            lookup.isDemand = isDemand;
            lookup.isOutline = isOutline;
            lookup.probes = probes.apply(lookup.key);
        }
        return ask(lookups, /* strict= */ true);
    }

    /** Counts an access that only the home could answer at the key's shadow, if it has one. */
    public void demanded(Key key) {
        shadows.demanded(key);
    }

    private List<Lookup> lookupsOf(List<Key> keys) {
        List<Lookup> lookups = new ArrayList<>(keys.size());
        for (Key key : keys) {
            lookups.add(new Lookup(key, local.token(key), 0));
        }
        return lookups;
    }

    private List<Lookup> ask(List<Lookup> lookups, boolean strict) {
        if (strict) {
            for (Lookup lookup : lookups) {
                lookup.isStrict = true;
                if (lookup.isDemand) {
                    demanded(lookup.key);
                }
            }
            askHomes(lookups);
        } else {
            noteReadOnly(lookups);
            askLocalCache(lookups);
            askShadows(unanswered(lookups));
        }
        return lookups;
    }

    private void noteReadOnly(List<Lookup> lookups) {
        for (int i = 0; i < lookups.size() && !servesReadOnly; i++) {
            if (lookups.get(i).isDemand && lookups.get(i).key.caching() == Caching.ON_REQUEST) {
                servesReadOnly = true;
            }
        }
    }

    /** Returns whether a client has used READONLY for a key that is otherwise strict. Until then, a prefetched copy of such a key could answer no read. */
    public boolean servesReadOnly() {
        return servesReadOnly;
    }

    /**
     * A copy to fetch before it is requested.
     *
     * @param keepUntilMillis clock time
     */
    public record Wanted(Key key, long keepUntilMillis) {}

    /** Fetches copies that no client has requested yet. Shadows are not asked, because they would count that as demand. */
    public List<Lookup> prefetch(List<Wanted> wanted) {
        List<Lookup> lookups = wanted.stream()
                .map(one -> new Lookup(one.key(), local.token(one.key()), one.keepUntilMillis()))
                .toList();
        askLocalCache(lookups);
        askRegion(unanswered(lookups));
        return lookups;
    }

    /** Returns a valid copy from the cache of this process, or null. It asks no other source. */
    public @Nullable ItemCopy cached(Key key, long nowMillis) {
        ItemCopy copy = local.get(key);
        return copy != null && validity.mayAnswer(copy, nowMillis) ? copy : null;
    }

    /** Answers from the cache of this process. The clock is read only if there is a copy to check. */
    private void askLocalCache(List<Lookup> lookups) {
        long now = 0;
        for (Lookup lookup : lookups) {
            ItemCopy copy = local.get(lookup.key);
            if (copy != null) {
                now = now == 0 ? clock.millis() : now;
                if (validity.mayAnswer(copy, now)) {
                    answer(lookup, copy, Tier.LOCAL_CACHE);
                }
            }
        }
    }

    private static List<Lookup> unanswered(List<Lookup> lookups) {
        int answered = 0;
        for (Lookup lookup : lookups) {
            answered += lookup.isDone() ? 1 : 0;
        }
        if (answered == 0 || answered == lookups.size()) {
            return answered == 0 ? lookups : List.of();
        }
        return lookups.stream().filter(lookup -> !lookup.isDone()).toList();
    }

    private void askShadows(List<Lookup> lookups) {
        if (shadows.isEmpty()) {
            askRegion(lookups);
            return;
        }
        long oldest = staleness.oldestMillis(clock.millis());
        List<Lookup> others = new ArrayList<>();
        for (Lookup lookup : lookups) {
            if (!lookup.isDemand || shadows.of(lookup.key).isEmpty()) {
                others.add(lookup);
                continue;
            }
            Callbacks.whenDone(shadows.read(lookup.key, oldest).thenCompose(guard::readShadow), (found, failure) -> {
                ItemCopy copy = failure == null ? found.orElse(null) : null;
                if (copy != null && validity.mayShadowAnswer(copy)) {
                    local.written(copy.key(), copy.itemVersion(), clock.millis());
                    answer(lookup, copy, Tier.SHADOW);
                } else {
                    askRegion(List.of(lookup));
                }
            });
        }
        askRegion(others);
    }

    private void askRegion(List<Lookup> lookups) {
        AtomicInteger pending = new AtomicInteger(lookups.size());
        for (Lookup lookup : lookups) {
            Consumer<Found> then = found -> {
                lookup.found = homes.loaded().take(bytesOf(found)) ? found : Found.NOTHING;
                if (lookups.size() == 1 || pending.decrementAndGet() == 0) { // one key needs no atomic step
                    takeFromRegion(lookups);
                }
            };
            regionalLookups.read(lookup, found -> confirmIfOld(lookup, found, then));
        }
    }

    /** Asks the region about a copy that this process alone would have to reject. An item without a record is in no change log. */
    private void confirmIfOld(Lookup lookup, Found found, Consumer<Found> then) {
        ItemCopy copy = found.copy();
        long now = copy == null ? 0 : clock.millis();
        if (copy == null
                || !copy.hasRecord()
                || !copy.watermark().clocksAgree()
                || (validity.isValid(copy, now)
                        && local.admitsCopy(copy.key(), copy.itemVersion(), copy.asOfMillis()))) {
            then.accept(found);
        } else {
            lookup.isStanding = copy.keptUntilMillis() <= now;
            regional.confirm(found, lookup.isDemand ? usage.retainedUntilMillis(now) : 0, then);
        }
    }

    /**
     * Answers a read that is no demand, and therefore does not extend the life of a standing copy. A prefetch only needs to know that the copy exists. A
     * client's read gets it only if it is within the staleness bound, and not older than what this process has seen.
     */
    private void answerWithoutRenewal(Lookup lookup, ItemCopy copy, long nowMillis) {
        if (!lookup.isPrefetch()) {
            if (!staleness.isPossible(copy.asOfMillis(), nowMillis)
                    || !local.admitsCopy(copy.key(), copy.itemVersion(), copy.asOfMillis())) {
                return;
            }
            local.written(copy.key(), copy.itemVersion(), nowMillis);
        }
        lookup.complete(new ReadResult(copy, Tier.REGIONAL_CACHE, CopyHeader.NONE));
    }

    private static long bytesOf(Found found) {
        ItemCopy copy = found.copy();
        return copy == null ? 0 : ByteBudget.counted(copy.valueWeight());
    }

    private void takeFromRegion(List<Lookup> lookups) {
        long now = clock.millis();
        for (Lookup lookup : lookups) {
            homes.loaded().giveBack(bytesOf(lookup.found));
            ItemCopy copy = lookup.found.copy();
            ItemCopy arrived = copy == null ? null : cached(lookup.key, now);
            if (arrived != null && arrived.isAwaited()) { // a prefetch has ended since the local cache was asked
                answer(lookup, arrived, Tier.LOCAL_CACHE);
            } else if (copy != null && validity.isValid(copy, now) && local.adopt(copy, lookup.token, now)) {
                answer(lookup, copy, Tier.REGIONAL_CACHE);
                if (lookup.isStanding && lookup.isDemand) {
                    listener.spared(copy);
                }
            } else if (copy != null && !lookup.isDemand && lookup.isStanding && validity.isWithinBound(copy, now)) {
                answerWithoutRenewal(lookup, copy, now);
            }
        }
        List<Lookup> missing = unanswered(lookups);
        missing.forEach(lookup -> lookup.found = new Found(null, lookup.found.token()));
        if (!missing.isEmpty()) {
            joinOrAskHomes(missing, now);
        }
    }

    /**
     * Lets lookups of one key share a read that is in flight. A lookup does not join a read that began before the item's last change, or longer ago than the
     * staleness bound, because the answer might be too old.
     */
    private void joinOrAskHomes(List<Lookup> lookups, long nowMillis) {
        List<Lookup> first = new ArrayList<>(lookups.size());
        List<Key> requested = new ArrayList<>(lookups.size());
        for (Lookup lookup : lookups) {
            Key key = lookup.key;
            long token = local.token(key);
            Lookup running = atHome.get(key);
            ItemCopy copy = running == null ? cached(key, nowMillis) : null;
            if (copy != null) { // it has come since the local cache was asked
                answer(lookup, copy, Tier.LOCAL_CACHE);
            } else if (running != null
                    && running.token == token
                    && running.askedAtMillis >= staleness.oldestMillis(nowMillis)) {
                join(lookup, running);
            } else {
                lookup.token = token;
                lookup.askedAtMillis = nowMillis;
                atHome.put(key, lookup);
                Callbacks.whenDone(lookup, (served, failure) -> atHome.remove(key, lookup));
                first.add(lookup);
                if (lookup.isDemand) {
                    requested.add(key);
                }
            }
        }
        askHomes(first);
        if (!requested.isEmpty()) {
            listener.missed(requested);
        }
    }

    private void join(Lookup lookup, Lookup running) {
        Callbacks.whenDone(running, (served, failure) -> {
            Throwable homeFailure = failure == null ? running.homeFailure : failure;
            if (homeFailure != null) {
                fallBack(lookup, homeFailure);
                return;
            }
            if (running.isPrefetch() && lookup.isDemand && served.tier() == Tier.REMOTE_HOME) {
                boolean unusedToo = usage.markRequested(lookup.key);
                listener.joined(lookup.key);
            }
            answer(lookup, served.copy(), served.tier());
        });
    }

    /** Reads from the homes, with one round trip to each. */
    private void askHomes(List<Lookup> lookups) {
        var answers = homes.read(lookups, Lookup::question, regionalLookups::locate);
        for (int i = 0; i < answers.size(); i++) {
            Lookup lookup = lookups.get(i);
            Callbacks.whenDone(guard.read(lookup.key, answers.get(i)), (copy, failure) -> {
                if (failure == null) {
                    answer(lookup, keep(lookup, copy), homes.tierOf(copy.home().partition()));
                } else {
                    fallBack(lookup, failure);
                }
            });
        }
    }

    /** Returns whether an older copy may answer for this key while its home is unreachable. */
    public boolean hasStaleIfError(Key key) {
        return guard.covers(key);
    }

    /** Stops waiting for the home of a read whose time is up, if an older copy may answer instead. */
    public void stopWaiting(Lookup lookup) {
        if (!lookup.isDone() && !lookup.isStrict && guard.covers(lookup.key)) {
            fallBack(lookup, HomeException.of(lookup.key, Routing.Reason.UNREACHABLE, ""));
        }
    }

    private void fallBack(Lookup lookup, Throwable failure) {
        lookup.homeFailure = failure;
        if (lookup.isStrict || lookup.isPrefetch() || !(failure instanceof HomeException given)) {
            lookup.completeExceptionally(failure);
            return;
        }
        Callbacks.whenDone(stale.after(lookup.key, given), (copy, defect) -> {
            if (defect == null && copy.isPresent()) {
                lookup.complete(new ReadResult(copy.get(), Tier.REGIONAL_CACHE, CopyHeader.NONE));
            } else {
                lookup.completeExceptionally(defect == null ? failure : defect);
            }
        });
    }

    /** Returns how many reads a copy has answered in place of its unreachable home. */
    public long staleReads() {
        return stale.served();
    }

    /** Takes note of a client's read that no cache was allowed to answer. */
    public void countStrictRead(Tier tier) {
        if (tier == Tier.REMOTE_HOME) {
            distantStrictReads.increment();
            regional.countRead(ReadCounts.Kind.DISTANT_STRICT);
        }
    }

    /** Returns how many reads have gone to another region because no cache was allowed to answer. */
    public long distantStrictReads() {
        return distantStrictReads.sum();
    }

    private ItemCopy keep(Lookup lookup, ItemCopy read) {
        long now = clock.millis();
        ItemCopy copy = read.keptUntil(Math.max(usage.retainedUntilMillis(now), lookup.keepUntilMillis));
        if (!lookup.isPrefetch()) {
            local.markSuperseded(lookup.key);
        }
        // A request can find the copy as soon as it is kept, and has to see that it was prefetched.
        boolean isAwaited = lookup.isPrefetch() && homes.tierOf(read.home().partition()) == Tier.REMOTE_HOME;
        ItemCopy held = isAwaited ? copy.with(lookup.keepUntilMillis, ItemCopy.Origin.AWAITED) : copy;
        if (lookup.isForCache() && !(read.value() instanceof ItemValue.Excerpt)) {
            if (local.fill(held, lookup.token, now)) {
                regionalLookups.fill(lookup, copy);
            }
        } else if (lookup.key.caching() != Caching.NEVER) { // a later bounded read must not go back in time
            local.wrote(lookup.key, copy.itemVersion(), lookup.token, now);
        }
        return copy;
    }

    private void answer(Lookup lookup, ItemCopy copy, Tier tier) {
        if (lookup.isPrefetch() && tier == Tier.REMOTE_HOME) {
            local.markPrefetched(copy, lookup.keepUntilMillis);
        } else if (lookup.isPrefetch()) {
            local.keep(lookup.key, lookup.keepUntilMillis);
        }
        if (lookup.isDemand && !lookup.isStrict && !tier.isCache() && tier != Tier.SHADOW) {
            usage.noteUse(lookup.key, copy.home(), copy.endMillis(), /* isRead= */ true);
        }
        if (!lookup.isDemand) {
            lookup.complete(new ReadResult(copy, tier, CopyHeader.NONE));
            return;
        }
        if (lookup.isStrict) {
            countStrictRead(tier);
        }
        Tier logged = tier == Tier.LOCAL_CACHE && local.markReadAfterWrite(copy) ? Tier.LOCAL_HOME : tier;
        lookup.complete(new ReadResult(copy, tier, usage.headerOf(lookup, copy, logged), logged));
    }

    /** Returns where the use of copies is noted. */
    public CopyUsage usage() {
        return usage;
    }
}
