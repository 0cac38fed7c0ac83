package io.foreshard.operations.demand;

import com.google.common.collect.Comparators;
import com.google.common.collect.Maps;
import io.foreshard.configuration.AnalyzerConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.TimeScale;
import io.foreshard.operations.OperationException;
import io.foreshard.operations.Servers;
import io.foreshard.operations.Words;
import io.foreshard.operations.demand.AnomalyList.Alarm;
import io.foreshard.operations.demand.AnomalyList.AlarmState;
import io.foreshard.operations.demand.AnomalyList.Rank;
import io.foreshard.operations.kafka.TopicView;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AnomalyUpdate;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.codec.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;

/**
 * Lists anomalies and scores from the analyzer's topics, without those of erased customers and ended items. A topic that this user of Kafka may not read is a
 * gap in the answer. Other failures of Kafka are thrown, so that an outage costs one timeout and not one per topic. Thread-safe.
 */
public final class DemandSurvey {

    private static final Duration ANOMALY_PERIOD = Duration.ofDays(1);
    private static final TopicView.Bounds BOUNDS = new TopicView.Bounds(25_000, 50_000);

    /** An anomaly has several updates, and their topic has fewer partitions. */
    private static final int UPDATES_PER_ANOMALY = 10;

    private static final int MAX_ANOMALIES = 50;
    private static final int MAX_ANOMALIES_OF_CUSTOMER = 10;
    private static final int MAX_SCORES = 50;

    /** Scores that agree to two decimals count as equal. Otherwise, items with a single remote access would displace the busy ones. */
    private static final Comparator<ScoreRanking.Entry> BY_SCORE = Comparator.<ScoreRanking.Entry>comparingLong(
                    entry -> Math.round(100 * entry.score()))
            .thenComparingDouble(ScoreRanking.Entry::demandPerHour);

    private final TimeScale scale;
    private final Duration scorePeriod;

    /** The scores also say which items have ended, so they are kept for as long as the anomalies. */
    private final Duration maxPeriod;

    private final TopicView<AccessAnomaly, PublishedAnomaly> anomalies;
    private final TopicView<MobilityScore, PublishedScore> scores;
    private final TopicView<AnomalyUpdate, AnomalyUpdate> updates;

    /** These are the updates that were stored before they had a topic of their own. */
    private final TopicView<CustomerReport, AnomalyUpdate> updatesInReports;

    private final RecentAlarms alarms;
    private final RecentErasures erasures;

    public DemandSurvey(Servers servers) {
        this(servers, BOUNDS);
    }

    DemandSurvey(Servers servers, TopicView.Bounds bounds) {
        AnalyzerConfiguration analyzer = servers.configuration().analyzer();
        this.scale = servers.configuration().timeScale();
        this.scorePeriod = scale.toClockDuration(analyzer.horizon().plus(analyzer.lateness()));
        this.maxPeriod = Comparators.max(scorePeriod, ANOMALY_PERIOD);
        this.anomalies = new TopicView<>(
                servers, Topic.ACCESS_ANOMALIES, AccessAnomaly.class, new PublishedAnomaly.FirstPerId(), bounds);
        this.scores = new TopicView<>(
                servers, Topic.MOBILITY_SCORES, MobilityScore.class, new PublishedScore.NewestPerItem(scale), bounds);
        TopicView.Bounds ofUpdates =
                new TopicView.Bounds(UPDATES_PER_ANOMALY * bounds.recordsPerPartition(), bounds.keys());
        this.updates = new TopicView<>(
                servers,
                Topic.ANOMALY_UPDATES,
                AnomalyUpdate.class,
                new PublishedAnomaly.LatestUpdatePerId<>(Optional::of),
                ofUpdates);
        this.updatesInReports = new TopicView<>(
                servers,
                Topic.CUSTOMER_REPORTS,
                CustomerReport.class,
                new PublishedAnomaly.LatestUpdatePerId<>(report -> Optional.ofNullable(report.getAnomalyUpdate())),
                ofUpdates);
        this.alarms = new RecentAlarms(servers);
        this.erasures = new RecentErasures(servers, maxPeriod);
    }

