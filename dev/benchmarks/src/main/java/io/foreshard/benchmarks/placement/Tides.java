package io.foreshard.benchmarks.placement;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.whatif.Access;
import io.foreshard.whatif.AccessLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A generated log whose demand moves between regions, mostly in ways that a forecast can learn. Accesses are Poisson with a daily
 * curve; one in ten is a write. The same seed gives the same log.
 */
public final class Tides {

    private static final List<String> REGIONS = List.of(
            "us-east", "us-west", "eu-west", "eu-central", "ap-south", "ap-southeast", "ap-northeast", "sa-east");
    /** From UTC, h. */
    private static final int[] OFFSETS = {-5, -8, 0, 1, 5, 8, 9, -3};

    private static final long MONDAY = 1_767_571_200_000L;
    private static final long HOUR_MILLIS = 3_600_000;
    private static final double STRAY_CHANCE = 0.01;
    private static final int BURST = 40;

    private enum Kind {
        /** Used in three regions by turns, eight hours each, less on weekends. */
        SHIFT,
        /** Used in two regions with overlapping working hours. */
        OVERLAP,
        /** In one region on weekdays, in another on weekends. */
        COMMUTER,
        /** At home but for trips of 2 to 10 days to anywhere. */
        TRAVELLER,
        /** At home but for a stray access now and then. */
        RESIDENT,
        /** At home but for an hour of many accesses from elsewhere. */
        BURST
    }

    private final RandomGenerator random;
    private final int hours;
    private final List<Region> regions = REGIONS.stream().map(Region::new).toList();
    private final List<Access> accesses = new ArrayList<>();

    private Tides(long seed, int days) {
        this.random = new SplittableRandom(seed);
        this.hours = days * 24;
    }

    /** @param items of each customer; with more than one, an access opens a session that touches several, mostly in the customer's own order */
    public static AccessLog generate(long seed, int days, int customers, int items) {
        Tides tides = new Tides(seed, days);
        double[] shares = tides.random.doubles(Kind.values().length, 0.5, 1.5).toArray();
        for (int i = 0; i < customers; i++) {
            double drawn = tides.random.nextDouble(Arrays.stream(shares).sum());
            int kind = 0;
            while (drawn >= shares[kind]) {
                drawn -= shares[kind++];
            }
            tides.addCustomer("c" + i, Kind.values()[kind], items);
        }
        return AccessLog.of(tides.accesses);
    }

    private void addCustomer(String id, Kind kind, int count) {
        double rate = Math.exp(random.nextGaussian(0.6, 0.7));
        List<Integer> places = shuffled(IntStream.range(0, REGIONS.size()));
        int[] stays = new int[hours];
        Arrays.fill(stays, places.get(0));
        if (kind == Kind.TRAVELLER) {
            travel(stays, places);
        }
        int bursts = kind == Kind.BURST ? random.nextInt(3) : 0;
        int[] burstHours = random.ints(bursts, 0, hours).toArray();
        List<ItemId> items = IntStream.range(0, count)
                .mapToObj(i -> new ItemId(id, "doc" + i))
                .toList();
        List<Integer> habit = shuffled(IntStream.range(1, count));
        for (int hour = 0; hour < hours; hour++) {
            double[] demand = demand(kind, hour, rate, places, stays[hour]);
            for (int burst : burstHours) {
                demand[places.get(1)] += burst == hour ? BURST : 0;
            }
            for (int region = 0; region < demand.length; region++) {
                if (demand[region] > 0) {
                    for (double at = next(demand[region]); at < 1; at += next(demand[region])) {
                        touch(MONDAY + (long) ((hour + at) * HOUR_MILLIS), regions.get(region), items, habit);
                    }
                }
            }
        }
    }

    private double next(double rate) {
        return random.nextExponential() / rate;
    }

    private List<Integer> shuffled(IntStream numbers) {
        List<Integer> order = new ArrayList<>(numbers.boxed().toList());
        for (int i = order.size() - 1; i > 0; i--) {
            Collections.swap(order, i, random.nextInt(i + 1));
        }
        return order;
    }

    private void travel(int[] stays, List<Integer> places) {
        double begin = random.nextDouble(20);
        while (begin * 24 < hours) {
            double end = begin + random.nextDouble(2, 10);
            int to = places.get(random.nextInt(1, places.size()));
            Arrays.fill(stays, (int) (begin * 24), (int) Math.min(hours, end * 24), to);
            begin = end + 14 * random.nextExponential();
        }
    }

    /** Expected accesses of an hour from each region. */
    private double[] demand(Kind kind, int hour, double rate, List<Integer> places, int stay) {
        double[] demand = new double[REGIONS.size()];
        boolean weekend = hour / 24 % 7 >= 5;
        switch (kind) {
            case SHIFT -> demand[places.get(hour % 24 / 8)] = rate * (weekend ? 0.3 : 1);
            case OVERLAP -> {
                demand[places.get(0)] = !weekend && isDay(hour, places.get(0), 8, 18) ? rate : 0;
                demand[places.get(1)] = !weekend && isDay(hour, places.get(1), 8, 18) ? 0.6 * rate : 0;
            }
            case COMMUTER, TRAVELLER, RESIDENT, BURST -> {
                int place = kind == Kind.COMMUTER && weekend ? places.get(1) : stay;
                demand[place] = rate * (isDay(hour, place, 7, 23) ? 1 : 0.2);
            }
        }
        if (kind == Kind.RESIDENT && random.nextDouble() < STRAY_CHANCE) {
            demand[random.nextInt(demand.length)] = 1;
        }
        return demand;
    }

    private static boolean isDay(int hour, int region, int from, int until) {
        int local = Math.floorMod(hour + OFFSETS[region], 24);
        return from <= local && local < until;
    }

    private void touch(long millis, Region region, List<ItemId> items, List<Integer> habit) {
        add(millis, region, items.get(0));
        if (items.size() > 1) {
            List<Integer> order =
                    random.nextDouble() < 0.8 ? habit : shuffled(habit.stream().mapToInt(i -> i));
            int touched = 1 + (int) (Math.pow(random.nextDouble(), 2) * order.size());
            long time = millis;
            for (int item : order.subList(0, touched)) {
                time += 50 + (long) (300 * random.nextExponential());
                add(time, region, items.get(item));
            }
        }
    }

    private void add(long millis, Region region, ItemId item) {
        accesses.add(new Access(millis, item, region, random.nextInt(10) == 0));
    }
}
