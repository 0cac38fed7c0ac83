package io.foreshard.benchmarks.prefetch;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.prefetch.PrefetchLedger;
import io.foreshard.core.prefetch.RequestPrefetch;
import io.foreshard.core.prefetch.StandingRule;
import io.foreshard.whatif.Access;
import io.foreshard.whatif.StandingCopy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Replays a trace through the caches of all regions. {@link RequestPrefetch} and {@link StandingRule} decide as in a sidecar; the caches themselves are modelled.
 * What is fetched is there a round trip later. Not thread-safe.
 */
final class PrefetchReplay {

    private static final long EXPIRE_MILLIS = 60_000;
    private static final int MAX_OUTSTANDING = 100_000;

    private final Topology topology;
    private final ReplaySettings settings;
    private final Strategy strategy;
    private final Fetches fetches;

    /** For good: the region of an item's first access. */
    private final Map<ItemId, Region> homes = new HashMap<>();

    /** What a home would list of a customer. */
    private final Map<Holder, NavigableSet<String>> names = new HashMap<>();

    private final Map<Region, Place> places = new HashMap<>();
    private long remote;
    private long sent;

    /** What the regions do beyond keeping what they have read. */
    enum Strategy {
        NOTHING,
        /** They fetch the items that are used together. */
        PREFETCH,
        /** They also keep standing copies, as sidecars do. */
        STANDING,
        /** They hold every version of every item, without any delay. */
        EVERYWHERE
    }

    /** Hears of every fetch ahead. */
    @FunctionalInterface
    interface Fetches {
        void fetched(ItemId item, Region to, long now);
    }

    private record Holder(String customerId, Region home) {}

    PrefetchReplay(Topology topology, ReplaySettings settings, Strategy strategy, Fetches fetches) {
        this.topology = topology;
        this.settings = settings;
        this.strategy = strategy;
        this.fetches = fetches;
        topology.regions().forEach(region -> places.put(region, new Place(region)));
    }

    void accept(Access access) {
        ItemId item = access.item();
        boolean isNew = !homes.containsKey(item);
        Region home = homes.computeIfAbsent(item, unseen -> access.region());
        namesAt(item, home).add(item.itemId());
        long now = access.timestampMillis();
        boolean asksHome = access.isWrite();
        Place place = places.computeIfAbsent(access.region(), Place::new);
        if (strategy == Strategy.EVERYWHERE) {
            sent += isNew || access.isWrite() ? places.size() - 1 : 0;
        } else if (access.isWrite()) {
            place.use(item, home, now, false);
            places.values().forEach(each -> each.written(item, home, now));
        } else {
            asksHome = place.read(item, home, now);
        }
        remote += asksHome && !home.equals(access.region()) ? 1 : 0;
    }

    private NavigableSet<String> namesAt(ItemId item, Region home) {
        return names.computeIfAbsent(new Holder(item.customerId(), home), unseen -> new TreeSet<>());
    }

    /** Ends the replay: copies that were never read are wasted. */
    void end() {
        places.values().forEach(place -> place.ledger.expire(Long.MAX_VALUE));
    }

    /** Accesses that took a round trip. */
    long remote() {
        return remote;
    }

    /** Values that homes have sent to other regions. */
    long sent() {
        return sent;
    }

    long items() {
        return homes.size();
    }

    /** Of all regions. */
    long sum(ToLongFunction<PrefetchLedger.Counts> figure) {
        return places.values().stream()
                .mapToLong(place -> figure.applyAsLong(place.ledger.counts()))
                .sum();
    }

    /** @param awaited whether it was fetched ahead and has not been asked for yet */
    private record Copy(long comesAt, long keptUntil, boolean awaited) {}

    /** A region with its cache, which has no bound of bytes. */
    private final class Place {
        private final Region here;
        private final Map<ItemId, Copy> copies = new HashMap<>();
        private final Map<ItemId, StandingCopy> index = new HashMap<>();
        private final RequestPrefetch prefetch;
        private final PrefetchLedger<ItemId> ledger = new PrefetchLedger<>(MAX_OUTSTANDING);
        private long expiredAt;

