package io.foreshard.stack.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ControlGroup;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.stack.demo.DemoResult.Owners;
import io.foreshard.stack.demo.DemoResult.Prefetch;
import io.foreshard.stack.demo.DemoResult.Writes;
import io.foreshard.whatif.Access;
import io.foreshard.whatif.report.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DemoAnalysisTest {

    private static final ControlGroup CONTROL = new ControlGroup("salt", 0.5);

    private final String treated = customer(false);
    private final String control = customer(true);
    private final List<ServedAccess> served = new ArrayList<>();
    private final List<Observation> seen = new ArrayList<>();

    @TempDir
    Path folder;

    DemoAnalysisTest() {
        for (int at = 0; at < 100; at++) {
            access(treated, at, at % 10 == 0, at < 60 ? "a" : "b", 5);
            access(control, at, at % 2 == 0, at < 60 ? "a" : "b", 50);
        }
    }

    @Test
    void eachGroupIsMeasuredOverTheLastHalf() {
        DemoAnalysis analysis = analysis(List.of());
        assertEquals(0.1, analysis.treated().remoteShare(), 1e-9);
        assertEquals(0.5, analysis.control().remoteShare(), 1e-9);
        assertEquals(5, analysis.treated().p50Ms(), 1e-9);
        assertEquals(50, analysis.control().p99Ms(), 1e-9);
        assertEquals(1, analysis.treated().firstAccesses());
        assertEquals(0, analysis.treated().firstAccessLocalShare(), "the access at 60 was remote");
    }

    @Test
    void aMoveCountsWhereItCommittedAndAheadIfTheRunHadNotBegun() {
        DemoAnalysis analysis = analysis(List.of(
                move("COOLDOWN", "", 59_500),
                move("COOLDOWN", "", 70_500),
                move("COOLDOWN", "", 10_000),
                move("ABORTED", "DEADLINE", 0),
                move("ABORTED", "STORE_FAILED", 0),
                move("ABORTED", "MAP_CHANGED", 0),
                move("ABORTED", "ABORT_REQUESTED", 0)));
        assertEquals(2, analysis.migrations().done());
        assertEquals(1, analysis.migrations().ahead());
        assertEquals(4, analysis.migrations().aborted());
        assertEquals(1, analysis.migrations().failed());
        assertEquals(3, analysis.whole().migrationsDone());
    }

    /** A sidecar that has read no change yet reports an infinite lag; that once ended the sampling. */
    @Test
    void prefetchCountersAreReadFromAPageWithInfiniteValues() {
        String page = """
                # TYPE foreshard_prefetch_hits_total counter
                foreshard_changes_lag_seconds +Inf
                foreshard_prefetch_hits_total 4.0
                foreshard_prefetch_fetched_items_total{region="eu"} 7
                """;
        assertEquals(new Prefetch(14, 8, 0, 0, 0), PrefetchSampler.sum(List.of(page, page)));
    }

    private DemoResult result(DemoResult.Load load) {
        DemoAnalysis analysis = analysis(List.of());
        return new DemoResult(
                "a </script> workload",
                1,
                180,
                0.8,
                new DemoResult.Placement(0.1, 3, 20, 2048, 0.01),
                new DemoResult.Placement(0.3, 0, 30, 3072, 0.02),
                new DemoResult.Placement(0.2, 9, 25, 4096, 0.03),
                new DemoResult.Placement(0.05, 2, 10, 1024, 0.005),
                analysis.treated(),
                analysis.control(),
                analysis.migrations(),
                new Writes(10, 0, 0, 0),
                new Owners(5, 0),
                new DemoResult.Prefetch(3, 2, 1, 0, 0),
                new DemoResult.Activity(40, 7, 6, 5, 4, 3, 2),
                analysis.whole(),
                List.of(new DemoResult.Compared(
                        "follow-last",
                        new DemoResult.Placement(0.25, 9, 25, 4096, 0.03),
                        analysis.treated(),
                        analysis.migrations(),
                        analysis.whole())),
                null,
                analysis.timeline(),
                load,
                new Story("c", "i", List.of(), List.of(), List.of()));
    }

    @Test
    void anOverloadedMachineIsNamedInPlaceOfTheResult() {
        assertEquals(
                "With Foreshard, 10 % of the requests waited for another region, against 30 % if the data stays put.",
                result(DemoResult.Load.of(0.12, 0.02, 1)).summary());
        assertTrue(result(DemoResult.Load.of(0.28, 0.2, 1)).summary().startsWith("This machine was overloaded"));
        assertTrue(result(DemoResult.Load.of(0.28, 0.02, 9)).summary().startsWith("This machine was overloaded"));
        assertTrue(DemoReport.terminal(result(DemoResult.Load.of(0.28, 0.2, 1))).contains("a lower --rate"));
    }

    @Test
    void theReportHoldsItsDataAndItsCharts() throws IOException {
        DemoResult result = result(DemoResult.Load.of(0.12, 0.02, 1));
        Path page = folder.resolve("sub/report.html");
        DemoReport.writeHtml(result, page);
        Report.writeJson(result, folder.resolve("out.json"));
        String html = Files.readString(page);
        assertTrue(html.contains("uPlot=function") || html.contains("uPlot"), "the chart library is inside");
        assertTrue(!html.contains("a </script> workload"), "data cannot end the script");
        String json = Files.readString(folder.resolve("out.json"));
        for (String name : List.of(
                "remote_share", "first_access_local_share", "p50_ms", "before_first_access", "double", "summary")) {
            assertTrue(json.contains("\"" + name + "\""), name);
        }
        assertTrue(DemoReport.terminal(result).contains("Of 10 acknowledged writes, 0 were lost"));
        assertTrue(DemoReport.terminal(result).contains("follow-last"));
        assertTrue(DemoReport.terminal(result).contains("40 forecasts and 7 anomalies"));
        assertTrue(DemoReport.terminal(result).contains("4 reads from 5 prefetched copies"));
    }

    @Test
    void theEvidenceOfTablesLeavesOtherItemsAndPrefetchesOut() {
        NavigableMap<Long, Prefetch> prefetches = new TreeMap<>(Map.of(90_000L, new Prefetch(5, 4, 2, 1, 0)));
        DemoEvidence all = new DemoEvidence(1, 0, 100_000, served, seen, List.of(move("COOLDOWN", "", 10)), prefetches);
        assertEquals(new DemoEvidence(1, 0, 100_000, served, seen, all.moves(), new TreeMap<>()), all.ofTables("i"));
        assertEquals(
                new DemoEvidence(1, 0, 100_000, List.of(), List.of(), List.of(), new TreeMap<>()),
                all.ofTables("other"));
    }

    private DemoAnalysis analysis(List<MoveObserved> moves) {
        NavigableMap<Long, Prefetch> prefetches =
                new TreeMap<>(Map.of(0L, new Prefetch(1, 1, 1, 0, 0), 90_000L, new Prefetch(5, 4, 2, 1, 0)));
        return new DemoAnalysis(new DemoEvidence(1, 0, 100_000, served, seen, moves, prefetches), CONTROL);
    }

    private void access(String customer, int second, boolean remote, String region, long latencyMillis) {
        ItemId item = new ItemId(customer, "i");
        served.add(new ServedAccess(second * 1000L, item, region, 100, remote));
        seen.add(new Observation(
                new Access(second * 1000L, item, new Region(region), false), latencyMillis * 1_000_000, 0, true));
    }

    private MoveObserved move(String state, String cause, long committed) {
        return new MoveObserved(new ItemId(treated, "i"), "b", state, cause, committed, 60_000, 1000);
    }

    private static String customer(boolean inControl) {
        for (int number = 0; ; number++) {
            if (CONTROL.contains("c" + number) == inControl) {
                return "c" + number;
            }
        }
    }
}
