package io.foreshard.flink.analyzer;

import static io.foreshard.flink.TestConfiguration.AMERICA;
import static io.foreshard.flink.TestConfiguration.ASIA;
import static io.foreshard.flink.TestConfiguration.EUROPE;
import static io.foreshard.flink.analyzer.AnalysisHarness.HOUR;
import static io.foreshard.flink.analyzer.AnalysisHarness.START;

import io.foreshard.analysis.AccessSegment;
import io.foreshard.configuration.LiveParameters;
import io.foreshard.flink.TestConfiguration;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.QueryKind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Seeded input with everything that the analysis distinguishes: busy and rare items, trips, bursts, silence, late logs, backlogs, keys that expire, changes of
 * homes and parameters, queries and erasures.
 */
final class MixedTraffic {

    /** The history and the time to live are short, so that windows and items are dropped within days. */
    static final Map<String, String> SETTINGS = Map.of(
            "analyzer.historyWindows",
            "120",
            "analyzer.stateTimeToLive",
            "3d",
            "analyzer.maximumItemsPerCustomer",
            "32",
            "analyzer.anomalyRate",
            "0.5");

    private static final List<String> CUSTOMERS = List.of("single", "small", "medium", "large");

    private static final List<Integer> ITEM_COUNTS = List.of(1, 4, 20, 80);
    private static final List<String> REGIONS = List.of(EUROPE, AMERICA, ASIA);
    private static final int STEPS_PER_HOUR = 30;
    private static final long STEP_MILLIS = HOUR / STEPS_PER_HOUR;
    private static final long LATENESS_MILLIS = 300_000;

    private final SplittableRandom random;
    private long revision = 1;
    private long now = START;

    MixedTraffic(long seed) {
        random = new SplittableRandom(seed);
    }

    void sendHour(AnalysisHarness analysis, int hour) throws Exception {
        if (hour % 70 == 69) {
            now += 5 * HOUR; // the next hours are a backlog
        }
        for (int step = 0; step < STEPS_PER_HOUR; step++) {
            long time = START + hour * HOUR + step * STEP_MILLIS;
            now = Math.max(now, time);
            analysis.clock(now).watermark(time - LATENESS_MILLIS).tick();
            int owner = random.nextInt(CUSTOMERS.size());
            String item = "item" + (int) (Math.pow(random.nextDouble(), 3) * ITEM_COUNTS.get(owner));
            int phase = (hour + 23 * owner) % 100;
            if (phase < 92) {
                access(analysis, CUSTOMERS.get(owner), item, phase < 80 ? EUROPE : AMERICA, time);
            }
            interfere(analysis, CUSTOMERS.get(owner), item);
        }
    }

    private void access(AnalysisHarness analysis, String customer, String item, String region, long time)
            throws Exception {
        switch (random.nextInt(100)) {
            case 0 -> analysis.access(customer, item, anyRegion(), time);
            case 1, 2 -> analysis.access(customer, item, region, time - random.nextLong(2 * HOUR));
            case 3 -> analysis.access(customer, item, region, time - random.nextLong(150 * HOUR));
            case 4, 5 -> analysis.access(customer, item, region, time, random.nextLong(120_000));
            case 6 -> {
                for (int i = 0; i < 60; i++) {
                    analysis.access(customer, item, region, time + i);
                }
            }
            default ->
                analysis.accesses(
                        customer,
                        item,
                        new AccessSegment(region, time, time + 100, random.nextInt(1, 3), random.nextInt(2), 1, time));
        }
    }

    private void interfere(AnalysisHarness analysis, String customer, String item) throws Exception {
        switch (random.nextInt(1_500)) {
            case 0, 1, 2, 3 -> analysis.map(MapScope.ITEM, customer, item, anyRegion() + "-1", ++revision);
            case 4, 5 -> analysis.map(MapScope.CUSTOMER, customer, null, anyRegion() + "-1", ++revision);
            case 6 -> analysis.rule(++revision, anyRegion() + "-1");
            case 7 ->
                analysis.parameters(LiveParameters.of(TestConfiguration.with(
                                Map.of("analyzer.writeWeight", Integer.toString(random.nextInt(1, 9)))))
                        .toRecord(Instant.ofEpochMilli(now)));
            case 8, 9, 10, 11 -> analysis.ask(QueryKind.EXPLAIN, customer);
            case 12 -> analysis.ask(QueryKind.ERASE, "medium");
            default -> {}
        }
    }

    private String anyRegion() {
        return REGIONS.get(random.nextInt(REGIONS.size()));
    }
}
