package io.foreshard.whatif.analyze;

import static java.util.Objects.requireNonNull;

import io.foreshard.analysis.AccessSegment;
import io.foreshard.analysis.AnalyzerSettings;
import io.foreshard.configuration.DurationText;
import io.foreshard.configuration.ForecastModel;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.whatif.Access;
import io.foreshard.whatif.AccessLog;
import io.foreshard.whatif.LogAnalyzer;
import io.foreshard.whatif.LogInput;
import io.foreshard.whatif.Notes;
import io.foreshard.whatif.Progress;
import io.foreshard.whatif.WhatIfVerdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Analyzes one log, writes all results to their files, and keeps the leading ones for the report. For one use by one thread. */
final class AnalysisRun {

    /** The page lists this many anomalies; the files have all. */
    private static final int MAX_LISTED_ANOMALIES = 100;

    private static final Comparator<MobilityScore> LEADING_FIRST = Comparator.comparingDouble(MobilityScore::getScore)
            .thenComparingDouble(MobilityScore::getDemandPerHour)
            .reversed()
            .thenComparing(AnalysisRun::idOf);

    private final LogInput input;
    private final AccessLog log;
    private final AnalyzerSettings settings;
    private final @Nullable Region home;
    private final FoundAnomalies found;
    private final LogAnalyzer analyzer;
    private final ForecastCheck check;
    private final Progress progress;
    private final int itemCount;
    private final NavigableSet<MobilityScore> leading = new TreeSet<>(LEADING_FIRST);
    private int scored;

    /** @param home where all items live; null if each lives where it is first used */
    AnalysisRun(LogInput input, AccessLog log, AnalyzerSettings settings, @Nullable Region home) {
        Set<ItemId> items = log.accesses().stream().map(Access::item).collect(Collectors.toSet());
        this.input = input;
        this.log = log;
        this.settings = settings;
        this.home = home;
        this.found = new FoundAnomalies(settings);
        this.analyzer = new LogAnalyzer(settings, found, item -> Optional.empty());
        this.check = new ForecastCheck(log, items, settings);
        this.progress = new Progress(input::log);
        this.itemCount = items.size();
    }

    AnalysisReport report(Selection selection, AnomalyRanking ranking, ResultFiles files) {
        replay();
        analyzer.scoreAll(score -> take(score, selection, files));
        found.anomalies().forEach(files::write);
        found.alarms().forEach(files::write);
        List<AnomalyRow> anomalies = found.anomalies().stream()
                .filter(anomaly -> selection.includes(anomaly.customerId()))
                .toList();
        List<String> notes = notes();
        return new AnalysisReport(
                summary(),
                settings.windowSize().millis(),
                DurationText.format(settings.analyzer().window()),
                DurationText.format(settings.analyzer().horizon()),
                charts(anomalies),
                anomalies.size(),
                ranking.adjective(),
                anomalies.stream()
                        .sorted(ranking.order())
                        .limit(MAX_LISTED_ANOMALIES)
                        .toList(),
                found.alarms(),
                check.accuracy().orElse(null),
                notes.stream().filter(Notes::isWarning).toList(),
                notes.stream().filter(note -> !Notes.isWarning(note)).toList());
    }

    private void replay() {
        long done = 0;
        for (Access access : log.accesses()) {
            check.advanceTo(access.timestampMillis(), analyzer);
            analyzer.advanceTo(access.timestampMillis());
            analyzer.accept(access, AccessSegment.Answers.UNKNOWN, homeOf(access));
            done++;
            if (progress.isDue()) {
                progress.report(String.format(
                        Locale.ROOT,
                        "analyzing: %,d of %,d accesses",
                        done,
                        log.accesses().size()));
            }
        }
    }

    private Home homeOf(Access first) {
        Region region = home == null ? first.region() : home;
        return new Home(settings.topology().partitionsIn(region).getFirst(), 1);
    }

    private void take(MobilityScore score, Selection selection, ResultFiles files) {
        scored++;
        if (!files.isEmpty()) {
            files.write(ScoreRow.of(score));
            ForecastRow.of(score).forEach(files::write);
        }
        if (selection.includes(score.getCustomerId())) {
            leading.add(score);
            if (leading.size() > selection.top()) {
                leading.pollLast();
            }
        }
        if (progress.isDue()) {
            progress.report(String.format(Locale.ROOT, "scoring: %,d items", scored));
        }
    }

    private List<ItemChart> charts(List<AnomalyRow> anomalies) {
        Map<ItemId, ObservedCounts> observed =
                ObservedCounts.of(log, leading.stream().map(AnalysisRun::idOf).toList());
        return leading.stream()
                .map(score -> ItemChart.of(score, requireNonNull(observed.get(idOf(score))), anomalies, settings))
                .toList();
    }

    private String summary() {
        return input.name() + ": " + WhatIfVerdict.count(log.accesses().size(), "access") + " of "
                + WhatIfVerdict.count(itemCount, "item") + ", from "
                + AnalysisText.minute(RowValues.time(log.startMillis()))
                + " to " + AnalysisText.minute(RowValues.time(log.endMillis())) + " UTC.";
    }

    private List<String> notes() {
        List<String> notes = new ArrayList<>();
        notes.add(
                home == null
                        ? "Each item is assumed to live where it was first used. If all your data is in one region, give --home."
                        : "All data is assumed to live in " + home + ".");
        notes.add(
                "A score is the share of the forecast demand that comes from afar, weighted by distance and by writes, or more during a visit.");
        leading.stream()
                .map(score -> new Region(score.getHomeRegion()))
                .distinct()
                .forEach(region -> weightsFrom(region).ifPresent(notes::add));
        if (scored < itemCount) {
            notes.add("There is no score for " + WhatIfVerdict.count(itemCount - scored, "item")
                    + " without an access in the log's last "
                    + DurationText.format(settings.analyzer().stateTimeToLive()) + " (analyzer.stateTimeToLive).");
        }
        if (settings.analyzer().forecastModel() != ForecastModel.BEST) {
            notes.add(
                    "The chosen model needs a series of 72 windows, 10 of them with accesses. Simple models forecast the shorter ones.");
        }
        StrayEnd.of(log).map(StrayEnd::warning).ifPresent(notes::add);
        notes.addAll(input.notes(log, home));
        return notes;
    }

    /** Returns the weights by distance in the scores of a home's items, unless all other regions count fully. */
    private Optional<String> weightsFrom(Region itemHome) {
        Topology topology = settings.topology();
        List<Region> others = log.regions().stream()
                .filter(region -> !region.equals(itemHome))
                .toList();
        if (others.stream().allMatch(region -> topology.remoteness(itemHome, region) == 1)) {
            return Optional.empty();
        }
        return Optional.of(others.stream()
                .map(region ->
                        String.format(Locale.ROOT, "%.2f from %s", topology.remoteness(itemHome, region), region))
                .collect(Collectors.joining(", ", "For a home in " + itemHome + ", demand has the weight ", ".")));
    }

    private static ItemId idOf(MobilityScore score) {
        return new ItemId(score.getCustomerId(), score.getItemId());
    }
}