        Place(Region here) {
            this.here = here;
            this.prefetch = new RequestPrefetch(here, topology, settings.prefetch());
        }

        /** @return whether it took a round trip to the home */
        boolean read(ItemId item, Region home, long now) {
            expire(now);
            Copy copy = held(item, now);
            boolean waits = copy == null ? !isStanding(item, now) : now < copy.comesAt();
            if (copy == null) {
                copies.put(
                        item,
                        new Copy(now + (waits ? roundTrip(home) : 0), settings.keptUntilMillis(item, now), false));
                ledger.miss(item);
                sent += waits && !home.equals(here) ? 1 : 0;
            } else if (!copy.awaited()) {
                return waits;
            } else if (waits) {
                copies.put(item, new Copy(copy.comesAt(), copy.keptUntil(), false));
                ledger.join(item);
            } else {
                long keptUntil = Math.max(copy.keptUntil(), settings.keptUntilMillis(item, now));
                copies.put(item, new Copy(copy.comesAt(), keptUntil, false));
                ledger.access(item);
            }
            use(item, home, now, true);
            if (strategy != Strategy.NOTHING) {
                lookAhead(item, home, now);
            }
            return waits;
        }

        private void lookAhead(ItemId item, Region home, long now) {
            List<RequestPrefetch.Candidate> next = prefetch.used(item, now);
            if (home.equals(here)) {
                return;
            }
            next.forEach(candidate -> consider(candidate, now, 0));
            if (prefetch.beginListing(item, topology.partitionsIn(home).get(0), now)) {
                List<String> listed = namesAt(item, home).stream()
                        .limit(RequestPrefetch.LISTED_ITEMS)
                        .toList();
                prefetch.listed(item, listed, now).forEach(candidate -> consider(candidate, now, roundTrip(home)));
            }
        }

        void use(ItemId item, Region home, long now, boolean isRead) {
            if (strategy == Strategy.STANDING && !home.equals(here)) {
                index.computeIfAbsent(item, unseen -> new StandingCopy(settings.standing()))
                        .use(now, isRead);
            }
        }

        private boolean isStanding(ItemId item, long now) {
            StandingCopy standing = index.get(item);
            return standing != null && standing.isCurrent(now);
        }

        /** The copy that is here or on its way. */
        private @Nullable Copy held(ItemId item, long now) {
            Copy copy = copies.get(item);
            return copy != null && now < copy.keptUntil() ? copy : null;
        }

        private void consider(RequestPrefetch.Candidate candidate, long now, long delayMillis) {
            ItemId item = candidate.item();
            Region home = homes.getOrDefault(item, here);
            if (held(item, now) == null
                    && !isStanding(item, now)
                    && prefetch.decide(candidate.trusted(ledger.trust(false)), home, now)
                            == RequestPrefetch.Verdict.FETCH) {
                long keptUntil = settings.keptUntilMillis(item, now);
                copies.put(item, new Copy(now + delayMillis + roundTrip(home), keptUntil, true));
                ledger.plan(item, keptUntil, candidate);
                ledger.fetch(item);
                prefetch.fetched(candidate, home, settings.itemBytes());
                fetches.fetched(item, here, now);
                sent++;
            }
        }

        void written(ItemId item, Region home, long now) {
            copies.remove(item);
            ledger.drop(item);
            prefetch.written(item, now);
            StandingCopy standing = index.get(item);
            if (standing != null
                    && standing.changed(now, roundTrip(home), () -> prefetch.afford(home, settings.itemBytes(), now))) {
                sent++;
            }
        }

        private long roundTrip(Region home) {
            return Math.round(topology.roundTripMillis(here, home));
        }

        private void expire(long now) {
            if (now - expiredAt >= EXPIRE_MILLIS) {
                expiredAt = now;
                ledger.expire(now);
            }
        }
    }
}
