package io.foreshard.benchmarks.placement;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.whatif.Access;
import io.foreshard.whatif.AccessLog;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Generates logs of customers who change their region at about the same times every day. Each customer has one item, its own times, and between 20 and 120 accesses
 * per day, which come at random (Poisson). One access in ten is a write. The same seed gives the same log.
 */
public enum DailyHabit {
    /** A team works in three regions by turns of eight hours. */
    SHIFTS {
        @Override
        List<Visit> day(RandomGenerator random) {
            double begin = random.nextDouble(8);
            return List.of(
                    new Visit(0, begin, begin + 8, 1 / 3.0),
                    new Visit(1, begin + 8, begin + 16, 1 / 3.0),
                    new Visit(2, begin + 16, begin + 24, 1 / 3.0));
        }
    },
    /** A customer is in one region during the working day, in another one in the morning and evening, and sleeps at night. */
    COMMUTERS {
        @Override
        List<Visit> day(RandomGenerator random) {
            double leaves = random.nextDouble(6, 8);
            double returns = random.nextDouble(17, 19);
            return List.of(
                    new Visit(0, 5, leaves, 0.15), new Visit(1, leaves, returns, 0.55), new Visit(0, returns, 23, 0.3));
        }
    },

    /** The same commuter makes no access during a journey of 45 minutes between the regions. */
    COMMUTERS_WITH_JOURNEY {
        @Override
        List<Visit> day(RandomGenerator random) {
            List<Visit> visits = COMMUTERS.day(random);
            return List.of(
                    visits.get(0), visits.get(1).afterJourney(), visits.get(2).afterJourney());
        }
    };

    private static final double JOURNEY_HOURS = 0.75;

    private static final List<Region> REGIONS =
            Stream.of("eu-west", "us-east", "ap-south").map(Region::new).toList();
    private static final Instant MONDAY = Instant.parse("2026-01-05T00:00:00Z");
    private static final double HOUR_MILLIS = 3_600_000;
    private static final double MIN_PER_DAY = 20;
    private static final double MAX_PER_DAY = 120;

    /** Each day is up to this much earlier or later than usual. */
    private static final double MAX_DEVIATION_HOURS = 0.25;

    /**
     * A part of a usual day.
     *
     * @param place numbers the customer's regions
     * @param share of the day's accesses
     */
    record Visit(int place, double fromHour, double untilHour, double share) {

        Visit afterJourney() {
            return new Visit(place, fromHour + JOURNEY_HOURS, untilHour, share);
        }
    }

    /** Draws the usual day of one customer. */
    abstract List<Visit> day(RandomGenerator random);

    public AccessLog generate(long seed, int days, int customers) {
        RandomGenerator random = new SplittableRandom(seed);
        List<Access> accesses = new ArrayList<>();
        for (int customer = 0; customer < customers; customer++) {
            addCustomer(new ItemId("c" + customer, "doc"), days, random, accesses);
        }
        return AccessLog.of(accesses);
    }

    private void addCustomer(ItemId item, int days, RandomGenerator random, List<Access> accesses) {
        double perDay = MIN_PER_DAY * Math.pow(MAX_PER_DAY / MIN_PER_DAY, random.nextDouble());
        int first = random.nextInt(REGIONS.size());
        List<Visit> usual = day(random);
        for (int day = 0; day < days; day++) {
            long midnight = MONDAY.plus(Duration.ofDays(day)).toEpochMilli();
            double deviation = random.nextDouble(-MAX_DEVIATION_HOURS, MAX_DEVIATION_HOURS);
            for (Visit visit : usual) {
                Region region = REGIONS.get((first + visit.place()) % REGIONS.size());
                double meanGap = (visit.untilHour() - visit.fromHour()) / (perDay * visit.share());
                double hour = visit.fromHour() + meanGap * random.nextExponential();
                for (; hour < visit.untilHour(); hour += meanGap * random.nextExponential()) {
                    long millis = midnight + (long) ((hour + deviation) * HOUR_MILLIS);
                    accesses.add(new Access(millis, item, region, random.nextInt(10) == 0));
                }
            }
        }
    }
}
