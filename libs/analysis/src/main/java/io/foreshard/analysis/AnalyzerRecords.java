package io.foreshard.analysis;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.anomaly.Anomaly;
import io.foreshard.core.anomaly.AnomalySize;
import io.foreshard.core.anomaly.FollowedAnomaly;
import io.foreshard.core.mobility.AnswerTally;
import io.foreshard.core.mobility.Assessment;
import io.foreshard.core.mobility.ItemState;
import io.foreshard.core.mobility.Run;
import io.foreshard.core.mobility.RunChange;
import io.foreshard.core.mobility.ScoreReason;
import io.foreshard.core.window.WindowSize;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.AnomalyKind;
import io.foreshard.schemas.AnomalyUpdate;
import io.foreshard.schemas.Benefit;
import io.foreshard.schemas.CustomerHome;
import io.foreshard.schemas.ItemAnswers;
import io.foreshard.schemas.ItemDemand;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.ObservedDemand;
import io.foreshard.schemas.PreviousRun;
import io.foreshard.schemas.RegionAlarm;
import io.foreshard.schemas.RegionAnswers;
import io.foreshard.schemas.RegionForecast;
import io.foreshard.schemas.ScoreTrigger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The core's results as records of the wire contract. An id is made of the item, the trigger and the cause, the place of an
 * access or the end of a window: computed again after a failure, it is the same.
 */
public final class AnalyzerRecords {

    private static final int OBSERVED_WINDOWS = 48;

    private AnalyzerRecords() {}

    /** @param assessment null if the item cannot be scored */
    static ItemDemand demand(ItemContext item, @Nullable Assessment assessment, AnalyzerSettings settings) {
        WindowSize windows = settings.windowSize();
        long first = windows.indexOf(item.operatorTime().now()) - OBSERVED_WINDOWS + 1;
        return ItemDemand.newBuilder()
                .setItemId(item.id().itemId())
                .setLastAccess(item.state().lastAccessMillis().orElse(null))
                .setObservedFrom(windows.startOf(first))
                .setWindowMillis(windows.millis())
                .setObserved(item.state().counts(first, OBSERVED_WINDOWS).entrySet().stream()
                        .map(counts -> new ObservedDemand(counts.getKey().name(), counts.getValue()))
                        .toList())
                .setScore(assessment == null ? null : reportedScore(item, assessment, settings))
                .build();
    }

    /** A report shows the forecast beside the counts, so its first mean is that of the present window. */
    private static MobilityScore reportedScore(ItemContext item, Assessment assessment, AnalyzerSettings settings) {
        MobilityScore score = describedScore(item, assessment, settings);
        List<RegionForecast> aligned = IntStream.range(0, score.getForecasts().size())
                .mapToObj(row -> RegionForecast.newBuilder(score.getForecasts().get(row))
                        .setWindowMeans(assessment.forecasts().get(row).alignedMeans())
                        .build())
                .toList();
        return MobilityScore.newBuilder(score).setForecasts(aligned).build();
    }

    /** Published scores name only the kind of a model, so that readers can group by it, unless {@code analyzer.forecastModel} asks for that model. */
    static MobilityScore describedScore(ItemContext item, Assessment assessment, AnalyzerSettings settings) {
        MobilityScore score = score(item.id(), assessment, "query", settings);
        List<RegionForecast> forecasts = score.getForecasts().stream()
                .map(forecast -> RegionForecast.newBuilder(forecast)
                        .setModel(item.state()
                                .describeFittedModel(new Region(forecast.getRegion()))
                                .orElse(forecast.getModel()))
                        .build())
                .toList();
        return MobilityScore.newBuilder(score).setForecasts(forecasts).build();
    }