    /** Returns the anomalies of all customers, and the alarms of all regions. */
    public AnomalyList anomalies(Rank rank, Instant now) {
        List<String> gaps = new ArrayList<>();
        List<PublishedAnomaly> found = withoutEnded(find(any -> true, now, gaps), now, gaps);
        List<AnomalyList.Entry> listed = ranked(withUpdates(found, now, gaps), rank, MAX_ANOMALIES);
        List<Alarm> ofRegions = alarms(now, gaps);
        return new AnomalyList(now.minus(ANOMALY_PERIOD), listed, found.size(), ofRegions, gaps);
    }

    /**
     * Returns the anomalies of one customer, with the alarms that last or that they are part of.
     *
     * @param item absent for all items
     * @param trackedItems items that are known not to have ended, which usually spares reading the scores
     */
    public AnomalyList anomaliesOf(
            String customer, @Nullable String item, Set<String> trackedItems, Rank rank, Instant now) {
        List<String> gaps = new ArrayList<>();
        List<PublishedAnomaly> found = find(anomaly -> concerns(anomaly, customer, item), now, gaps);
        if (!found.stream().allMatch(one -> trackedItems.contains(one.anomaly().getItemId()))) {
            found = withoutEnded(found, now, gaps);
        }
        List<AnomalyList.Entry> latest = ranked(withUpdates(found, now, gaps), rank, MAX_ANOMALIES_OF_CUSTOMER);
        List<Alarm> related = alarms(now, gaps).stream()
                .filter(alarm -> alarm.state() == AlarmState.LASTING
                        || latest.stream().anyMatch(entry -> alarm.id().equals(entry.partOf())))
                .toList();
        return new AnomalyList(now.minus(ANOMALY_PERIOD), latest, found.size(), related, gaps);
    }

    /** Returns the answer for a caller that continues after a failure. */
    public static AnomalyList unreadAnomalies(RuntimeException failure, Instant now) {
        return new AnomalyList(
                now.minus(ANOMALY_PERIOD), List.of(), 0, List.of(), List.of(gap("The anomalies", failure)));
    }

    /** If the access logs name no items, the anomalies of the whole customer concern each of its items. */
    private static boolean concerns(AccessAnomaly anomaly, String customer, @Nullable String item) {
        return anomaly.getCustomerId().equals(customer)
                && (item == null
                        || anomaly.getItemId().equals(item)
                        || anomaly.getItemId().equals(ItemId.WHOLE_CUSTOMER));
    }

    private List<PublishedAnomaly> find(Predicate<AccessAnomaly> wanted, Instant now, List<String> gaps) {
        return ifAllowed("The anomalies", gaps, () -> {
            TopicView.Content<PublishedAnomaly> content = anomalies.read(now.minus(ANOMALY_PERIOD));
            gaps.addAll(content.gaps());
            List<PublishedAnomaly> found = content.values().stream()
                    .filter(one -> wanted.test(one.anomaly()))
                    .toList();
            return erasures.withoutErased(
                    found, one -> one.anomaly().getCustomerId(), one -> one.origin(scale), now, gaps::add);
        });
    }

    private List<PublishedAnomaly> withoutEnded(List<PublishedAnomaly> found, Instant now, List<String> gaps) {
        if (found.isEmpty()) {
            return found;
        }
        Set<String> ended = Set.copyOf(ifAllowed("The ends of items", gaps, () -> endedItems(found, now, gaps)));
        return found.stream().filter(one -> !ended.contains(one.itemKey())).toList();
    }

    private List<String> endedItems(List<PublishedAnomaly> found, Instant now, List<String> gaps) {
        TopicView.Content<PublishedScore> content = scores.read(now.minus(maxPeriod));
        Instant missingUntil = content.missingUntil();
        if (missingUntil != null
                && found.stream().anyMatch(one -> !one.published().isAfter(missingUntil))) {
            gaps.add("Items that ended before " + Words.time(missingUntil)
                    + " may be included, because there are too many scores to read.");
        }
        return content.values().stream()
                .filter(PublishedScore::endsItem)
                .map(PublishedScore::itemKey)
                .toList();
    }

