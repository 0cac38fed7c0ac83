package io.foreshard.whatif;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.foreshard.runtime.VisibleText;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Everything that what-if reports, on the terminal, in the page and as JSON. Immutable.
 *
 * @param thresholdPlacement the first settings under the policy threshold; it stands apart, since programs read the other placements by position
 * @param steps where the gain comes from
 * @param prices waiting against the number of moves
 * @param startMs the time of the first access
 * @param endMs the time of the last access
 * @param skipped how many rows are no access
 * @param excluded how many records were refused requests, or otherwise lack {@code accessLogs.only}
 * @param topCustomers those that gain most from the first policy
 * @param example one item of the customer that gains most; null if none gains
 * @param notes what the replay assumed, and what limits its answer
 * @param mappings by which the files were read, as YAML
 */
record WhatIfReport(
        WhatIfVerdict verdict,
        @JsonUnwrapped WhatIfResult result,
        WhatIfResult.Placement thresholdPlacement,
        List<Breakdown.Step> steps,
        List<Price> prices,
        long startMs,
        long endMs,
        long customers,
        List<String> regions,
        long skipped,
        long excluded,
        List<Gains.Customer> topCustomers,
        Gains.@Nullable Example example,
        List<String> notes,
        List<String> mappings) {

    private static final int PRINTED_CUSTOMERS = 5;

    private static final String ROW = "%-48s %8s %11s %9s%n";

    /** What Foreshard achieves at one price of a move. */
    record Price(double moveCost, String setting, double waitingShare, double waitingMs, long moves) {

        static Price of(double moveCost, Breakdown.Step step) {
            String number = BigDecimal.valueOf(moveCost).stripTrailingZeros().toPlainString();
            return new Price(
                    moveCost,
                    "planner.moveCostRoundTrips: " + number,
                    step.waitingShare(),
                    step.waitingMs(),
                    step.moves());
        }
    }

    void print(PrintWriter out) {
        notes.stream().filter(Notes::isWarning).forEach(warning -> out.printf("%s%n%n", warning));
        out.println(verdict.sentence());
        out.println();
        out.printf(ROW, "where the gain comes from", "wait", "waiting", "moves");
        steps.forEach(step -> printRow(out, step.label(), step.waitingShare(), step.waitingMs(), step.moves()));
        if (prices.size() > 1) {
            out.println();
            out.printf(ROW, "with another price for a move", "wait", "waiting", "moves");
            prices.forEach(
                    price -> printRow(out, price.setting(), price.waitingShare(), price.waitingMs(), price.moves()));
        }
        out.println();
        result.withPolicy(thresholdPlacement).print(out, regions.size() > 1);
        if (!topCustomers.isEmpty()) {
            out.println();
            printCustomers(topCustomers.stream().limit(PRINTED_CUSTOMERS).toList(), out);
        }
        out.println();
        notes.stream().filter(note -> !Notes.isWarning(note)).forEach(out::println);
    }

    private static void printRow(PrintWriter out, String label, double share, double millis, long moves) {
        out.printf(
                ROW,
                label,
                WhatIfVerdict.percent(share),
                WhatIfVerdict.duration(millis),
                String.format(Locale.ROOT, "%,d", moves));
    }

    private static void printCustomers(List<Gains.Customer> shown, PrintWriter out) {
        String title = "customers who gain most";
        int width = shown.stream()
                .mapToInt(one -> VisibleText.of(one.customer()).length())
                .reduce(title.length(), Math::max);
        String row = "%-" + width + "s %10s %15s %14s %7s %15s%n";
        out.printf(row, title, "accesses", "remote before", "remote after", "moves", "waiting saved");
        for (Gains.Customer one : shown) {
            out.printf(
                    row,
                    VisibleText.of(one.customer()),
                    String.format(Locale.ROOT, "%,d", one.accesses()),
                    WhatIfVerdict.percent(one.remoteBefore() / (double) one.accesses()),
                    WhatIfVerdict.percent(one.remote() / (double) one.accesses()),
                    String.format(Locale.ROOT, "%,d", one.moves()),
                    WhatIfVerdict.duration(one.savedMs()));
        }
    }
}