    /** @param cause place of the access, or {@link #windowCause} */
    public static MobilityScore score(ItemId item, Assessment assessment, String cause, AnalyzerSettings settings) {
        // Most items are used only at home. No move has to be timed for them, and no visit raises their scores.
        boolean isUsedElsewhere = assessment.forecasts().stream()
                .anyMatch(forecast -> !forecast.region().equals(assessment.homeRegion()));
        return new MobilityScore( // in the order of the schema; a builder would take longer than the forecast
                id(item, assessment.trigger().name(), cause),
                item.customerId(),
                item.itemId(),
                assessment.windowEndMillis(),
                ScoreTrigger.valueOf(assessment.trigger().name()),
                assessment.home().partition().name(),
                assessment.homeRegion().name(),
                assessment.home().epoch(),
                assessment.score().value(),
                assessment.score().lower(),
                assessment.score().upper(),
                assessment.horizonMillis(),
                assessment.demandPerHour(),
                forecasts(assessment, isUsedElsewhere),
                assessment.windowMillis(),
                assessment.bestRegion().name(),
                new Benefit(
                        assessment.benefit().meanMillis(),
                        assessment.benefit().lowerMillis(),
                        assessment.benefit().upperMillis()),
                assessment.model(),
                assessment.accesses(),
                settings.assumesHomes(),
                isUsedElsewhere ? reasonOf(assessment, settings.topology()).orElse(null) : null);
    }

    private static Optional<String> reasonOf(Assessment assessment, Topology topology) {
        Map<String, Double> demand = assessment.forecasts().stream()
                .collect(Collectors.toMap(forecast -> forecast.region().name(), forecast -> forecast.mean()));
        return ScoreReason.of(
                assessment.score().value(), assessment.homeRegion().name(), demand, topology);
    }

    /** Returns the score of an item that has ended and is forgotten: it has no accesses and no forecasts. */
    static MobilityScore finalScore(
            ItemId item, Home home, Region region, long windowEndMillis, AnalyzerSettings settings) {
        WindowSize windows = settings.windowSize();
        return MobilityScore.newBuilder()
                .setId(id(item, "END", windowCause(windowEndMillis)))
                .setCustomerId(item.customerId())
                .setItemId(item.itemId())
                .setWindowEnd(windowEndMillis)
                .setTrigger(ScoreTrigger.SCHEDULED)
                .setHomePartition(home.partition().name())
                .setHomeRegion(region.name())
                .setHomeEpoch(home.epoch())
                .setScore(0)
                .setScoreLower(0)
                .setScoreUpper(0)
                .setHorizonMillis(windows.millis())
                .setDemandPerHour(0)
                .setForecasts(List.of())
                .setWindowMillis(windows.millis())
                .setBestRegion(region.name())
                .setBenefit(new Benefit(0.0, 0.0, 0.0))
                .setModel("none")
                .setAccesses(0)
                .setHomeAssumed(settings.assumesHomes())
                .build();
    }

    /** Reads the forecasts of a score back. */
    public static List<io.foreshard.core.forecast.RegionForecast> forecastsOf(MobilityScore score) {
        return score.getForecasts().stream()
                .map(forecast -> new io.foreshard.core.forecast.RegionForecast(
                        new Region(forecast.getRegion()),
                        forecast.getMean(),
                        forecast.getLower(),
                        forecast.getUpper(),
                        forecast.getModel(),
                        forecast.getWindowMeans(),
                        forecast.getAccessWeight(),
                        forecast.getAlignedMeans()))
                .toList();
    }

    private static List<RegionForecast> forecasts(Assessment assessment, boolean withAlignedMeans) {
        List<RegionForecast> forecasts = new ArrayList<>(assessment.forecasts().size());
        for (io.foreshard.core.forecast.RegionForecast forecast : assessment.forecasts()) {
            forecasts.add(new RegionForecast(
                    forecast.region().name(),
                    forecast.mean(),
                    forecast.lower(),
                    forecast.upper(),
                    forecast.model(),
                    forecast.windowMeans(),
                    forecast.accessWeight(),
                    withAlignedMeans ? forecast.alignedMeans() : List.of()));
        }
        return forecasts;
    }

    /** The id names the mark that the run has reached, so it is the same if the accesses are counted again in other batches. */
    static AccessRun run(ItemContext context, RunChange change, String cause) {
        ItemId item = context.id();
        Home home = context.home();
        Run run = change.run();
        return new AccessRun(
                id(item, "RUN", run.region().name() + "|" + cause + "|" + change.mark()),
                item.customerId(),
                item.itemId(),
                run.region().name(),
                run.startMillis(),
                run.lastMillis(),
                run.length(),
                run.writes(),
                change.previous().map(AnalyzerRecords::previous).orElse(null),
                home.partition().name(),
                home.epoch(),
                context.state().roundTripsPerAccess(),
                answers(context.tracked().answers),
                context.customer().map(AnalyzerRecords::customerHome).orElse(null));
    }

