package io.foreshard.flink.planner;

import static io.foreshard.flink.TestConfiguration.AMERICA;
import static io.foreshard.flink.TestConfiguration.EUROPE;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.flink.TestCustomers;
import io.foreshard.flink.analyzer.AnalysisHarness;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.QueryKind;
import io.foreshard.schemas.RegionForecast;
import io.foreshard.schemas.ShardMapChange;
import io.foreshard.schemas.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/**
 * The analyzer's operator feeds the planner's with a log that is an hour late. No run can then bring the data to a region in time, and the customer never pauses, so
 * the rule that goes by habit cannot either. A move that comes in time is thus the work of the forecast.
 */
class ForecastMovesHarnessTest {

    private static final String CUSTOMER = TestCustomers.treated("team");
    private static final String ITEM = "doc";
    private static final long HOUR = Duration.ofHours(1).toMillis();
    private static final long STEP = Duration.ofMinutes(10).toMillis();
    private static final long LATENESS = Duration.ofMinutes(5).toMillis();
    private static final long START = PlacementHarness.MIDNIGHT.toEpochMilli();
    private static final long END = START + Duration.ofDays(18).toMillis();
    private static final long MEASURED = END - Duration.ofDays(2).toMillis();

    /** The last two days have nine changes of region. */
    private static String inTurnsOfFiveHours(long millis) {
        return (millis - START) / HOUR % 10 < 5 ? EUROPE : AMERICA;
    }

    /** Windows that do not divide a day leave the analyzer without its daily and weekly profiles, so only a fitted model can foresee a change. */
    private static Map<String, String> withoutCalendar(String family) {
        return Map.of("analyzer.forecastFamily", family, "analyzer.window", "50m", "analyzer.horizon", "25h");
    }

    @Test
    void anArimaModelMovesACustomerAheadOfDemand() throws Exception {
        try (Jobs jobs = new Jobs(withoutCalendar("arima"), ForecastMovesHarnessTest::inTurnsOfFiveHours)) {
            jobs.run();

            assertTrue(jobs.changesMetInTime() >= 7, jobs.changesMetInTime() + " of 9");
            MobilityScore published = jobs.analyzer.scores().get(jobs.scores - 1);
            assertEquals(List.of("arima", "arima"), models(published));
            MobilityScore explained = jobs.analyzer
                    .ask(QueryKind.EXPLAIN, CUSTOMER)
                    .getDemands()
                    .get(0)
                    .getScore();
            assertEquals(
                    2,
                    models(requireNonNull(explained)).stream()
                            .filter(model -> model.matches("ARIMA\\(\\d,\\d,\\d\\).*"))
                            .count(),
                    explained::toString);
        }
    }

    @Test
    void stateOnDiskLearnsTheDelayOfTheLogToo() throws Exception {
        Map<String, String> settings = withoutCalendar("arima");
        try (Jobs jobs = new Jobs(
                AnalysisHarness.openOnDisk(settings), settings, ForecastMovesHarnessTest::inTurnsOfFiveHours)) {
            jobs.run();
            assertTrue(jobs.changesMetInTime() >= 7, jobs.changesMetInTime() + " of 9");
        }
    }

    @Test
    void aFamilyWithoutAutoregressionMissesTheSameChanges() throws Exception {
        try (Jobs jobs = new Jobs(withoutCalendar("count"), ForecastMovesHarnessTest::inTurnsOfFiveHours)) {
            jobs.run();

            assertEquals(0, jobs.changesMetInTime());
        }
    }

    @Test
    void aCommuterMovesAheadOfDemandWithTheDefaultFamily() throws Exception {
        try (Jobs jobs = new Jobs(Map.of(), millis -> (millis / HOUR + 17) % 24 < 11 ? AMERICA : EUROPE)) {
            jobs.run();

            assertEquals(4, jobs.changesMetInTime());
        }
    }

    private static List<String> models(MobilityScore score) {
        return score.getForecasts().stream().map(RegionForecast::getModel).toList();
    }

    /** Both operators, with the shard map between them. Each confident request is committed immediately. */
    private static final class Jobs implements AutoCloseable {

        private final AnalysisHarness analyzer;
        private final PlacementHarness planner;
        private final LongFunction<String> regionAt;
        private final SplittableRandom random = new SplittableRandom(1);
        private String home = EUROPE + "-1";
        private long epoch = 1;
        private int runs;
        private int scores;
        private int requests;
        private int metInTime;

        Jobs(Map<String, String> settings, LongFunction<String> regionAt) throws Exception {
            this(AnalysisHarness.open(settings), settings, regionAt);
        }

        Jobs(AnalysisHarness analyzer, Map<String, String> settings, LongFunction<String> regionAt) throws Exception {
            this.analyzer = analyzer;
            this.planner = PlacementHarness.open(settings);
            this.regionAt = regionAt;
        }

        void run() throws Exception {
            analyzer.clock(START).map(MapScope.ITEM, CUSTOMER, ITEM, home, epoch);
            for (long now = START + HOUR; now < END; now += STEP) {
                planner.reach(Instant.ofEpochMilli(now));
                commitRequests(now);
                countChange(now);
                analyzer.clock(now).watermark(now - LATENESS);
                long happened = now - HOUR;
                for (int left = 2 + random.nextInt(3); left > 0; left--) {
                    analyzer.access(CUSTOMER, ITEM, regionAt.apply(happened), happened);
                }
                forwardRecords();
                commitRequests(now);
            }
        }

        /** Returns how often in the last two days the data went to a region in the hour before that region's turn, and was there when the turn began. */
        int changesMetInTime() {
            return metInTime;
        }

        private void countChange(long now) {
            String region = regionAt.apply(now);
            if (now >= MEASURED && !region.equals(regionAt.apply(now - STEP)) && home.equals(region + "-1")) {
                MigrationRequest latest = planner.requests().get(requests - 1);
                metInTime += latest.getPredictedArrival() != null && latest.getCreatedAt() > now - HOUR ? 1 : 0;
            }
        }

        private void forwardRecords() throws Exception {
            for (List<AccessRun> all = analyzer.runs(); runs < all.size(); runs++) {
                planner.give(PlannerRecord.of(all.get(runs)));
            }
            for (List<MobilityScore> all = analyzer.scores(); scores < all.size(); scores++) {
                planner.give(PlannerRecord.of(all.get(scores)));
            }
        }

        private void commitRequests(long now) throws Exception {
            for (List<MigrationRequest> all = planner.requests(); requests < all.size(); requests++) {
                assertTrue(all.get(requests).getCreatedAt() >= now - STEP, "a request is dated by its late access");
                if (all.get(requests).getVerdict() == Verdict.CONFIDENT) {
                    home = all.get(requests).getTargetPartition();
                    epoch++;
                    analyzer.map(MapScope.ITEM, CUSTOMER, ITEM, home, epoch);
                    planner.give(PlannerRecord.of(ShardMapChange.newBuilder()
                            .setScope(MapScope.ITEM)
                            .setCustomerId(CUSTOMER)
                            .setItemId(ITEM)
                            .setPartition(home)
                            .setEpoch(epoch)
                            .setRevision(epoch)
                            .build()));
                }
            }
        }

        @Override
        public void close() {
            analyzer.close();
            planner.close();
        }
    }
}