    /** An update without its first report is not listed, so the checks for erased customers cover the updates too. */
    private List<PublishedAnomaly> withUpdates(List<PublishedAnomaly> found, Instant now, List<String> gaps) {
        if (found.isEmpty()) {
            return found;
        }
        Map<String, AnomalyUpdate> byId = new HashMap<>(latestIn(updates, now, gaps));
        if (!found.stream().allMatch(one -> byId.containsKey(one.anomaly().getId()))) {
            latestIn(updatesInReports, now, gaps).forEach(byId::putIfAbsent);
        }
        return found.stream()
                .map(first -> Optional.ofNullable(byId.get(first.anomaly().getId()))
                        .map(first::updatedBy)
                        .orElse(first))
                .toList();
    }

    private static Map<String, AnomalyUpdate> latestIn(
            TopicView<?, AnomalyUpdate> view, Instant now, List<String> gaps) {
        List<AnomalyUpdate> published = ifAllowed("The latest figures of anomalies", gaps, () -> {
            TopicView.Content<AnomalyUpdate> content = view.read(now.minus(ANOMALY_PERIOD));
            gaps.addAll(content.gaps());
            return content.values();
        });
        return Maps.uniqueIndex(published, AnomalyUpdate::getId);
    }

    private List<AnomalyList.Entry> ranked(List<PublishedAnomaly> found, Rank rank, int limit) {
        // The drops of a window all have the same time.
        Comparator<PublishedAnomaly> byTime = Comparator.comparing(PublishedAnomaly::eventTime)
                .thenComparingDouble(one -> one.anomaly().getSeverity());
        Comparator<PublishedAnomaly> byExcess = Comparator.comparingDouble(one -> Math.abs(one.excess()));
        Comparator<PublishedAnomaly> order = rank == Rank.EXCESS ? byExcess.thenComparing(byTime) : byTime;
        return found.stream()
                .sorted(order.reversed())
                .limit(limit)
                .map(one -> one.describe(scale))
                .toList();
    }

    private List<Alarm> alarms(Instant now, List<String> gaps) {
        return ifAllowed("The alarms of regions", gaps, () -> alarms.read(now.minus(ANOMALY_PERIOD), now, gaps::add));
    }

    /** Returns the highest scores above 0. */
    public ScoreRanking scores(Instant now) {
        ScoreRanking all = scores(any -> true, Integer.MAX_VALUE, now);
        List<ScoreRanking.Entry> highest = all.highest().stream()
                .filter(entry -> entry.score() > 0)
                .limit(MAX_SCORES)
                .toList();
        return new ScoreRanking(all.since(), highest, all.total(), all.gaps());
    }

    /** Ranks the scores that are wanted, also those of 0. */
    public ScoreRanking scores(Predicate<ScoreRanking.Entry> wanted, int limit, Instant now) {
        List<String> gaps = new ArrayList<>();
        List<ScoreRanking.Entry> found = ifAllowed("The scores", gaps, () -> currentScores(now, gaps)).stream()
                .map(PublishedScore::entry)
                .filter(wanted)
                .toList();
        List<ScoreRanking.Entry> highest =
                found.stream().sorted(BY_SCORE.reversed()).limit(limit).toList();
        return new ScoreRanking(now.minus(scorePeriod), highest, found.size(), gaps);
    }

    private List<PublishedScore> currentScores(Instant now, List<String> gaps) {
        TopicView.Content<PublishedScore> content = scores.read(now.minus(maxPeriod));
        gaps.addAll(content.gaps());
        Instant since = now.minus(scorePeriod);
        List<PublishedScore> current = content.values().stream()
                .filter(score -> !score.endsItem() && !score.entry().time().isBefore(since))
                .toList();
        return erasures.withoutErased(
                current, score -> score.entry().customer(), PublishedScore::origin, now, gaps::add);
    }

    private static <V> List<V> ifAllowed(String subject, List<String> gaps, Supplier<List<V>> reading) {
        try {
            return reading.get();
        } catch (AuthorizationException e) {
            gaps.add(gap(subject, e));
            return List.of();
        }
    }

    private static String gap(String subject, RuntimeException failure) {
        return Words.sentence(subject + " cannot be read: " + OperationException.describe(failure));
    }
}
