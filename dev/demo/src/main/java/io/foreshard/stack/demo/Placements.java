package io.foreshard.stack.demo;

import static java.util.Objects.requireNonNull;

import io.foreshard.configuration.CostConfiguration;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.placement.prices.RegionPrices;
import io.foreshard.sidecar.access.CopyUsage;
import io.foreshard.stack.demo.DemoResult.Load;
import io.foreshard.stack.demo.DemoResult.Placement;
import io.foreshard.whatif.Access;
import io.foreshard.whatif.CheapestWay;
import io.foreshard.whatif.ItemPlaces;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Counts what the placement of some customers' data brought over the last half of the run, and what other placements would have brought.
 *
 * <p>All placements are counted by one method, from the accesses that were really sent. An access waits for another region if no cached copy answers it and
 * either its item's home is elsewhere or the item has just moved. Foreshard's moves and copies are the real ones: a read that its client got in less than
 * half a round trip has not waited. Prefetches and refreshes count as traffic. Immutable.
 */
final class Placements {

    private static final double NANOS_PER_MILLI = 1e6;
    private static final double MILLIS_PER_HOUR = 3.6e6;

    private final DemoEvidence evidence;
    private final Rules rules;
    private final Topology topology;
    private final Predicate<String> customers;
    private final List<Observation> observations;
    private final List<Access> accesses;

    /** Those that a copy in their region answers. */
    private final Set<Access> cached = Collections.newSetFromMap(new IdentityHashMap<>());

    /** Of the items' values, in bytes. */
    private final Map<ItemId, Double> sizes;

    /**
     * What holds for every placement.
     *
     * @param heldMillis how long a cache holds a copy, event time
     * @param moveCost of the optimum's moves, in mean round trips
     * @param factor event seconds for each second of the clock
     */
    record Rules(Topology topology, CostConfiguration costs, long heldMillis, double moveCost, double factor) {

        /** @param cached false for applications that read their own tables */
        static Rules of(ForeshardConfiguration configuration, boolean cached) {
            Duration timeToLive = cached ? configuration.sidecar().cacheTimeToLive() : Duration.ZERO;
            Duration kept = configuration.timeScale().toEventDuration(timeToLive);
            long heldMillis = Math.round(kept.toMillis() * (1 - CopyUsage.TIME_TO_LIVE_JITTER / 2));
            return new Rules(
                    configuration.toTopology(),
                    configuration.costs(),
                    heldMillis,
                    configuration.planner().placement().moveCostRoundTrips(),
                    configuration.timeScale().factor());
        }
    }

    /** @param customers whose data is placed */
    Placements(DemoEvidence evidence, Rules rules, Predicate<String> customers) {
        this.evidence = evidence;
        this.rules = rules;
        this.topology = rules.topology();
        this.customers = customers;
        this.observations = evidence.observations().stream()
                .filter(seen -> customers.test(seen.access().item().customerId()))
                .sorted(Comparator.comparingLong(seen -> seen.access().timestampMillis()))
                .toList();
        this.accesses = observations.stream().map(Observation::access).toList();
        this.sizes = evidence.served().stream()
                .filter(access -> access.bytes() > 0)
                .collect(Collectors.groupingBy(ServedAccess::item, Collectors.averagingDouble(ServedAccess::bytes)));
        findCached();
    }

    private boolean isSlow(Observation seen) {
        return roundTrips(seen) >= 1;
    }

    /** Returns the latency as a multiple of the round trip to the nearest other region. */
    private double roundTrips(Observation seen) {
        Region here = seen.access().region();
        double shortestRoundTrip = topology.regions().stream()
                .filter(other -> !other.equals(here))
                .mapToDouble(other -> topology.roundTripMillis(here, other))
                .min()
                .orElse(0);
        return seen.latencyNanos() / (shortestRoundTrip * NANOS_PER_MILLI);
    }

    /**
     * By the rules of the sidecar: any read leaves a copy in its region, which is held for a while or until the item is written. So it does not
     * depend on where the item's home is.
     */
    private void findCached() {
        Map<ItemId, Map<Region, Long>> heldUntil = new HashMap<>();
        for (Access access : accesses) {
            Map<Region, Long> copies = heldUntil.computeIfAbsent(access.item(), unseen -> new HashMap<>());
            if (access.isWrite()) {
                copies.clear();
            } else if (access.timestampMillis() < copies.getOrDefault(access.region(), Long.MIN_VALUE)) {
                cached.add(access);
            } else {
                copies.put(access.region(), access.timestampMillis() + rules.heldMillis());
            }
        }
    }

