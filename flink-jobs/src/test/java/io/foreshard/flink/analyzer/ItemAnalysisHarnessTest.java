package io.foreshard.flink.analyzer;

import static io.foreshard.flink.TestConfiguration.AMERICA;
import static io.foreshard.flink.TestConfiguration.ASIA;
import static io.foreshard.flink.TestConfiguration.EUROPE;
import static io.foreshard.flink.analyzer.AnalysisHarness.HOUR;
import static io.foreshard.flink.analyzer.AnalysisHarness.START;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.analysis.AccessSegment;
import io.foreshard.analysis.AnalyzerRecords;
import io.foreshard.analysis.AnalyzerSettings;
import io.foreshard.analysis.Due;
import io.foreshard.analysis.ItemEvaluation;
import io.foreshard.analysis.OperatorTime;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.mobility.AnswerCounts;
import io.foreshard.core.mobility.ItemAnalyzer;
import io.foreshard.core.mobility.ItemState;
import io.foreshard.core.mobility.PopulationProfile;
import io.foreshard.core.mobility.ScoreTrigger;
import io.foreshard.flink.TestConfiguration;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.AnomalyKind;
import io.foreshard.schemas.AnomalyUpdate;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.Operation;
import io.foreshard.schemas.QueryKind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The analysis on Flink's operator harness. */
class ItemAnalysisHarnessTest {

    private static final long MINUTE = 60_000;
    private static final Map<String, String> ON_TIME = Map.of("analyzer.lateness", "0s");