    private static CustomerHome customerHome(CustomerContext customer) {
        return new CustomerHome(
                customer.home().partition().name(), customer.home().epoch());
    }

    private static ItemAnswers answers(AnswerTally tally) {
        List<RegionAnswers> rows = new ArrayList<>(tally.regions().size());
        new TreeMap<>(tally.regions())
                .forEach((region, row) -> rows.add(new RegionAnswers(
                        region.name(), row.accesses(), row.uncached(), row.remote(), row.spared(), row.readsInRow())));
        return new ItemAnswers(tally.sinceMillis(), tally.lastNeedMillis(), tally.reported(), rows);
    }

    private static PreviousRun previous(Run run) {
        return new PreviousRun(run.region().name(), run.startMillis(), run.lastMillis(), run.length());
    }

    /** @param cause place of the access, or {@link #windowCause} */
    static AccessAnomaly anomaly(ItemId item, Anomaly anomaly, String cause) {
        return AccessAnomaly.newBuilder()
                .setId(anomalyId(item, anomaly.kind().name(), anomaly.region(), cause))
                .setCustomerId(item.customerId())
                .setItemId(item.itemId())
                .setRegion(anomaly.region().name())
                .setKind(AnomalyKind.valueOf(anomaly.kind().name()))
                .setTimestamp(anomaly.timestampMillis())
                .setWindowEnd(anomaly.windowEndMillis())
                .setObserved(anomaly.observed())
                .setExpected(anomaly.expected())
                .setLower(anomaly.lower())
                .setUpper(anomaly.upper())
                .setSeverity(anomaly.severity())
                .setEvidenceSince(anomaly.sinceMillis())
                .build();
    }

    static AnomalyUpdate update(ItemId item, AnomalyFollower.Entry followed, FollowedAnomaly.Update update) {
        AnomalySize size = update.size();
        return new AnomalyUpdate(
                anomalyId(
                        item,
                        followed.anomaly().kind().name(),
                        followed.anomaly().region(),
                        followed.cause()),
                item.customerId(),
                item.itemId(),
                size.untilMillis(),
                (double) size.observed(),
                size.expected(),
                size.lower(),
                size.upper(),
                update.severity(),
                update.ended());
    }

    private static String anomalyId(ItemId item, String kind, Region region, String cause) {
        return id(item, kind, region + "|" + cause);
    }

    static RegionAlarm regionAlarm(io.foreshard.core.anomaly.RegionAlarm alarm) {
        return RegionAlarm.newBuilder()
                .setId(alarm.id())
                .setRegion(alarm.region().name())
                .setKind(AnomalyKind.valueOf(alarm.kind().name()))
                .setBegin(alarm.beginMillis())
                .setLatest(alarm.latestMillis())
                .setItems(alarm.items())
                .setExpectedItems(alarm.expectedItems())
                .setSeverity(alarm.severity())
                .setEnded(alarm.ended())
                .build();
    }

    /** The cause of what a window's end brought about. */
    public static String windowCause(long windowEndMillis) {
        return "w" + windowEndMillis;
    }

    /** The cause of what an item's current run brought about: where it began among the accesses, since two may begin at the same time. */
    static String runCauseOf(ItemState state) {
        Run run = state.currentRun().orElseThrow();
        return runCause(run, state.accesses() - run.length());
    }

    /** @param accessesBefore accesses of the item before the run began */
    static String runCause(Run run, long accessesBefore) {
        return "r" + run.startMillis() + "." + accessesBefore;
    }

    /** The cause of what a new home brought about. */
    static String homeCause(Home home) {
        return "h" + home.epoch();
    }

    private static String id(ItemId item, String trigger, String cause) {
        return item.customerId() + ':' + item.itemId() + "|" + trigger + "|" + cause;
    }
}