    /** The run itself. */
    Placement measured() {
        Traffic traffic = run();
        long prefetched =
                evidence.latePrefetches().fetched() + evidence.latePrefetches().refreshed();
        double bytes = prefetched * sizes.values().stream().collect(Collectors.averagingDouble(size -> size));
        return traffic.sum(prefetched, bytes, meanUsd(bytes));
    }

    private Traffic run() {
        Traffic traffic = new Traffic();
        if (rules.heldMillis() > 0) {
            observations.stream()
                    .filter(seen -> seen.answered() && !seen.access().isWrite() && roundTrips(seen) < 0.5)
                    .forEach(seen -> traffic.spared.add(seen.access()));
        }
        Deque<MoveObserved> moves = new ArrayDeque<>(committed());
        for (Access access : accesses) {
            while (!moves.isEmpty() && moves.element().committedEventMillis() <= access.timestampMillis()) {
                MoveObserved move = moves.remove();
                traffic.move(
                        move.committedEventMillis(), move.item(), new Region(move.targetRegion()), pauseMillis(move));
            }
            var _ = traffic.serve(access);
        }
        return traffic;
    }

    private List<MoveObserved> committed() {
        return evidence.committed().stream()
                .filter(move -> customers.test(move.item().customerId()))
                .sorted(Comparator.comparingLong(MoveObserved::committedEventMillis))
                .toList();
    }

    private long pauseMillis(MoveObserved move) {
        return Math.round(move.pauseMicros() * rules.factor() / 1000);
    }

    /** Returns how the machine coped, by the accesses that should have been quick and by the time that a move took. */
    Load load() {
        Set<Access> waited = run().waited;
        List<Observation> late = observations.stream()
                .filter(seen -> seen.access().timestampMillis() >= evidence.middleMillis())
                .toList();
        List<Observation> local =
                late.stream().filter(seen -> !waited.contains(seen.access())).toList();
        double moveSeconds = moveMillis() / rules.factor() / 1000;
        return Load.of(slowShare(late), slowShare(local), moveSeconds);
    }

    private double slowShare(List<Observation> some) {
        return some.stream().filter(this::isSlow).count() / Math.max(1.0, some.size());
    }

    /** Returns the accesses and the homes of one item over the whole run. */
    Story story(ItemId item) {
        Set<Access> waited = run().waited;
        List<Story.Request> requests = observations.stream()
                .filter(seen -> seen.access().item().equals(item))
                .map(seen -> new Story.Request(
                        hours(seen.access().timestampMillis()),
                        seen.access().region().name(),
                        seen.latencyNanos() / NANOS_PER_MILLI,
                        waited.contains(seen.access())))
                .toList();
        List<Story.Home> homes = new ArrayList<>();
        requests.stream().findFirst().ifPresent(first -> homes.add(new Story.Home(0, first.region())));
        committed().stream()
                .filter(move -> move.item().equals(item))
                .forEach(move -> homes.add(new Story.Home(hours(move.committedEventMillis()), move.targetRegion())));
        List<String> regions = Stream.concat(
                        requests.stream().map(Story.Request::region),
                        homes.stream().map(Story.Home::region))
                .distinct()
                .toList();
        return new Story(item.customerId(), item.itemId(), regions, requests, homes);
    }

    private double hours(long eventMillis) {
        return Math.max(0, eventMillis - evidence.startMillis()) / MILLIS_PER_HOUR;
    }

    /** Where copies were prefetched from is not counted: they cost the mean of all pairs of regions. */
    private double meanUsd(double bytes) {
        return topology.regions().stream()
                .flatMapToDouble(from -> topology.regions().stream()
                        .filter(to -> !to.equals(from))
                        .mapToDouble(to -> rules.costs().usd(from, to, bytes)))
                .average()
                .orElse(0);
    }

    /** Every item stays in the region of its customer's first access. */
    Placement firstRegion() {
        Traffic traffic = new Traffic();
        accesses.forEach(traffic::serve);
        return traffic.sum(0, 0, 0);
    }

