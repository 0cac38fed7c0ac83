package io.foreshard.whatif;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.placement.prices.RegionPrices;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;

/** Who gains from the moves of a replay, compared with leaving every item where it starts. Immutable once it is built. */
final class Gains {

    private static final int STEPS = 120;

    /**
     * What the moves changed for one customer.
     *
     * @param savedMs how much less its accesses waited
     */
    record Customer(String customer, long accesses, long remoteBefore, long remote, long moves, double savedMs) {

        Customer plus(Customer other) {
            return new Customer(
                    customer,
                    accesses + other.accesses,
                    remoteBefore + other.remoteBefore,
                    remote + other.remote,
                    moves + other.moves,
                    savedMs + other.savedMs);
        }
    }

    /** The accesses from one region and how many of them were remote, in equal steps of the log's time. */
    record Lane(String region, List<Long> accesses, List<Long> remote) {}

    /** From this time on, an item lives in this region. */
    record Stay(long fromMs, String region) {}

    /** The accesses and homes of one item over time. */
    record Example(String customer, String item, List<Lane> lanes, List<Stay> homes) {}

    private static final class Counts {
        private long accesses;
        private long remote;
        private long moves;
        private double roundTrips;
    }

    private final AccessLog log;
    private final List<StrategyCosts.Move> moves;
    private final Assumptions assumptions;
    private final Map<ItemId, Customer> items = new HashMap<>();

    Gains(AccessLog log, List<StrategyCosts.Move> moves, RegionPrices prices, Assumptions assumptions) {
        this.log = log;
        this.moves = List.copyOf(moves);
        this.assumptions = assumptions;
        Map<ItemId, Counts> before = count(List.of(), prices);
        count(moves, prices).forEach((item, after) -> {
            Counts unmoved = before.getOrDefault(item, after);
            double saved = (unmoved.roundTrips - after.roundTrips) * prices.meanRoundTripMillis();
            items.put(
                    item,
                    new Customer(item.customerId(), after.accesses, unmoved.remote, after.remote, after.moves, saved));
        });
    }

    private Map<ItemId, Counts> count(List<StrategyCosts.Move> made, RegionPrices prices) {
        Map<ItemId, Counts> counts = new HashMap<>();
        Function<ItemId, Counts> of = item -> counts.computeIfAbsent(item, unseen -> new Counts());
        new ItemPlaces(assumptions) {
            @Override
            protected void countAccess(Access access, Region home) {
                double price = prices.access(access.region(), home);
                Counts item = of.apply(access.item());
                item.accesses++;
                item.remote += price > 0 ? 1 : 0;
                item.roundTrips += price * assumptions.roundTripsPerAccess();
            }

            @Override
            protected void countMove(long timeMillis, ItemId item, Region from, Region target) {
                of.apply(item).moves++;
            }

            @Override
            protected boolean countsMigrations() {
                return true;
            }
        }.replay(log.accesses(), made);
        return counts;
    }

    /** Returns all customers, the one that gains most first. */
    List<Customer> customers() {
        Map<String, Customer> customers = new HashMap<>();
        items.values().forEach(item -> customers.merge(item.customer(), item, Customer::plus));
        return customers.values().stream()
                .sorted(Comparator.comparingDouble(Customer::savedMs).reversed().thenComparing(Customer::customer))
                .toList();
    }

    /** Returns the item of a customer that gains most. */
    Optional<Example> example(String customer) {
        return items.entrySet().stream()
                .filter(entry -> entry.getKey().customerId().equals(customer))
                .max(Comparator.comparingDouble((Map.Entry<ItemId, Customer> entry) ->
                                entry.getValue().savedMs())
                        .thenComparing(Map.Entry::getKey))
                .map(entry -> example(entry.getKey()));
    }

    private Example example(ItemId item) {
        List<Access> accesses = log.accesses().stream()
                .filter(access -> access.item().equals(item))
                .toList();
        Region start = assumptions.startOf(accesses.get(0));
        SortedSet<Region> regions = new TreeSet<>(List.of(start));
        accesses.forEach(access -> regions.add(access.region()));
        List<Stay> homes = new ArrayList<>(List.of(new Stay(log.startMillis(), start.name())));
        for (StrategyCosts.Move move : moves) {
            if (move.item().equals(item) && move.timeMillis() <= log.endMillis()) {
                homes.add(new Stay(move.timeMillis(), move.target().name()));
                regions.add(move.target());
            }
        }
        List<Lane> lanes =
                regions.stream().map(region -> lane(region, accesses, homes)).toList();
        return new Example(item.customerId(), item.itemId(), lanes, homes);
    }

    private Lane lane(Region region, List<Access> accesses, List<Stay> homes) {
        long[] all = new long[STEPS];
        long[] remote = new long[STEPS];
        double stepMillis = (log.endMillis() - log.startMillis() + 1) / (double) STEPS;
        int stay = 0;
        for (Access access : accesses) {
            while (stay + 1 < homes.size() && homes.get(stay + 1).fromMs() < access.timestampMillis()) {
                stay++;
            }
            if (access.region().equals(region)) {
                int step = (int) Math.min(STEPS - 1, (access.timestampMillis() - log.startMillis()) / stepMillis);
                all[step]++;
                remote[step] += homes.get(stay).region().equals(region.name()) ? 0 : 1;
            }
        }
        return new Lane(
                region.name(),
                Arrays.stream(all).boxed().toList(),
                Arrays.stream(remote).boxed().toList());
    }
}
