package io.foreshard.whatif.analyze;

import io.foreshard.core.ItemId;
import io.foreshard.runtime.TextTable;
import io.foreshard.runtime.VisibleText;
import io.foreshard.whatif.WhatIfVerdict;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Prints a report for a terminal.
 *
 * @param top how many anomalies and alarms are listed
 */
record AnalysisText(AnalysisReport report, int top, PrintWriter out) {

    private static final DateTimeFormatter MINUTE =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm", Locale.ROOT).withZone(ZoneOffset.UTC);

    void print() {
        report.warnings().forEach(out::println);
        out.println(VisibleText.of(report.summary()));
        printScores();
        printAnomalies();
        printAlarms();
        printAccuracy();
        out.println();
        report.notes().forEach(out::println);
    }

    private void printScores() {
        if (report.items().isEmpty()) {
            heading("The chosen customers have no score at the end of the log.");
            return;
        }
        heading("The highest mobility scores at the end of the log, and the accesses forecast for the next "
                + report.horizon() + ":");
        TextTable table = new TextTable("ITEM", "SCORE", "HOME", "FROM", "FORECAST", "95 % INTERVAL", "MODEL");
        for (ItemChart item : report.items()) {
            ScoreRow score = item.score();
            List<String> lead =
                    List.of(name(score.customerId(), score.itemId()), decimals(score.score(), 2), score.homeRegion());
            for (ItemChart.RegionCurve region : item.regions()) {
                ForecastRow forecast = region.forecast();
                table.add(
                        lead.get(0),
                        lead.get(1),
                        lead.get(2),
                        forecast.region(),
                        decimals(forecast.accesses(), 1),
                        interval(forecast.lower(), forecast.upper()),
                        region.model());
                lead = List.of("", "", "");
            }
        }
        table.print(out);
        report.items().stream()
                .map(ItemChart::score)
                .filter(score -> score.reason() != null)
                .forEach(score -> out.println(VisibleText.of(
                        "The score of " + name(score.customerId(), score.itemId()) + " is " + score.reason() + ".")));
    }

    private void printAnomalies() {
        if (report.anomalies().isEmpty()) {
            heading("No anomaly was found.");
            return;
        }
        heading(String.format(
                Locale.ROOT,
                "The %s anomalies, %d of %,d:",
                report.anomalyOrder(),
                Math.min(top, report.anomalies().size()),
                report.anomalyCount()));
        TextTable table = new TextTable("TIME (UTC)", "ITEM", "KIND", "FROM", "ACCESSES", "EXPECTED", "95 % INTERVAL");
        report.anomalies().stream()
                .limit(top)
                .forEach(anomaly -> table.add(
                        minute(anomaly.time()),
                        name(anomaly.customerId(), anomaly.itemId()),
                        anomaly.kind(),
                        anomaly.region(),
                        decimals(anomaly.observed(), 0) + period(anomaly) + (anomaly.ended() ? "" : " so far"),
                        decimals(anomaly.expected(), 1),
                        interval(anomaly.lower(), anomaly.upper())));
        table.print(out);
    }

    private void printAlarms() {
        if (report.alarms().isEmpty()) {
            return;
        }
        heading("The largest alarms of whole regions, "
                + Math.min(top, report.alarms().size()) + " of "
                + report.alarms().size() + ":");
        TextTable table = new TextTable("TIME (UTC)", "REGION", "KIND", "ITEMS", "EXPECTED");
        report.alarms().stream()
                .sorted(Comparator.comparingLong(AlarmRow::items).reversed())
                .limit(top)
                .forEach(alarm -> table.add(
                        minute(alarm.begin()),
                        alarm.region(),
                        alarm.kind(),
                        String.valueOf(alarm.items()),
                        decimals(alarm.expectedItems(), 1)));
        table.print(out);
    }

    private void printAccuracy() {
        ForecastAccuracy accuracy = report.accuracy();
        if (accuracy == null) {
            heading(
                    "The forecasts could not be checked. That takes items which the log covers for more than a week and "
                            + report.horizon() + ".");
            return;
        }
        heading("The error of " + WhatIfVerdict.count(accuracy.forecasts(), "forecast") + " for "
                + WhatIfVerdict.count(accuracy.items(), "item") + " during this log, in accesses per region and "
                + report.window() + ":");
        TextTable table = new TextTable("METHOD", "ROOT MEAN SQUARE", "MEAN ABSOLUTE");
        addErrors(table, "these forecasts", accuracy.ofForecasts());
        addErrors(table, "the same hour last week", accuracy.ofLastWeek());
        table.print(out);
        out.println(WhatIfVerdict.percent(accuracy.coverage()) + " of the 95 % intervals held what came.");
        ForecastAccuracy.Busy busy = accuracy.busy();
        out.println(
                busy == null
                        ? "No forecast was for " + ForecastCheck.MIN_BUSY + " accesses or more."
                        : "So did " + WhatIfVerdict.percent(busy.coverage()) + " for busy items: the "
                                + WhatIfVerdict.count(busy.forecasts(), "forecast") + " of " + busy.minAccesses()
                                + " accesses or more.");
    }

    private static void addErrors(TextTable table, String method, ForecastAccuracy.Errors errors) {
        table.add(method, decimals(errors.rootMeanSquare(), 3), decimals(errors.meanAbsolute(), 3));
    }

    private void heading(String text) {
        out.println();
        out.println(text);
    }

    private static String period(AnomalyRow anomaly) {
        long millis = Duration.between(Instant.parse(anomaly.since()), Instant.parse(anomaly.until()))
                .toMillis();
        return millis > 0 ? " in " + WhatIfVerdict.duration((double) millis) : "";
    }

    private static String name(String customerId, String itemId) {
        return itemId.equals(ItemId.WHOLE_CUSTOMER) ? customerId : customerId + ":" + itemId;
    }

    private static String interval(double lower, double upper) {
        return decimals(lower, 0) + " to " + decimals(upper, 0);
    }

    private static String decimals(double value, int digits) {
        return String.format(Locale.ROOT, "%,." + digits + "f", value);
    }

    /** Shortens the time of a row. */
    static String minute(String time) {
        return MINUTE.format(Instant.parse(time));
    }
}
