package io.foreshard.flink.analyzer;

import static io.foreshard.flink.TestConfiguration.AMERICA;
import static io.foreshard.flink.TestConfiguration.EUROPE;
import static io.foreshard.flink.analyzer.AnalysisHarness.HOUR;
import static io.foreshard.flink.analyzer.AnalysisHarness.START;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.analysis.AccessSegment;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.MobilityScore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Windows that end, and accesses that come, in one go, on Flink's operator harness. */
class BacklogHarnessTest {

    private static final long MINUTE = 60_000;
    private static final Map<String, String> ON_TIME = Map.of("analyzer.lateness", "0s");

    /** In a compressed replay time passes in steps, and nothing of that is a backlog. */
    @Test
    void windowsThatEndTogetherArePublishedInTheirOrderWhenTheyEndedJustNow() throws Exception {
        String begin = Instant.ofEpochMilli(START).toString();
        Map<String, Object> fast = Map.of(
                "analyzer.horizon",
                "24h",
                "analyzer.lateness",
                "0s",
                "analyzer.catchUpBound",
                "30d",
                "timeScale.clockOrigin",
                begin,
                "timeScale.eventOrigin",
                begin,
                "timeScale.factor",
                36_000);
        try (AnalysisHarness analysis = AnalysisHarness.open(fast)) {
            for (int hour = 0; hour < 30; hour++) {
                for (int i = 0; i < 2 + hour % 3; i++) {
                    analysis.access("anna", "cart", EUROPE, START + hour * HOUR + i * MINUTE);
                }
            }
            analysis.clock(START + 30 * HOUR / 36_000).watermark(START + 30 * HOUR - 1);
            List<MobilityScore> published = analysis.scores().stream()
                    .filter(score -> score.getId().contains("|w"))
                    .toList();
            assertEquals(START + HOUR, published.get(0).getWindowEnd(), "the first one is news");
            for (int i = 1; i < published.size(); i++) {
                long hours =
                        (published.get(i).getWindowEnd() - published.get(i - 1).getWindowEnd()) / HOUR;
                assertTrue(hours >= 1 && hours <= 12, "hours to the next score: " + hours);
            }
            assertTrue(last(published).getWindowEnd() > START + 18 * HOUR, last(published)::toString);
            assertEquals(3, last(published).getDemandPerHour(), 0.5);
        }
    }

    /** After an outage, or when a partition was silent, time passes in one step: what is published then is what is the case now. */
    @Test
    void windowsThatEndTogetherArePublishedOnce() throws Exception {
        Map<String, String> patient = Map.of("analyzer.lateness", "0s", "analyzer.catchUpBound", "30d");
        try (AnalysisHarness analysis = AnalysisHarness.open(patient)) {
            for (int hour = 0; hour < 30; hour++) {
                for (int i = 0; i < 2 + hour % 3; i++) {
                    analysis.access("anna", "cart", EUROPE, START + hour * HOUR + i * MINUTE);
                }
            }
            analysis.reach(START + 30 * HOUR);
            List<MobilityScore> published = analysis.scores().stream()
                    .filter(score -> score.getId().contains("|w"))
                    .toList();
            assertEquals(1, published.size());
            assertEquals(START + 30 * HOUR, published.get(0).getWindowEnd());
            assertEquals(3, published.get(0).getDemandPerHour(), 0.5);
        }
    }

    /** Nobody waits for what was the case after its first access. */
    @Test
    void aNewItemOfABacklogIsPublishedOnceToo() throws Exception {
        Map<String, String> patient = Map.of("analyzer.lateness", "0s", "analyzer.catchUpBound", "30d");
        try (AnalysisHarness analysis = AnalysisHarness.open(patient)) {
            analysis.clock(START + 40 * HOUR);
            for (int hour = 0; hour < 30; hour++) {
                analysis.access("anna", "cart", EUROPE, START + hour * HOUR);
            }
            assertEquals(List.of(), analysis.scores());
            analysis.watermark(START + 30 * HOUR - 1);
            assertEquals(1, analysis.scores().size());
            assertEquals(30, analysis.scores().get(0).getAccesses());
            assertEquals(1, analysis.runs().size());
        }
    }

    /** The last accesses of a backlog are recent ones, and come in one bundle with old ones. */
    @Test
    void whatEndsABacklogIsJudgedAfterTheWindowsBeforeIt() throws Exception {
        Map<String, String> patient = Map.of("analyzer.lateness", "0s", "analyzer.catchUpBound", "30d");
        try (AnalysisHarness analysis = AnalysisHarness.open(patient)) {
            analysis.clock(START + 30 * HOUR);
            List<AccessSegment> together = new ArrayList<>();
            for (int hour = 0; hour < 30; hour++) {
                long time = START + hour * HOUR + 50 * MINUTE;
                together.add(new AccessSegment(EUROPE, time, time, 1, 0, 0, 0));
            }
            analysis.accesses("anna", "cart", together.toArray(AccessSegment[]::new));
            analysis.watermark(START + 29 * HOUR - 1);
            assertEquals(1, analysis.runs().size());
            assertEquals(30, last(analysis.scores()).getAccesses());
        }
    }

