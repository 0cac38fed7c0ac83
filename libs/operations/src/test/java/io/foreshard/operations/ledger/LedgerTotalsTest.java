package io.foreshard.operations.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.schemas.LedgerEntry;
import io.foreshard.schemas.LedgerKind;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class LedgerTotalsTest {

    private static LedgerEntry.Builder stay(String id, boolean control, long accesses, long remote) {
        return LedgerEntry.newBuilder()
                .setId(id)
                .setCustomerId(id)
                .setItemId("doc")
                .setKind(LedgerKind.STAY)
                .setRegion("eu")
                .setBegin(0)
                .setEnd(100)
                .setControl(control)
                .setAccesses(accesses)
                .setRemoteAccesses(remote);
    }

    private static String row(LedgerTotals totals, String name) {
        List<String> rows = totals.table(totals.advice())
                .lines()
                .filter(line -> line.startsWith(name))
                .toList();
        assertEquals(1, rows.size(), () -> totals.table(totals.advice()));
        return rows.get(0).substring(34).strip().replaceAll(" {2,}", " | ");
    }

    @Test
    void treatedStandBesideTheControlGroup() {
        LedgerTotals totals = new LedgerTotals(50);
        LedgerEntry moved = stay("a", false, 40, 2)
                .setMoved(true)
                .setPredictedMillis(9000)
                .setSavedMillis(2500)
                .setCostMillis(400)
                .setLeastMillis(200)
                .build();
        totals.add(moved);
        totals.add(moved);
        totals.add(stay("b", true, 10, 5).setCostMillis(800).build());
        totals.add(stay("c", false, 1000, 1000).setEnd(49).build());
        assertEquals("1 | 1 | 0", row(totals, "items"));
        assertEquals("40 | 10 | 0", row(totals, "accesses"));
        assertEquals("5.0 % | 50.0 % | -", row(totals, "from another region"));
        assertEquals("10.0 ms | 80.0 ms | -", row(totals, "latency cost"));
        assertEquals("9.0 s | 0.0 s | 0.0 s", row(totals, "saving, predicted"));
        assertEquals("2.5 s | 0.0 s | 0.0 s", row(totals, "saving, actual"));
        assertTrue(
                totals.json(totals.advice()).contains("\"savedMillis\" : 2500.0"), () -> totals.json(totals.advice()));
    }

    @Test
    void withoutAControlGroupTheLedgerComparesWithWhatMovesAndCopiesHaveSaved() {
        LedgerTotals totals = new LedgerTotals(0);
        totals.add(stay("a", false, 40, 2)
                .setMoved(true)
                .setWaitedMillis(200.0)
                .setSavedByMovesMillis(1400)
                .setSavedByCopiesMillis(400)
                .build());

        assertEquals("5.0 ms | -", row(totals, "waiting per access"));
        assertEquals("50.0 ms | -", row(totals, "... without moves and copies"));
        String all = totals.table(totals.advice())
                + totals.benefit(Instant.EPOCH, totals.advice()).sentences();
        assertTrue(all.contains("they would have waited 50.0 ms.") && !all.contains("control"), all);
    }

    /** Twenty stays, of which the n-th was expected to bring n accesses and brought twice as many. */
    @Test
    void forecastsStandBesideWhatCameFromTheLowestToTheHighest() {
        LedgerTotals totals = new LedgerTotals(0);
        for (int n = 20; n > 0; n--) {
            totals.add(stay("a" + n, false, 2 * n + 7, 7)
                    .setExpectedAccesses((double) n)
                    .build());
        }
        totals.add(stay("unknown", false, 1000, 0).build());
        List<String> chart = totals.table(totals.advice())
                .lines()
                .dropWhile(line -> !line.contains("forecast  "))
                .skip(1)
                .toList();
        assertEquals(10, chart.size());
        assertEquals("1.5       3.0  ##|", chart.get(0).strip());
        assertEquals(
                "19.5      39.0  " + "#".repeat(20) + "|" + "#".repeat(19),
                chart.get(9).strip());
        assertTrue(
                totals.json(totals.advice()).contains("\"actualAccesses\" : 39.0"), () -> totals.json(totals.advice()));
    }

    @Test
    void anOpenStayCountsWithItsLatestFiguresUntilItHasEnded() {
        LedgerTotals totals = new LedgerTotals(0);
        totals.add(open("a", "a/1", 0).setMoved(true).build());
        assertEquals("1 | 0", row(totals, "moves"));
        totals.add(open("a", "a/3", 8).setMoved(true).build());
        totals.add(open("a", "a/2", 4).setMoved(true).build());
        assertEquals("8 | 0", row(totals, "accesses"));

        totals.add(stay("a", false, 11, 0).setMoved(true).build());
        totals.add(open("a", "a/4", 2).setBegin(100).build());
        assertEquals("13 | 0", row(totals, "accesses"));
        assertEquals("1 | 0", row(totals, "moves"));
        assertEquals("1 | 0", row(totals, "items"));
    }

    private static LedgerEntry.Builder open(String customer, String id, long accesses) {
        return stay(customer, false, accesses, 0).setId(id).setKind(LedgerKind.OPEN_STAY);
    }

    @Test
    void movesOfOperatorsAndPoliciesCountForNeitherGroup() {
        LedgerTotals totals = new LedgerTotals(0);
        totals.add(stay("a", false, 3, 0).setMoved(true).setImposed(true).build());
        totals.add(stay("b", true, 4, 0).setMoved(true).setImposed(true).build());
        LedgerEntry.Builder ofEarlierRelease =
                stay("c", true, 5, 0).setMoved(true).setPreviousRegion("us");
        totals.add(ofEarlierRelease.build());
        totals.add(stay("d", true, 7, 0).build());
        assertEquals("0 | 0 | 3", row(totals, "moves"));
        assertEquals("0 | 7 | 12", row(totals, "accesses"));
    }

    @Test
    void adviceIsToldApart() {
        LedgerTotals totals = new LedgerTotals(0);
        totals.add(stay("a", false, 0, 0)
                .setKind(LedgerKind.ADVICE)
                .setPredictedMillis(1500)
                .build());
        assertTrue(
                totals.table(totals.advice())
                        .contains("Advised, not carried out: 1 move with a predicted saving of 1.5 s\n"),
                () -> totals.table(totals.advice()));
        assertEquals("0 | 0", row(totals, "items"));
    }

    private static LedgerEntry advice(String customer, long time, double saving) {
        return stay(customer, false, 0, 0)
                .setId(customer + time)
                .setKind(LedgerKind.ADVICE)
                .setPreviousRegion("us")
                .setBegin(time)
                .setEnd(time)
                .setPredictedMillis(saving)
                .build();
    }

    @Test
    void onlyTheLatestAdviceOfAnItemCounts() {
        LedgerTotals totals = new LedgerTotals(0);
        List.of(advice("a", 10, 1000), advice("a", 30, 200), advice("a", 20, 4000), advice("b", 10, 30))
                .forEach(totals::add);
        assertEquals(new Benefit.AdviceSum(2, 230), totals.advice().counted());
    }

    @Test
    void adviceEndsWhenItsItemMoves() {
        LedgerTotals totals = new LedgerTotals(0);
        totals.add(advice("a", 10, 1000));
        totals.add(open("a", "earlier stay", 1).build());
        totals.add(open("a", "same home", 1).setRegion("us").setBegin(20).build());
        assertEquals(1, totals.advice().moves().size());

        totals.add(open("a", "moved", 0).setBegin(30).build());
        totals.add(advice("a", 10, 1000));
        assertEquals(List.of(), totals.advice().moves());
    }

    @Test
    void movesAndCopiesEachHaveTheirSavingAndTheirBytes() {
        LedgerTotals totals = new LedgerTotals(0);
        totals.add(stay("a", false, 10, 5)
                .setSavedMillis(9000)
                .setWaitedMillis(100.0)
                .setSavedByMovesMillis(2000)
                .setSavedByCopiesMillis(3000)
                .setBytes(70)
                .build());
        LedgerEntry copies =
                stay("c", false, 0, 0).setKind(LedgerKind.COPIES).setBytes(2048).build();
        totals.add(copies);
        totals.add(copies);

        assertEquals("1 | 0", row(totals, "items"));
        assertEquals("10.0 ms | -", row(totals, "waiting per access"));
        assertEquals("2.0 s | 0.0 s", row(totals, "waiting saved by moves"));
        assertEquals("3.0 s | 0.0 s", row(totals, "waiting saved by copies"));
        assertEquals("70 bytes | 0 bytes", row(totals, "sent by moves"));
        assertEquals("2.0 KiB | -", row(totals, "sent for copies"));
    }
}
