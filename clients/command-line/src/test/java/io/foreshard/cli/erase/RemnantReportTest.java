package io.foreshard.cli.erase;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.partitions.Remnant;
import io.foreshard.partitions.Remnant.Kind;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RemnantReportTest {

    @Test
    void onlyACustomerWithoutAnyRemnantIsCalledErased() {
        assertTrue(text(report()).startsWith("Customer 7 was erased"));
        for (Kind kind : Kind.values()) {
            String text = text(report(new Remnant(kind, "somewhere")));
            assertFalse(text.contains("was erased"), text);
            assertTrue(text.substring(text.indexOf("Stays")).contains("somewhere"), text);
        }
    }

    @Test
    void anUnreadableTableStaysAmongThoseWithRowsAndAViewOfTotalsDoesNotJoinThem() {
        RemnantReport report = report(
                new Remnant(Kind.ROWS, "log"),
                new Remnant(Kind.UNREADABLE, "audit"),
                new Remnant(Kind.DERIVED_VIEW, "totals"));

        assertEquals(List.of("audit", "log"), report.tablesWithRows());
        assertTrue(
                text(report).startsWith("Customer 7 still has rows in log, and may still have data in audit, totals."));
    }

    private static RemnantReport report(Remnant... remnants) {
        return new RemnantReport(Map.of("a", List.of(remnants)));
    }

    private static String text(RemnantReport report) {
        StringWriter text = new StringWriter();
        new ErasureRecord(
                        "7",
                        true,
                        report.isEmpty(),
                        Instant.EPOCH,
                        Instant.EPOCH,
                        null,
                        List.of(),
                        List.of(),
                        report.stays(),
                        List.of(),
                        report.tablesWithRows(),
                        report.largeObjects(),
                        report.notSearched())
                .print(new PrintWriter(text));
        return text.toString();
    }
}