    /** Accesses of a backlog wait for the ends of their windows, and then show what they would have shown one by one. */
    @Test
    void aBacklogIsWorkedOffInTheOrderOfTime() throws Exception {
        Map<String, String> patient = Map.of("analyzer.lateness", "0s", "analyzer.catchUpBound", "30d");
        try (AnalysisHarness steps = AnalysisHarness.open(patient);
                AnalysisHarness leap = AnalysisHarness.open(patient);
                AnalysisHarness once = AnalysisHarness.open(patient)) {
            leap.clock(START + 40 * HOUR);
            List<AccessSegment> together = new ArrayList<>();
            for (int hour = 0; hour < 30; hour++) {
                steps.clock(START + hour * HOUR);
                for (int i = 0; i < 5 + hour % 3; i++) {
                    long time = START + hour * HOUR + i * MINUTE;
                    String region = hour < 24 ? EUROPE : AMERICA;
                    steps.access("anna", "cart", region, time);
                    leap.access("anna", "cart", region, time);
                    together.add(new AccessSegment(region, time, time, 1, 0, 0, 0));
                }
                steps.reach(START + (hour + 1) * HOUR);
                if (hour == 11) {
                    leap.watermark(START + 10 * HOUR - 1);
                    // What came of the window that is open is in the score, as if it had come before.
                    assertEquals(59 + 6, last(leap.scores()).getAccesses());
                }
            }
            leap.watermark(START + 30 * HOUR - 1);
            assertEquals(steps.anomalies(), leap.anomalies());
            once.clock(START + 40 * HOUR);
            once.accesses("anna", "cart", together.toArray(AccessSegment[]::new));
            once.watermark(START + 30 * HOUR - 1);
            assertEquals(steps.anomalies(), once.anomalies());
            assertTrue(leap.anomalies().size() >= 2, leap.anomalies()::toString);
            assertEquals(last(steps.runsWithoutAnswers()), last(leap.runsWithoutAnswers()));
            // A new home is published immediately, with all that is known of the item.
            steps.map(MapScope.ITEM, "anna", "cart", AMERICA + "-1", 7);
            leap.map(MapScope.ITEM, "anna", "cart", AMERICA + "-1", 7);
            assertEquals(
                    last(steps.scores()).getForecasts(), last(leap.scores()).getForecasts());
        }
    }

    @Test
    void whatWaitsIsCountedBeforeAChangeOfTheMapAndWithTheNextRecentAccess() throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(ON_TIME)) {
            analysis.access("anna", "cart", EUROPE, START);
            analysis.clock(START + 5 * HOUR);
            analysis.access("anna", "cart", AMERICA, START + 1);
            assertEquals(1, analysis.runs().size());
            analysis.map(MapScope.ITEM, "anna", "cart", AMERICA + "-1", 7);
            assertEquals(2, analysis.runs().size());
            analysis.access("anna", "cart", EUROPE, START + 2);
            analysis.access("anna", "cart", AMERICA, START + 3);
            assertEquals(2, analysis.runs().size());
            analysis.access("anna", "cart", AMERICA, START + 5 * HOUR);
            assertEquals(
                    List.of(1L, 1L, 1L, 2L),
                    analysis.runs().stream().map(AccessRun::getLength).toList());
        }
    }

    @Test
    void notMoreThanALimitWaitsWhileEventTimeStandsStill() throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(ON_TIME)) {
            analysis.access("anna", "cart", EUROPE, START);
            analysis.clock(START + 5 * HOUR);
            for (int i = 0; i < CustomerVisit.MAX_PENDING; i++) {
                analysis.access("anna", "cart", AMERICA, START + 1);
            }
            assertEquals(1, analysis.runs().size());
            analysis.access("anna", "cart", AMERICA, START + 1);
            assertTrue(last(analysis.runs()).getLength() > CustomerVisit.MAX_PENDING / 2);
        }
    }

    @Test
    void ofRunsThatAreCountedInOneGoEachIsPublishedOnceWithItsLatestMilestone() throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(ON_TIME)) {
            analysis.clock(START + 5 * HOUR);
            analysis.accesses(
                    "anna",
                    "cart",
                    new AccessSegment(EUROPE, START, START, 1, 0, 0, 0),
                    new AccessSegment(AMERICA, START, START + 1, 9, 0, 0, 1),
                    new AccessSegment(AMERICA, START + HOUR, START + HOUR, 9, 0, 0, 2),
                    new AccessSegment(EUROPE, START + HOUR, START + HOUR, 30, 0, 0, 3));
            analysis.watermark(START + 3 * HOUR - 1);
            assertEquals(
                    List.of(EUROPE + 1, AMERICA + 18, EUROPE + 30),
                    analysis.runs().stream()
                            .map(run -> run.getRegion() + run.getLength())
                            .toList());
            assertEquals(
                    "anna:cart|RUN|" + AMERICA + "|r" + START + ".1|13",
                    analysis.runs().get(1).getId());
        }
    }

    private static <T> T last(List<T> records) {
        return records.getLast();
    }
}
