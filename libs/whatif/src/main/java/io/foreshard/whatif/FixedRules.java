package io.foreshard.whatif;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.placement.prices.RegionPrices;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.Supplier;

/**
 * Sixteen simple rules that users would otherwise pick, each run over a whole log: the best of them in hindsight is what a
 * planner has to beat. The access that causes a move is still remote, and a rule starts no other move of an item while one is under way.
 * If the log is delayed, a rule learns of each access that much later.
 */
public final class FixedRules {

    private static final int[] IN_A_ROW = {1, 2, 3, 5};
    private static final int[][] HOME_AWARE = {{1, 2}, {1, 3}, {1, 5}, {1, 8}, {1, 12}, {1, 20}, {2, 5}, {2, 8}, {2, 12}
    };
    private static final int MAJORITY_DAYS = 10;
    private static final double TIE = 1e-9;

    static final List<String> SIMPLEST = List.of("nothing moves", "follow the last access");

    private final AccessLog log;
    private final List<Region> regions;
    private final RegionPrices prices;
    private final Assumptions assumptions;

    // The log is replayed sixteen times, so its items and regions are numbered once.
    private final long[] times;
    private final int[] itemOf;
    private final int[] regionOf;
    private final List<Integer> starts = new ArrayList<>();

    /** By the region of the access, then by that of the item. */
    private final double[][] accessPrices;

    /** Where one item should be after an access; asked for each, in their order. */
    private interface Rule {
        int next(long millis, int region, int place);
    }

    /** One item under one rule. It is under way while its target differs from its place. */
    private static final class Item {
        private final Rule rule;
        private int place;
        private int target;
        private long arrivalMillis;

        Item(Rule rule, int start) {
            this.rule = rule;
            this.place = start;
            this.target = start;
        }
    }

    private FixedRules(AccessLog log, RegionPrices prices, Assumptions assumptions) {
        SortedSet<Region> used = log.regions();
        if (assumptions.home() != null) {
            used.add(assumptions.home());
        }
        this.log = log;
        this.regions = List.copyOf(used);
        this.assumptions = assumptions;
        this.prices = prices;
        this.accessPrices = regions.stream()
                .map(from -> regions.stream()
                        .mapToDouble(home -> prices.access(from, home))
                        .toArray())
                .toArray(double[][]::new);
        this.times = log.accesses().stream().mapToLong(Access::timestampMillis).toArray();
        this.regionOf = log.accesses().stream()
                .mapToInt(access -> regions.indexOf(access.region()))
                .toArray();
        this.itemOf = new int[times.length];
        Map<ItemId, Integer> numbers = new HashMap<>();
        for (int i = 0; i < itemOf.length; i++) {
            Access access = log.accesses().get(i);
            itemOf[i] = numbers.computeIfAbsent(access.item(), unseen -> starts.size());
            if (itemOf[i] == starts.size()) {
                starts.add(regions.indexOf(assumptions.startOf(access)));
            }
        }
    }

    /** All of them on a log, the cheapest first. */
    public static List<Timeline> run(AccessLog log, RegionPrices prices) {
        return run(log, prices, Assumptions.DEFAULT);
    }

    public static List<Timeline> run(AccessLog log, RegionPrices prices, Assumptions assumptions) {
        List<Timeline> timelines = new FixedRules(log, prices, assumptions).all();
        timelines.sort(Comparator.comparingDouble(Timeline::cost));
        return timelines;
    }

    private List<Timeline> all() {
        List<Timeline> rules = new ArrayList<>();
        rules.add(replay(SIMPLEST.get(0), () -> (millis, region, place) -> place));
        for (int length : IN_A_ROW) {
            rules.add(replay(length == 1 ? SIMPLEST.get(1) : length + " in a row", () -> new InARow(length, length)));
        }
        rules.add(replay("majority of " + MAJORITY_DAYS + " days", Majority::new));
        for (int[] lengths : HOME_AWARE) {
            rules.add(replay(
                    lengths[0] + " in a row at home, " + lengths[1] + " away",
                    () -> new InARow(lengths[0], lengths[1])));
        }
        rules.add(replay("work function", LeastWork::new));
        return rules;
    }

    private Timeline replay(String name, Supplier<Rule> start) {
        Timeline timeline = new Timeline(name, log, prices, assumptions);
        long delay = assumptions.logDelay().toMillis();
        Item[] items = new Item[starts.size()];
        Arrays.setAll(items, index -> new Item(start.get(), starts.get(index)));
        int served = 0;
        for (int logged = 0; logged < times.length; logged++) {
            long now = times[logged] + delay;
            for (; served < times.length && (served <= logged || times[served] < now); served++) {
                int place = placeAt(items[itemOf[served]], times[served]);
                timeline.countAccess(times[served], accessPrices[regionOf[served]][place]);
            }
            Item item = items[itemOf[logged]];
            int next = item.rule.next(times[logged], regionOf[logged], placeAt(item, now));
            if (next != item.place && item.target == item.place) {
                item.target = next;
                item.arrivalMillis = now + assumptions.moveDuration().toMillis();
                timeline.countMove(item.arrivalMillis);
            }
        }
        return timeline;
    }

    private int placeAt(Item item, long millis) {
        if (assumptions.moveDuration().isZero() || item.arrivalMillis < millis) {
            item.place = item.target;
        }
        return item.place;
    }

    /** Moves to a region after some accesses in a row; another number counts for the region with most accesses so far. */
    private final class InARow implements Rule {
        private final int atHome;
        private final int away;
        private final long[] counts = new long[regions.size()];
        private int last = -1;
        private long length;
        private int home = -1;

        private InARow(int atHome, int away) {
            this.atHome = atHome;
            this.away = away;
        }

        @Override
        public int next(long millis, int region, int place) {
            length = region == last ? length + 1 : 1;
            last = region;
            home = home < 0 ? region : home;
            int next = length >= (region == home ? atHome : away) ? region : place;
            counts[region]++;
            home = counts[region] > counts[home] ? region : home;
            return next;
        }
    }

    /** Moves to the region with most accesses of the last days. */
    private final class Majority implements Rule {
        private final long[] counts = new long[regions.size()];
        private final Deque<long[]> recent = new ArrayDeque<>();

        @Override
        public int next(long millis, int region, int place) {
            while (!recent.isEmpty() && recent.getFirst()[0] < millis - MAJORITY_DAYS * 86_400_000L) {
                counts[(int) recent.removeFirst()[1]]--;
            }
            recent.addLast(new long[] {millis, region});
            counts[region]++;
            int most = 0;
            for (int i = 1; i < counts.length; i++) {
                most = counts[i] > counts[most] ? i : most;
            }
            return region != place && counts[most] > counts[place] ? most : place;
        }
    }

    /** Is where all accesses so far could have been served at the least cost (Borodin, Linial and Saks 1992). */
    private final class LeastWork implements Rule {
        private final double[] work = new double[regions.size()];
        private boolean started;

        @Override
        public int next(long millis, int region, int place) {
            for (int i = 0; i < work.length; i++) {
                work[i] += (started || i == place ? 0 : prices.move()) + accessPrices[region][i];
            }
            started = true;
            int best = CheapestWay.cheapest(work);
            for (int i = 0; i < work.length; i++) {
                work[i] = Math.min(work[i], work[best] + prices.move());
            }
            return work[best] + prices.move() <= work[place] + TIE ? best : place;
        }
    }
}
