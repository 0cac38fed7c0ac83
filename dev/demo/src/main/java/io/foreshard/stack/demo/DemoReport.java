package io.foreshard.stack.demo;

import io.foreshard.stack.demo.DemoResult.Placement;
import io.foreshard.whatif.report.Report;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;

/** Writes a result as a self-contained page, and as a few lines for the terminal. */
final class DemoReport {

    private final DemoResult result;
    private final StringBuilder text = new StringBuilder(System.lineSeparator());

    private DemoReport(DemoResult result) {
        this.result = result;
    }

    static void writeHtml(DemoResult result, Path file) throws IOException {
        Report.writeHtml(DemoReport.class, "report.html", result, file);
    }

    static String terminal(DemoResult result) {
        return new DemoReport(result).lines();
    }

    private String lines() {
        line("%s%n", result.summary());
        if (result.load().overloaded()) {
            line("Stop other work on this machine, or ask less of it with a lower --rate.%n");
        }
        if (result.tables() != null) {
            line("These figures count the pages that use the shop's tables, and not its wishlists.");
        }
        line("%-38s%10s%8s", "In the last half of the run", "waited", "moves");
        placement("Foreshard", result.foreshard());
        placement("data stays put", result.firstRegion());
        placement("data follows every access", result.followLast());
        result.compared().forEach(other -> placement(other.policy() + ", in a run of its own", other.placement()));
        placement("optimum, which knows the future", result.optimum());
        line("The optimum has the lowest cost of waiting and moving together, so another row can wait less.%n");
        moves();
        activity();
        DemoResult.Writes writes = result.writes();
        line(
                "Of %d acknowledged writes, %d were lost and %d applied twice. Of %d items, %d had two owners.",
                writes.acknowledged(),
                writes.lost(),
                writes.doubled(),
                result.owners().checked(),
                result.owners().doubled());
        return text.toString();
    }

    private void moves() {
        DemoResult.Migrations moves = result.migrations();
        line(
                "%d of Foreshard's %d moves were complete before the first request from the new region.",
                moves.ahead(), result.foreshard().moves());
        if (moves.failed() > 0) {
            line("%d moves failed and left their data where it was; the report has the causes.", moves.failed());
        }
        DemoResult.Tables tables = result.tables();
        if (tables != null) {
            line(
                    "The rows of %d customers moved to another database, and 95 %% of the pauses were shorter than %.0f ms.",
                    tables.customersMoved(), tables.pauseP95Ms());
            if (tables.errors() > 0) {
                line("%d pages failed.", tables.errors());
            }
        }
    }

    private void activity() {
        DemoResult.Activity activity = result.activity();
        line("%nOver the whole replay:");
        line("  The analyzer published %d forecasts and %d anomalies.", activity.forecasts(), activity.anomalies());
        line("  The migration engine completed %d moves.", activity.moves());
        line(
                "  Of its shadows on probation, %d were confirmed and %d dropped.",
                activity.shadowsConfirmed(), activity.shadowsDropped());
        line(
                "  The caching layer answered %d reads from %d prefetched copies.%n",
                activity.prefetchedReads(), activity.prefetchedCopies());
    }

    private void placement(String name, Placement placement) {
        line("  %-36s%8.1f %%%8d", name, 100 * placement.paidRoundTripShare(), placement.moves());
    }

    private void line(String pattern, Object... values) {
        text.append(String.format(Locale.ROOT, pattern, values)).append('\n');
    }
}