    @Test
    void theFirstAccessOfAnItemIsARunAndAScoreImmediately() throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(ON_TIME)) {
            analysis.access("anna", "cart", ASIA, START, Operation.WRITE);

            MobilityScore score = analysis.scores().get(0);
            assertEquals("anna:cart|NEW|0/0", score.getId());
            assertEquals(io.foreshard.schemas.ScoreTrigger.NEW, score.getTrigger());
            assertEquals(homeByConfiguration("anna").partition().name(), score.getHomePartition());
            assertEquals(1, score.getHomeEpoch());
            assertEquals(
                    List.of(ASIA),
                    score.getForecasts().stream().map(f -> f.getRegion()).toList());
            assertEquals(48, score.getForecasts().get(0).getWindowMeans().size());
            AccessRun run = analysis.runs().get(0);
            assertEquals("anna:cart|RUN|ap-south|r" + START + ".0|1", run.getId());
            assertEquals(List.of(1L, 1L), List.of(run.getLength(), run.getWrites()));
        }
    }

    @Test
    void runsArePublishedAtTheirMilestonesAndWhenTheRegionChanges() throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(ON_TIME)) {
            for (int i = 0; i < 9; i++) {
                analysis.access("anna", "cart", EUROPE, START + i * MINUTE);
            }
            analysis.access("anna", "cart", ASIA, START + 10 * MINUTE);

            assertEquals(
                    List.of(1L, 2L, 3L, 5L, 8L, 1L),
                    analysis.runs().stream().map(AccessRun::getLength).toList());
            AccessRun last = analysis.runs().get(5);
            assertEquals(EUROPE, last.getPrevious().getRegion());
            assertEquals(9, last.getPrevious().getLength());
        }
    }

    /** Anna's home is in America, and Asia is the farthest region from there. */
    @Test
    void accessesFromAfarRaiseTheScoreImmediately() throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(ON_TIME)) {
            analysis.access("anna", "cart", AMERICA, START);
            for (int i = 1; i <= 3; i++) {
                analysis.accesses("anna", "cart", new AccessSegment(AMERICA, START + i, START + i, 500, 0, 0, i));
                analysis.access("anna", "cart", ASIA, START + i);
            }
            analysis.access("anna", "cart", ASIA, START + 4).access("anna", "cart", ASIA, START + 5);

            List<MobilityScore> scores = analysis.scores();
            MobilityScore latest = scores.getLast();
            assertEquals(io.foreshard.schemas.ScoreTrigger.REMOTE_RUN, latest.getTrigger());
            assertEquals(3 / 5.0, latest.getScore(), 1e-9);
            assertEquals(START + 5, latest.getWindowEnd());
        }
    }

    /** By the default rule Anna's home would be in America. */
    @Test
    void aFirstWriteThatOvertakesTheEntryOfItsHomeIsNotTakenForRemote() throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(ON_TIME)) {
            AccessSegment.Answers local = new AccessSegment.Answers(0, 0, new AnswerCounts(0, 0, 1, 0, 0));
            analysis.accesses("anna", "cart", new AccessSegment(ASIA, START, START, 0, 1, 0, 0, local));
            assertEquals(List.of(), analysis.runs());
            assertEquals(List.of(), analysis.scores());

            analysis.map(MapScope.CUSTOMER, "anna", null, "ap-south-1", 7);
            assertEquals(1, analysis.scores().size());
            assertEquals("ap-south-1", analysis.scores().get(0).getHomePartition());
            assertEquals(0, analysis.scores().get(0).getScore());
        }
    }

    @Test
    void aLongRunIsPublishedInEachWindowWhileSeveralRegionsUseTheItem() throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(ON_TIME)) {
            analysis.access("anna", "cart", ASIA, START);
            analysis.accesses("anna", "cart", new AccessSegment(AMERICA, START + 1, START + 2, 1000, 0, 0, 1));
            for (long time : new long[] {START + MINUTE, START + HOUR, START + HOUR + 1, START + 2 * HOUR}) {
                analysis.clock(time).access("anna", "cart", AMERICA, time);
            }
            assertEquals(
                    List.of(1L, 1000L, 1002L, 1004L),
                    analysis.runs().stream().map(AccessRun::getLength).toList());
        }
    }

    @Test
    void aRunCarriesTheMeasuredRoundTripsOfARemoteAccess() throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(ON_TIME)) {
            analysis.accesses(
                    "anna",
                    "cart",
                    new AccessSegment(
                            AMERICA,
                            START,
                            START,
                            9,
                            0,
                            0,
                            0,
                            new AccessSegment.Answers(9, 9 * 5_000, new AnswerCounts(0, 0, 9, 0, 0))));
            analysis.accesses(
                    "anna",
                    "cart",
                    new AccessSegment(
                            ASIA,
                            START,
                            START,
                            9,
                            0,
                            0,
                            9,
                            new AccessSegment.Answers(9, 9 * 1_005_000, new AnswerCounts(0, 0, 0, 9, 0))));

            assertEquals(1, analysis.runs().get(0).getRoundTripsPerAccess());
            assertEquals((9 * 5 + 1) / 10.0, analysis.runs().get(1).getRoundTripsPerAccess(), 1e-4);
        }
    }

    /** Published when it is the first, an anomaly, news to a reader, or half a horizon old. */
    @Test
    void scoresAtWindowEndsEqualTheCoreFedByHand() throws Exception {
        List<MobilityScore> expected = new ArrayList<>();
        MobilityScore published = null;
        try (AnalysisHarness analysis = AnalysisHarness.open(ON_TIME)) {
            AnalyzerSettings settings = AnalyzerSettings.of(TestConfiguration.with(ON_TIME));
            ItemAnalyzer core = new ItemAnalyzer(settings.options());
            ItemState item = new ItemState();
            RegionProfiles profiles = new RegionProfiles();
            SplittableRandom random = new SplittableRandom(3);
            for (int hour = 0; hour < 60; hour++) {
                long begin = START + hour * HOUR;
                int accesses = 1 + random.nextInt(6);
                for (int i = 0; i < accesses; i++) {
                    String region = random.nextInt(3) == 0 ? AMERICA : EUROPE;
                    long time = begin + i * MINUTE;
                    analysis.clock(time).access("anna", "cart", region, time);
                    core.onAccess(item, new Region(region), time, 1, 0, profiles.of(new Region(region)));
                    item = ItemState.fromBytes(item.toBytes());
                }
                analysis.reach(begin + HOUR);
                boolean anomalous = !core.closeWindows(item, (begin + HOUR) / HOUR, profiles)
                        .isEmpty();
                var assessment = core.assess(
                        item,
                        homeByConfiguration("anna"),
                        settings.topology(),
                        begin + HOUR,
                        anomalous ? ScoreTrigger.ANOMALY : ScoreTrigger.SCHEDULED);
                item = ItemState.fromBytes(item.toBytes());
                MobilityScore score = AnalyzerRecords.score(
                        new io.foreshard.core.ItemId("anna", "cart"),
                        assessment,
                        AnalyzerRecords.windowCause(begin + HOUR),
                        settings);
                // An anomaly within the hour was published in between.
                for (MobilityScore early : analysis.scores()) {
                    boolean within = early.getWindowEnd() >= begin && early.getWindowEnd() < begin + HOUR;
                    published = within && !early.getId().contains("|w") ? early : published;
                }
                if (anomalous || published == null || isNews(published, score)) {
                    expected.add(score);
                    published = score;
                }
            }
            assertTrue(expected.size() > 5 && expected.size() < 50, "scores: " + expected.size());
            List<MobilityScore> atWindowEnds = analysis.scores().stream()
                    .filter(score -> score.getId().contains("|w"))
                    .toList();
            assertEquals(expected, atWindowEnds);
        }
    }

    private static boolean isNews(MobilityScore published, MobilityScore now) {
        return Math.abs(published.getScore() - now.getScore()) >= 0.02
                || Math.abs(published.getDemandPerHour() - now.getDemandPerHour()) >= 0.1 * published.getDemandPerHour()
                || !published.getBestRegion().equals(now.getBestRegion())
                || hourOf(now) - hourOf(published) >= 24;
    }

    /** The hour that ends with a score, or in which it was published. */
    private static long hourOf(MobilityScore score) {
        return Math.floorDiv(score.getWindowEnd(), HOUR);
    }

    @Test
    void aCustomerHasOneTimerHoweverManyItems() throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(ON_TIME)) {
            for (int i = 0; i < 50; i++) {
                analysis.access("anna", "item" + i, EUROPE, START + i * 10L * MINUTE);
                analysis.access("ben", "item" + i, EUROPE, START + i * 10L * MINUTE);
                assertEquals(2, analysis.timers());
            }
            for (int hour = 1; hour < 30; hour++) {
                analysis.reach(START + hour * HOUR);
                assertEquals(2, analysis.timers());
            }
            // A timer that is far ahead makes way for one that is near.
            for (int hour = 30; hour < 90; hour++) {
                analysis.reach(START + hour * HOUR);
                if (hour % 7 == 0) {
                    analysis.access("carl", "cart", EUROPE, START + hour * HOUR);
                }
                assertEquals(hour < 35 ? 2 : 3, analysis.timers());
            }
        }
    }

    @Test
    void nothingIsLeftOfItemsThatWereNotUsedForTheirTimeToLive() throws Exception {
        Map<String, String> settings = Map.of("analyzer.lateness", "0s", "analyzer.stateTimeToLive", "10d");
        try (AnalysisHarness analysis = AnalysisHarness.open(settings)) {
            for (int i = 0; i < 20; i++) {
                analysis.access("anna", "cart", EUROPE, START + i * 30L * MINUTE);
                analysis.access("anna", "list", ASIA, START + i * 20L * MINUTE);
            }
            for (int hour = 1; hour <= 12 * 24; hour++) {
                analysis.reach(START + hour * HOUR);
            }
            assertEquals(0, analysis.stateEntries());
            assertEquals(0, analysis.timers());
        }
    }

    @Test
    void silentItemsAreScoredWhileTheirForecastMattersAndThenLeftAlone() throws Exception {
        long monday = START + 3 * 24 * HOUR; // a silence on the first weekend is no drop
        try (AnalysisHarness analysis = AnalysisHarness.open(ON_TIME)) {
            for (int i = 0; i < 30; i++) {
                analysis.reach(monday + i * HOUR);
                for (int j = 0; j < 12; j++) {
                    analysis.access("anna", "cart", ASIA, monday + i * HOUR + j * MINUTE);
                }
            }
            int before = analysis.scores().size();
            for (int hour = 30; hour < 30 + 44 * 24; hour++) {
                analysis.reach(monday + hour * HOUR);
            }
            List<MobilityScore> silent =
                    analysis.scores().subList(before, analysis.scores().size());
            assertTrue(silent.size() >= 3, "a forecast that fades is published: " + silent.size());
            assertTrue(silent.size() <= 44 * 24 / 8, "and not every hour: " + silent.size());
            assertEquals(0, silent.getLast().getScore());
            assertTrue(
                    analysis.anomalies().stream().anyMatch(a -> a.getKind() == AnomalyKind.DROP),
                    "a drop is published");
            assertEquals(1, analysis.timers());
        }
    }

    @Test
    void aRestoredInstanceContinuesAsIfNothingHadHappened() throws Exception {
        try (AnalysisHarness whole = AnalysisHarness.open(ON_TIME)) {
            whole.rule(5, "eu-west-1", "us-east-1").map(MapScope.ITEM, "anna", "cart", "ap-south-1", 9);
            drive(whole, 0, 30, "anna");
            int scoresBefore = whole.scores().size();
            int anomaliesBefore = whole.anomalies().size();
            int runsBefore = whole.runs().size();
            try (AnalysisHarness restored =
                    AnalysisHarness.restore(ON_TIME, whole.snapshot(), whole.offset(), START + 30 * HOUR)) {
                restored.reach(START + 30 * HOUR);
                drive(whole, 30, 60, "anna");
                drive(restored, 30, 60, "anna");
                assertEquals(whole.scores().subList(scoresBefore, whole.scores().size()), restored.scores());
                assertEquals(
                        whole.anomalies()
                                .subList(anomaliesBefore, whole.anomalies().size()),
                        restored.anomalies());
                assertEquals(whole.runs().subList(runsBefore, whole.runs().size()), restored.runs());
                assertFalse(restored.scores().isEmpty());
            }
        }
    }

    private static void drive(AnalysisHarness analysis, int from, int to, String... customers) throws Exception {
        String[] regions = {EUROPE, AMERICA, ASIA};
        for (int hour = from; hour < to; hour++) {
            SplittableRandom random = new SplittableRandom(hour);
            for (int i = 0; i < 4; i++) {
                String customer = customers[random.nextInt(customers.length)];
                String item = random.nextBoolean() ? "cart" : "list" + hour / 20;
                analysis.access(customer, item, regions[random.nextInt(3)], START + hour * HOUR + i * MINUTE);
            }
            analysis.reach(START + (hour + 1) * HOUR);
        }
    }

    @Test
    void whileEventTimeLagsTheAnalysisLearnsAndPublishesNoScores() throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(ON_TIME)) {
            long now = START + 50 * HOUR;
            for (int hour = 0; hour < 40; hour++) {
                analysis.watermark(START + hour * HOUR - 1).clock(now);
                analysis.access("anna", "cart", ASIA, START + hour * HOUR);
            }
            assertEquals(List.of(), analysis.scores());
            assertEquals(List.of(), analysis.anomalies());
            assertFalse(analysis.runs().isEmpty(), "the planner learns from runs");

            analysis.clock(START + 40 * HOUR + MINUTE).watermark(START + 40 * HOUR);
            MobilityScore first = analysis.scores().get(0);
            assertEquals("anna:cart|SCHEDULED|w" + (START + 40 * HOUR), first.getId());
            assertEquals(1, first.getDemandPerHour(), 0.2, "40 hours with one access each were learned");
        }
    }

    @Test
    void anAccessFromANewRegionIsPublishedImmediatelyWithAScore() throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(ON_TIME)) {
            for (int hour = 0; hour < 30; hour++) {
                analysis.reach(START + hour * HOUR).access("anna", "cart", EUROPE, START + hour * HOUR);
            }
            int before = analysis.scores().size();
            analysis.access("anna", "cart", ASIA, START + 29 * HOUR + MINUTE);

            AccessAnomaly anomaly = analysis.anomalies().getLast();
            assertEquals(AnomalyKind.NEW_REGION, anomaly.getKind());
            assertEquals("anna:cart|NEW_REGION|ap-south|r" + (START + 29 * HOUR + MINUTE) + ".30", anomaly.getId());
            assertEquals(
                    List.of("anna:cart|ANOMALY|NEW_REGION|ap-south|r" + (START + 29 * HOUR + MINUTE) + ".30"),
                    analysis.scores().subList(before, analysis.scores().size()).stream()
                            .map(MobilityScore::getId)
                            .toList());
        }
    }

    @Test
    void tooManyItemsOfACustomerPushTheLongestUnusedOut() throws Exception {
        Map<String, String> settings = Map.of("analyzer.lateness", "0s", "analyzer.maximumItemsPerCustomer", "16");
        try (AnalysisHarness analysis = AnalysisHarness.open(settings)) {
            for (int i = 0; i < 100; i++) {
                analysis.access("anna", "item" + i, EUROPE, START + i * MINUTE);
            }
            int scores = analysis.scores().size();
            analysis.access("anna", "item99", EUROPE, START + 100 * MINUTE);
            analysis.access("anna", "item0", EUROPE, START + 101 * MINUTE);
            assertEquals(scores + 1, analysis.scores().size(), "item99 was known, item0 was new again");
            assertEquals(16, analysis.ask(QueryKind.EXPLAIN, "anna").getItemCount());
        }
    }

    @Test
    void theAnomalyOfAnItemThatIsPushedOutEnds() throws Exception {
        Map<String, String> settings = Map.of("analyzer.lateness", "0s", "analyzer.maximumItemsPerCustomer", "16");
        try (AnalysisHarness analysis = AnalysisHarness.open(settings)) {
            long now = START + 30 * HOUR;
            for (long time = START; time < now; time += 10 * MINUTE) {
                analysis.reach(time).access("anna", "cart", EUROPE, time);
            }
            analysis.reach(now).takeAll();
            for (int i = 0; i < 100; i++) {
                analysis.access("anna", "cart", EUROPE, now + i);
            }
            List<Object> duringTheBurst = analysis.takeAll();
            for (int i = 0; i < 16; i++) {
                analysis.access("anna", "item" + i, EUROPE, now + MINUTE);
            }
            assertTrue(hasUpdate(duringTheBurst, /* ended= */ false), duringTheBurst::toString);
            assertTrue(hasUpdate(analysis.takeAll(), /* ended= */ true));
        }
    }

    private static boolean hasUpdate(List<Object> published, boolean ended) {
        return published.stream()
                .anyMatch(record -> record instanceof AnomalyUpdate update && update.getEnded() == ended);
    }

    @Test
    void aDrainedJobEnds() throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(ON_TIME)) {
            analysis.access("anna", "cart", ASIA, START).watermark(Long.MAX_VALUE);
            assertEquals(0, analysis.timers());
        }
    }

    /** As the rest of a backlog is when its job is stopped for good. */
    @Test
    void aDrainedJobCountsWhatIsPending() throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(ON_TIME)) {
            analysis.clock(START + 10 * HOUR);
            analysis.access("anna", "cart", ASIA, START).access("anna", "cart", EUROPE, START + 1);
            assertEquals(0, analysis.runs().size());
            analysis.watermark(Long.MAX_VALUE);
            assertEquals(
                    List.of(ASIA, EUROPE),
                    analysis.runs().stream().map(AccessRun::getRegion).toList());
        }
    }

    /** This spares most accesses of a busy item a write. */
    @Test
    void anItemIsDueAsBeforeAfterMostAccesses() {
        ItemEvaluation evaluation = new ItemEvaluation(
                AnalyzerSettings.of(TestConfiguration.with(ON_TIME)), region -> new PopulationProfile());
        OperatorTime operatorTime = new OperatorTime(START - 1, START);
        Due first = evaluation.dueAfter(List.of(at(START)), null, operatorTime);
        assertEquals(new Due(START + HOUR, START), first);
        assertEquals(first, evaluation.dueAfter(List.of(at(START + 60_000)), first, operatorTime));
        long later = START + HOUR / 2;
        assertEquals(new Due(START + HOUR, later), evaluation.dueAfter(List.of(at(later)), first, operatorTime));
        Due late = new Due(START + HOUR, START + HOUR - 1);
        assertEquals(
                new Due(START + HOUR, START + HOUR),
                evaluation.dueAfter(List.of(at(START + HOUR)), late, operatorTime));
    }

    private static AccessSegment at(long time) {
        return new AccessSegment(EUROPE, time, time, 1, 0, 0, 0);
    }

    @Test
    void itemsAreCountedAnewWhenTheWindowIsLongerAfterARestart() throws Exception {
        Map<String, String> shorter = Map.of("analyzer.lateness", "0s", "analyzer.window", "10m");
        try (AnalysisHarness before = AnalysisHarness.open(shorter)) {
            before.access("anna", "cart", EUROPE, START).reach(START + HOUR);
            try (AnalysisHarness after = AnalysisHarness.restore(ON_TIME, before.snapshot(), 1, START + HOUR)) {
                after.access("anna", "cart", EUROPE, START + HOUR).reach(START + 2 * HOUR);
                after.access("anna", "cart", EUROPE, START + 2 * HOUR).reach(START + 30 * HOUR);
                assertEquals(2, after.scores().getLast().getAccesses());
            }
        }
    }

    @Test
    void idsAreUniqueAndTheSameAgain() throws Exception {
        Map<String, List<String>> ids = new LinkedHashMap<>();
        for (String time : List.of("once", "again")) {
            try (AnalysisHarness analysis = AnalysisHarness.open(ON_TIME)) {
                drive(analysis, 0, 40, "anna", "ben");
                List<String> all = new ArrayList<>(analysis.scoreIds());
                analysis.runs().forEach(run -> all.add(run.getId()));
                analysis.anomalies().forEach(anomaly -> all.add(anomaly.getId()));
                ids.put(time, all);
            }
        }
        assertEquals(ids.get("once"), ids.get("again"));
        assertEquals(ids.get("once").size(), new LinkedHashSet<>(ids.get("once")).size());
    }

    private static Home homeByConfiguration(String customer) {
        return new DefaultRule(
                        List.of(
                                new PartitionId("eu-west-1"),
                                new PartitionId("us-east-1"),
                                new PartitionId("ap-south-1")),
                        1)
                .homeOf(customer);
    }
}
