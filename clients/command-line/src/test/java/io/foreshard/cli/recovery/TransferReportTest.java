package io.foreshard.cli.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TransferReportTest {

    @Test
    void theKeysOfAnErasedCustomerAreAllCountedAndTakeOneLine() {
        StringWriter printed = new StringWriter();
        TransferReport report = new TransferReport(new PrintWriter(printed), new PrintWriter(new StringWriter()));
        for (int i = 0; i < 30; i++) {
            report.skipped("rita:*", "erased");
        }
        report.skipped("ben:cart", "it has expired");

        assertEquals(0, report.end("Imported", Optional.empty()));

        assertEquals(
                List.of(
                        "skipped rita:*: erased",
                        "skipped ben:cart: it has expired",
                        "Imported 0 keys and 0 rows; 31 skipped, 0 failed."),
                printed.toString().lines().toList());
    }
}
