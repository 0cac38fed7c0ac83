package io.foreshard.benchmarks.cost;

import io.foreshard.benchmarks.measure.Limits;
import io.foreshard.core.Region;
import io.foreshard.core.TimeScale;
import io.foreshard.stack.RegionDistances;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A scale model of a million customers who send 1,000 requests per second. It has fewer customers, whose days pass faster. Each sends as many requests per
 * day as in the original, so a request bears its true share of the ends of windows, of fitting models and of moves. Customers are numbered from 0, and the
 * first is the largest and the busiest.
 *
 * @param daySeconds the clock time in which a day of event time passes; one day is measured
 * @param maxItems the items of the largest customer
 * @param warmUpSeconds for how long the traffic runs between the jobs' catching up and the measurement
 * @param lagSeconds the jobs count as current with this lag, because event time follows the Kafka partition whose last access is oldest
 */
record CostPlan(int requestsPerSecond, int daySeconds, int maxItems, int warmUpSeconds, int lagSeconds) {
    static final List<Region> REGIONS = RegionDistances.DEFAULT_REGIONS;
    static final int VALUE_BYTES = 256;
    static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    /** The event time at which the stack starts. It is fixed, so that all runs have the same history. */
    static final Instant PRESENT = Instant.parse("2025-03-04T00:00:00Z");

    private static final double REQUESTS_PER_CUSTOMER_AND_DAY = 86.4;
    private static final int MIN_CUSTOMERS = 10;
    private static final int MAX_ITEMS_OF_SMALL_CUSTOMER = 4;
    private static final int MAX_REQUESTS_PER_DAY = 1_000_000;

    CostPlan {
        Limits.check("--requests-per-second", requestsPerSecond, 10, 10_000);
        Limits.check("--day-seconds", daySeconds, 20, 3_600);
        Limits.check(
                "--requests-per-second times --day-seconds",
                (long) requestsPerSecond * daySeconds,
                1,
                MAX_REQUESTS_PER_DAY);
        Limits.check("--max-items", maxItems, MAX_ITEMS_OF_SMALL_CUSTOMER, 10_000);
        Limits.check("--warm-up-seconds", warmUpSeconds, 0, 3_600);
        Limits.check("--lag-seconds", lagSeconds, 1, 3_600);
    }

    int requestsPerDay() {
        return requestsPerSecond * daySeconds;
    }

    int customers() {
        return Math.max(MIN_CUSTOMERS, (int) Math.round(requestsPerDay() / REQUESTS_PER_CUSTOMER_AND_DAY));
    }

    int itemsOf(int customer) {
        int rank = customer + 1;
        return Math.max(1 + customer % MAX_ITEMS_OF_SMALL_CUSTOMER, maxItems / rank / rank);
    }

    int items() {
        return IntStream.range(0, customers()).map(this::itemsOf).sum();
    }

    TimeScale timeScale(Instant now) {
        return new TimeScale(now, PRESENT, DAY_MILLIS / 1e3 / daySeconds);
    }
}