    /** Every item follows its last access; a move takes and pauses as long as the median one of the run. */
    Placement followLast() {
        Traffic traffic = new Traffic();
        long moveMillis = moveMillis();
        long pauseMillis = median(this::pauseMillis);
        Deque<Access> moves = new ArrayDeque<>();
        Set<ItemId> moving = new HashSet<>();
        for (Access access : accesses) {
            while (!moves.isEmpty() && moves.element().timestampMillis() + moveMillis <= access.timestampMillis()) {
                Access cause = moves.remove();
                moving.remove(cause.item());
                traffic.move(cause.timestampMillis() + moveMillis, cause.item(), cause.region(), pauseMillis);
            }
            Region home = traffic.serve(access);
            if (!home.equals(access.region()) && moving.add(access.item())) {
                moves.add(access);
            }
        }
        return traffic.sum(0, 0, 0);
    }

    /** Returns the event time from the cause of a move to its commit. It includes the way through both jobs. */
    private long moveMillis() {
        return median(move -> move.committedEventMillis() - move.requestedEventMillis());
    }

    private long median(ToLongFunction<MoveObserved> figure) {
        long[] sorted = evidence.committed().stream().mapToLong(figure).sorted().toArray();
        return sorted.length == 0 ? 0 : sorted[sorted.length / 2];
    }

    /** The least waiting for accesses and moves that is possible if the future is known. */
    Placement optimum() {
        RegionPrices prices = new RegionPrices(topology, rules.moveCost());
        Traffic traffic = new Traffic();
        accesses.stream().collect(Collectors.groupingBy(Access::item)).values().forEach(item -> {
            List<Access> unanswered =
                    item.stream().filter(Predicate.not(cached::contains)).toList();
            Iterator<Region> way =
                    CheapestWay.of(unanswered, topology.regions(), prices).iterator();
            for (Access access : item) {
                if (!cached.contains(access)) {
                    traffic.move(access.timestampMillis(), access.item(), way.next());
                }
                var _ = traffic.serve(access);
            }
        });
        return traffic.sum(0, 0, 0);
    }

    /** Sums what crosses regions in the last half of the run. */
    private final class Traffic extends ItemPlaces {

        private final Map<ItemId, Long> pausedUntil = new HashMap<>();

        /** The accesses of the whole run that waited for another region. */
        private final Set<Access> waited = Collections.newSetFromMap(new IdentityHashMap<>());

        /** The reads that are known to have been answered within their region. */
        private final Set<Access> spared = Collections.newSetFromMap(new IdentityHashMap<>());

        private long served;
        private long paid;
        private long reads;
        private long moves;
        private double bytes;
        private double usd;

        /** All items of a customer start in the region of its first access. */
        Traffic() {
            Map<String, Region> first = new HashMap<>();
            accesses.forEach(access -> first.putIfAbsent(access.item().customerId(), access.region()));
            accesses.stream()
                    .map(Access::item)
                    .distinct()
                    .forEach(item -> move(Long.MIN_VALUE, item, requireNonNull(first.get(item.customerId()))));
        }

        void move(long timeMillis, ItemId item, Region target, long pauseMillis) {
            move(timeMillis, item, target);
            pausedUntil.put(item, timeMillis + pauseMillis);
        }

        @Override
        protected void countAccess(Access access, Region home) {
            boolean paused = access.timestampMillis() < pausedUntil.getOrDefault(access.item(), Long.MIN_VALUE);
            boolean waits =
                    !cached.contains(access) && !spared.contains(access) && (paused || !home.equals(access.region()));
            if (waits) {
                waited.add(access);
            }
            if (access.timestampMillis() < evidence.middleMillis()) {
                return;
            }
            served++;
            if (waits) {
                paid++;
                reads += access.isWrite() || home.equals(access.region()) ? 0 : 1;
                send(access.item(), home, access.region());
            }
        }

        @Override
        protected void countMove(long timeMillis, ItemId item, Region from, Region target) {
            if (timeMillis >= evidence.middleMillis()) {
                moves++;
                send(item, from, target);
            }
        }

        private void send(ItemId item, Region from, Region to) {
            if (!from.equals(to)) {
                double size = sizes.getOrDefault(item, 0.0);
                bytes += size;
                usd += rules.costs().usd(from, to, size);
            }
        }

        /** The sums, with copies that were fetched before a request. */
        Placement sum(long prefetched, double prefetchedBytes, double prefetchedUsd) {
            return new Placement(
                    served == 0 ? 0 : paid / (double) served,
                    moves,
                    reads + prefetched,
                    Math.round(bytes + prefetchedBytes),
                    usd + prefetchedUsd);
        }
    }
}
