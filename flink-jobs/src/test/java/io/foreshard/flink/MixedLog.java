package io.foreshard.flink;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.flink.analyzer.AnalysisHarness;
import io.foreshard.whatif.Access;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** A seeded log of travellers, commuters, shared customers and residents in the regions of {@link TestConfiguration}. Each customer is named after its kind. */
final class MixedLog {

    private static final int DAYS = 6;
    private static final int CUSTOMERS_PER_KIND = 4;
    private static final double HOUR_MILLIS = 3_600_000;
    private static final List<Region> REGIONS = Stream.of(
                    TestConfiguration.EUROPE, TestConfiguration.AMERICA, TestConfiguration.ASIA)
            .map(Region::new)
            .toList();

    private final SplittableRandom random;
    private final List<Access> accesses = new ArrayList<>();

    private MixedLog(long seed) {
        this.random = new SplittableRandom(seed);
    }

    /** Returns the accesses in the order of time. */
    static List<Access> of(long seed) {
        MixedLog log = new MixedLog(seed);
        for (int n = 0; n < CUSTOMERS_PER_KIND; n++) {
            log.travel("traveller" + n, n);
            log.commute("commuter" + n, n);
            log.visit("shared" + n, n, 0, 24 * DAYS, 1);
            log.visit("shared" + n, n + 1, 0, 24 * DAYS, 1.0 / (n + 1));
            log.visit("resident" + n, n, 0, 24 * DAYS, 2);
        }
        log.accesses.sort(Comparator.comparingLong(Access::timestampMillis));
        return log.accesses;
    }

    /** A traveller stays for half a day to two days, and is silent on the way. */
    private void travel(String customer, int home) {
        int region = home;
        double arrival = 0;
        while (arrival < 24 * DAYS) {
            double departure = Math.min(24 * DAYS, arrival + random.nextDouble(12, 48));
            visit(customer, region, arrival, departure, 3);
            region += random.nextInt(1, REGIONS.size());
            arrival = departure + random.nextDouble(2, 10);
        }
    }

    /** A commuter works a shift in each of two regions every day. */
    private void commute(String customer, int home) {
        for (int day = 0; day < DAYS; day++) {
            int morning = 24 * day + home;
            visit(customer, home, morning, morning + 5, 6);
            visit(customer, home + 1, morning + 12, morning + 17, 6);
        }
    }

    /** Adds accesses at random times, of which every fifth is a write. */
    private void visit(String customer, int region, double fromHour, double toHour, double ratePerHour) {
        double hour = fromHour + random.nextExponential() / ratePerHour;
        while (hour < toHour) {
            accesses.add(new Access(
                    AnalysisHarness.START + (long) (hour * HOUR_MILLIS),
                    new ItemId(customer, "cart"),
                    REGIONS.get(region % REGIONS.size()),
                    random.nextInt(5) == 0));
            hour += random.nextExponential() / ratePerHour;
        }
    }
}
