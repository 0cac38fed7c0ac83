package io.foreshard.analysis;

import io.foreshard.analysis.ItemResults.Omission;
import io.foreshard.core.Home;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.anomaly.Anomaly;
import io.foreshard.core.anomaly.AnomalyKind;
import io.foreshard.core.mobility.AccessFacts;
import io.foreshard.core.mobility.Accesses;
import io.foreshard.core.mobility.Assessment;
import io.foreshard.core.mobility.ItemAnalyzer;
import io.foreshard.core.mobility.ItemState;
import io.foreshard.core.mobility.LastScore;
import io.foreshard.core.mobility.Outlook;
import io.foreshard.core.mobility.PopulationProfiles;
import io.foreshard.core.mobility.RunChange;
import io.foreshard.core.mobility.ScoreTrigger;
import io.foreshard.core.window.WindowSize;
import io.foreshard.schemas.ItemDemand;
import io.foreshard.schemas.MobilityScore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides when an item is evaluated and what is published about it. It holds no item's state, but the regions' profiles, so it is not thread-safe. */
public final class ItemEvaluation {

    /** The time of an item's last access is kept with a resolution of one window divided by this number. */
    private static final int ACCESS_TIMES_PER_WINDOW = 16;

    private static final double MICROS_PER_MILLI = 1000;

    private final AnalyzerSettings settings;
    private final ItemAnalyzer analyzer;
    private final AnomalyFollower updates;
    private final Topology topology;
    private final WindowSize windows;
    private final Map<String, Region> regions = new HashMap<>();
    private final PopulationProfiles profiles;
    private final long latenessMillis;
    private final long catchUpMillis;
    private final long timeToLiveMillis;
    private final long refreshMillis;
    private final double demandFloor;

    public ItemEvaluation(AnalyzerSettings settings, PopulationProfiles profiles) {
        this.settings = settings;
        this.analyzer =
                new ItemAnalyzer(settings.options(), settings.parameters().timeZones());
        this.updates = new AnomalyFollower(analyzer);
        this.topology = settings.topology();
        topology.regions().forEach(region -> regions.put(region.name(), region));
        this.windows = settings.windowSize();
        this.profiles = profiles;
        this.latenessMillis = settings.analyzer().lateness().toMillis();
        this.catchUpMillis = settings.analyzer().catchUpBound().toMillis();
        this.timeToLiveMillis = settings.analyzer().stateTimeToLive().toMillis();
        this.refreshMillis = settings.refreshWindows() * windows.millis();
        this.demandFloor = settings.parameters().demandFloor();
    }

    public AnalyzerSettings settings() {
        return settings;
    }

    /** Publishes the final figures of the anomalies of an item that is forgotten although it has not ended. */
    public void endAnomalies(ItemContext item) {
        updates.endAll(item);
    }

    /** Publishes that an item which has expired or was deleted is forgotten, so that the planner forgets it too. */
    public void onEnd(ItemContext item, long windowEndMillis) {
        updates.endAll(item);
        topology.regionOf(item.home().partition())
                .ifPresent(region -> item.results()
                        .score(AnalyzerRecords.finalScore(item.id(), item.home(), region, windowEndMillis, settings)));
    }

    /** Counts accesses in the order in which they came, and publishes what they showed. */
    public void onAccesses(ItemContext item, List<AccessSegment> segments) {
        closePassedWindows(item);
        RunMilestones runs = new RunMilestones(item);
        boolean afterOld = false;
        for (AccessSegment segment : segments) {
            boolean old = isOld(segment, item.operatorTime());
            if (afterOld && !old) {
                closePassedWindows(item); // old accesses may have begun a series
            }
            afterOld = old;
            onSegment(item, segment, runs);
        }
        runs.publish();
    }

    /** Closes the windows before the watermark, and publishes their anomalies. */
    public void closePassedWindows(ItemContext item) {
        if (item.operatorTime().watermarkKnown()) {
            closeWindows(item, windows.indexOf(item.operatorTime().watermark() + 1));
        }
    }

    private boolean isOld(AccessSegment segment, OperatorTime operatorTime) {
        return settings.isBacklog(segment.lastMillis(), operatorTime.now());
    }

    /**
     * Returns whether accesses are so old, or begin with accesses so old, that no reader waits for what they show: they are counted when their windows end.
     * Recent ones among them are judged after those windows, whose ends follow immediately. If event time has reached the present, the next end is far
     * away, so recent accesses do not wait behind late ones.
     */
    public boolean isBacklog(List<AccessSegment> segments, OperatorTime operatorTime) {
        if (!isOld(segments.get(0), operatorTime)) {
            return false;
        }
        boolean isLive =
                operatorTime.watermarkKnown() && !settings.isBacklog(operatorTime.watermark(), operatorTime.now());
        return !isLive || segments.stream().allMatch(segment -> isOld(segment, operatorTime));
    }

    /** Returns whether an item was stored under a shorter window. Its window numbers are then so high that every new access would look too old to count. */
    public boolean hasShorterWindows(TrackedItem item, OperatorTime operatorTime) {
        long present = windows.indexOf(operatorTime.now());
        return item.state.firstOpenWindow().orElse(present)
                > present + settings.analyzer().historyWindows();
    }

    /**
     * Returns when an item is due after these accesses: at the end of the earliest of their windows, but not before the open one ends. Most accesses of a busy
     * item leave that unchanged, which saves a write of the customer's state.
     *
     * @param before null if the item is new
     */
    public Due dueAfter(List<AccessSegment> segments, @Nullable Due before, OperatorTime operatorTime) {
        long earliest = Long.MAX_VALUE;
        long latest = before == null ? Long.MIN_VALUE : before.lastAccessMillis();
        for (AccessSegment segment : segments) {
            earliest = Math.min(earliest, segment.lastMillis());
            latest = Math.max(latest, segment.lastMillis());
        }
        long due = windows.endOf(windows.indexOf(earliest));
        if (operatorTime.watermarkKnown()) {
            due = Math.max(due, endOfOpenWindow(operatorTime));
        }
        if (before == null) {
            return new Due(due, latest);
        }
        return new Due(
                Math.min(before.millis(), due),
                isSameTime(before.lastAccessMillis(), latest) ? before.lastAccessMillis() : latest);
    }

    /** Returns whether it makes no difference which of two times in one window the last access had. */
    private boolean isSameTime(long before, long latest) {
        return latest - before < windows.millis() / ACCESS_TIMES_PER_WINDOW
                && windows.indexOf(before) == windows.indexOf(latest);
    }

    private void onSegment(ItemContext item, AccessSegment segment, RunMilestones runs) {
        Region region = regionOf(segment.region());
        // They may have been counted together when the configured window was longer.
        long first = Math.max(segment.firstMillis(), windows.startOf(windows.indexOf(segment.lastMillis())));
        Accesses accesses = new Accesses(region, first, segment.lastMillis(), segment.reads(), segment.writes());
        long beforeMillis = item.state().lastAccessMillis().orElse(0L);
        AccessFacts facts = analyzer.onAccesses(item.state(), accesses, profiles.of(region));
        if (facts.tooLate()) {
            item.results().omitted(Omission.OLDER_THAN_HISTORY);
            return;
        }
        updates.onAccesses(item, accesses);
        Optional<Region> home = topology.regionOf(item.home().partition());
        boolean remote = home.isPresent() && !home.get().equals(region);
        // A backlog's accesses may have gone to another home, and the score at the end of their window is enough.
        boolean recent = !isOld(segment, item.operatorTime());
        AccessSegment.Answers answers = segment.answers();
        runs.answered(accesses, answers.counts(), remote);
        if (remote && answers.byLocalHome()) {
            // The map is behind the sidecar. A new customer's first write often overtakes the entry of its home, and
            // must not look remote.
            if (recent && item.tracked().published == null) {
                return;
            }
        } else if (recent && answers.timed() > 0 && home.isPresent() && topology.contains(region)) {
            double meanMillis = answers.latencyMicros() / MICROS_PER_MILLI / answers.timed();
            item.state()
                    .measure(answers.timed(), meanMillis, remote ? topology.roundTripMillis(home.get(), region) : 0);
        }
        Optional<RunChange> run = facts.run().or(() -> analyzer.progress(item.state(), accesses, remote));
        if (recent && item.customer().isPresent()) {
            run = item.customer().get().samples().complete(run, item.state(), accesses, beforeMillis, remote);
        }
        (facts.runs().isEmpty() ? run.stream().toList() : facts.runs()).forEach(runs::changed);
        if ((recent && facts.newItem()) || !facts.anomalies().isEmpty()) {
            publish(item, facts, segment);
        } else if (recent && remote && run.isPresent() && item.results().wantsScores()) {
            scoreIfRaised(item, run.get(), home.orElseThrow(), segment.lastMillis());
        }
    }

    /** Accesses from afar make the score current within seconds, and not at the end of the window. */
    private void scoreIfRaised(ItemContext item, RunChange run, Region home, long timeMillis) {
        LastScore last = item.tracked().published;
        double ofRun = analyzer.scoreOfRun(item.state(), home, topology, timeMillis);
        if (!lags(timeMillis, item.operatorTime()) && (last == null || last.isRaisedBy(ofRun, item.home()))) {
            String cause = AnalyzerRecords.runCauseOf(item.state()) + "|" + run.mark();
            long windowStart = windows.startOf(windows.indexOf(timeMillis));
            score(item, outlook(item, timeMillis), ScoreTrigger.REMOTE_RUN, cause, windowStart);
        }
    }

    /** Returns the same object for the same name, so that most comparisons of regions are decided by identity. */
    private Region regionOf(String name) {
        Region known = regions.get(name);
        return known != null ? known : regions.computeIfAbsent(name, Region::new);
    }

    private void publish(ItemContext item, AccessFacts facts, AccessSegment segment) {
        long time = segment.lastMillis();
        if (lags(time, item.operatorTime())) {
            item.results().omitted(Omission.CATCHING_UP);
            return;
        }
        facts.anomalies().forEach(anomaly -> report(item, anomaly, causeOf(item.state(), anomaly)));
        if (!item.results().wantsScores()) {
            return;
        }
        if (!knows(item.home())) {
            item.results().omitted(Omission.UNKNOWN_HOME);
            return;
        }
        String cause = facts.newItem()
                ? segment.place()
                : scoreCauseOf(item.state(), facts.anomalies().get(0));
        ScoreTrigger trigger = facts.newItem() ? ScoreTrigger.NEW : ScoreTrigger.ANOMALY;
        score(item, outlook(item, time), trigger, cause, windows.startOf(windows.indexOf(time)));
    }

    private void report(ItemContext item, Anomaly anomaly, String cause) {
        item.results().anomaly(AnalyzerRecords.anomaly(item.id(), anomaly, cause));
        updates.follow(item, anomaly, cause);
    }

    /** Returns what is expected of an item from an event time on, and changes nothing. */
    public Outlook outlook(ItemContext item, long eventTimeMillis) {
        return analyzer.outlook(item.state(), item.home(), topology, eventTimeMillis);
    }

    private void score(ItemContext item, Outlook outlook, ScoreTrigger trigger, String cause, long windowEnd) {
        Assessment assessment = analyzer.assess(item.state(), outlook, topology, trigger);
        item.results().score(AnalyzerRecords.score(item.id(), assessment, cause, settings));
        item.tracked().published = LastScore.of(assessment, windowEnd);
    }

    private static String scoreCauseOf(ItemState item, Anomaly anomaly) {
        return anomaly.kind() + "|" + anomaly.region() + "|" + causeOf(item, anomaly);
    }

    /** Returns the window or the run that identifies an anomaly. It does not depend on how the accesses were batched. */
    private static String causeOf(ItemState item, Anomaly anomaly) {
        return anomaly.kind() == AnomalyKind.SPIKE || anomaly.kind() == AnomalyKind.DROP
                ? AnalyzerRecords.windowCause(anomaly.windowEndMillis())
                : AnalyzerRecords.runCauseOf(item);
    }

    /** Returns the end of the window that the watermark is in. The clock stands in until there is a watermark. */
    public long endOfOpenWindow(OperatorTime operatorTime) {
        return windows.endOf(
                windows.indexOf(operatorTime.watermarkKnown() ? operatorTime.watermark() + 1 : operatorTime.now()));
    }

    /** Returns the time up to which windows are closed when this one ends. During a backlog, all windows before the watermark are closed together. */
    public long closedUpTo(long windowEndMillis, OperatorTime operatorTime) {
        return settings.isBacklog(windowEndMillis, operatorTime.now())
                ? Math.max(windowEndMillis, windows.startOf(windows.indexOf(operatorTime.watermark() + 1)))
                : windowEndMillis;
    }

    /** Returns whether the item was not accessed for so long that it is to be forgotten. */
    public boolean expired(Due due, long windowEndMillis) {
        return windowEndMillis - due.lastAccessMillis() >= timeToLiveMillis;
    }

    /** Closes the windows before {@code windowEndMillis}, publishes the score if it is news, and returns when the item is due. */
    public Due onWindowEnd(ItemContext item, Due due, long windowEndMillis) {
        // Accesses after the next window stay pending.
        List<AccessSegment> pending = item.tracked().takePending(windowEndMillis + windows.millis());
        List<Anomaly> anomalies = new ArrayList<>(countInOrder(item, pending));
        anomalies.addAll(closeWindows(item, windows.indexOf(windowEndMillis)));
        RunMilestones released = new RunMilestones(item);
        analyzer.releaseRuns(item.state(), windowEndMillis + latenessMillis).forEach(released::changed);
        released.publish();
        OperatorTime operatorTime = item.operatorTime();
        if (lags(windowEndMillis, operatorTime)) {
            item.results().omitted(Omission.CATCHING_UP);
            return due.at(nextDueWhileCatchingUp(item, windowEndMillis));
        }
        if (!knows(item.home())) {
            item.results().omitted(Omission.UNKNOWN_HOME);
            return due.at(windowEndMillis + refreshMillis);
        }
        long time = windowEndMillis + latenessMillis;
        Outlook outlook = outlook(item, time);
        if (item.results().wantsScores() && (!anomalies.isEmpty() || isNews(item, outlook, windowEndMillis))) {
            ScoreTrigger trigger = anomalies.isEmpty() ? ScoreTrigger.SCHEDULED : ScoreTrigger.ANOMALY;
            score(item, outlook, trigger, AnalyzerRecords.windowCause(windowEndMillis), windowEndMillis);
        }
        return due.at(nextDue(item, due, outlook, windowEndMillis));
    }

    /**
     * Returns when the item is looked at next during a backlog. An item rests until its scores are published again, unless it has pending accesses. If the
     * watermark passed those, the next recent access would close their windows as empty before it counts them.
     */
    private long nextDueWhileCatchingUp(ItemContext item, long windowEndMillis) {
        long next = windowEndMillis + windows.millis();
        return item.tracked().pending().isEmpty() ? Math.max(next, firstPublished(item.operatorTime())) : next;
    }

    /** Publishes the score for a new home immediately, if one was published for another or has waited for this one. */
    public void onHomeChange(ItemContext item) {
        LastScore last = item.tracked().published;
        if (last == null) {
            scoreIfWithheld(item);
            return;
        }
        if (last.home().equals(item.home())) {
            return;
        }
        OperatorTime operatorTime = item.operatorTime();
        long time = item.state().lastAccessMillis().orElse(Long.MIN_VALUE);
        if (operatorTime.watermarkKnown()) {
            closeWindows(item, windows.indexOf(operatorTime.watermark() + 1));
            time = Math.max(time, operatorTime.watermark() + 1 + latenessMillis);
        }
        if (!knows(item.home())) {
            item.results().omitted(Omission.UNKNOWN_HOME);
        } else if (lags(time, operatorTime)) {
            item.results().omitted(Omission.CATCHING_UP);
        } else {
            String cause = AnalyzerRecords.homeCause(item.home());
            score(item, outlook(item, time), ScoreTrigger.SCHEDULED, cause, last.windowEndMillis());
        }
    }

    /** Returns what was counted and what is expected as of now, and publishes nothing. */
    public ItemDemand describe(ItemContext item) {
        Assessment assessment = item.state().accesses() > 0 && knows(item.home()) ? assessNow(item) : null;
        return AnalyzerRecords.demand(item, assessment, settings);
    }

    /** Closes the windows that have passed, updates the anomalies, and returns the score of an item with a known home as of now, with the full names of its models. */
    public MobilityScore scoreNow(ItemContext item) {
        closePassedWindows(item);
        updates.flush(item);
        return AnalyzerRecords.describedScore(item, assessNow(item), settings);
    }

    private Assessment assessNow(ItemContext item) {
        return analyzer.assess(
                item.state(), outlook(item, item.operatorTime().now()), topology, ScoreTrigger.SCHEDULED);
    }

    /** Scores a recent item that has waited for its home. */
    private void scoreIfWithheld(ItemContext item) {
        item.state()
                .lastAccessMillis()
                .filter(time -> !settings.isBacklog(time, item.operatorTime().now())
                        && !lags(time, item.operatorTime())
                        && knows(item.home()))
                .ifPresent(time -> score(
                        item,
                        outlook(item, time),
                        ScoreTrigger.NEW,
                        AnalyzerRecords.homeCause(item.home()),
                        windows.startOf(windows.indexOf(time))));
    }

    /** Counts accesses and closes the windows between them in the order of event time. Returns the anomalies of those windows. */
    private List<Anomaly> countInOrder(ItemContext item, List<AccessSegment> pending) {
        if (pending.isEmpty()) {
            return List.of();
        }
        List<Anomaly> anomalies = new ArrayList<>();
        pending.sort(Comparator.comparingLong(segment -> windows.indexOf(segment.lastMillis())));
        RunMilestones runs = new RunMilestones(item);
        for (AccessSegment segment : pending) {
            anomalies.addAll(closeWindows(item, windows.indexOf(segment.lastMillis())));
            onSegment(item, segment, runs);
        }
        runs.publish();
        return List.copyOf(anomalies);
    }

    /** Returns the anomalies that were published. */
    private List<Anomaly> closeWindows(ItemContext item, long upTo) {
        long open = item.state().firstOpenWindow().orElse(upTo);
        if (open >= upTo) {
            return List.of();
        }
        updates.closeWindows(item, upTo);
        List<Anomaly> anomalies = analyzer.closeWindows(item.state(), upTo, profiles);
        item.results().windowsClosed(item.state().firstOpenWindow().orElse(upTo) - open);
        updates.removeFinished(item);
        if (anomalies.isEmpty()) {
            return anomalies;
        }
        List<Anomaly> recent = anomalies.stream()
                .filter(anomaly -> !lags(anomaly.windowEndMillis(), item.operatorTime()))
                .toList();
        recent.forEach(anomaly -> report(item, anomaly, AnalyzerRecords.windowCause(anomaly.windowEndMillis())));
        updates.closeWindows(item, upTo); // further windows may have closed after that of an anomaly
        updates.removeFinished(item);
        return recent;
    }

    /** Returns whether a reader would notice the difference, or the last score is old. */
    private boolean isNews(ItemContext item, Outlook outlook, long windowEndMillis) {
        LastScore last = item.tracked().published;
        return last == null
                || last.differsFrom(outlook, item.home())
                || windowEndMillis - last.windowEndMillis() >= refreshMillis;
    }

    /**
     * Returns when the item is due next. With accesses after this window, that is the end of the next one. An item without a score, demand or anomaly is only due to be
     * forgotten. Any other is due when an access is expected, or when its score has to be refreshed.
     */
    private long nextDue(ItemContext item, Due due, Outlook outlook, long windowEndMillis) {
        if (due.lastAccessMillis() >= windowEndMillis) {
            return windowEndMillis + windows.millis();
        }
        if (outlook.score() == 0
                && outlook.demandPerHour() <= demandFloor
                && !item.tracked().hasOngoingAnomaly()) {
            return forgottenAt(due, windowEndMillis);
        }
        return windowEndMillis + Math.min(windows.millis() * outlook.windowsUntilAccess(), refreshMillis);
    }

    /** Returns the end of the window at which an item is forgotten unless it is used again, and no earlier than the next one. */
    public long forgottenAt(Due due, long windowEndMillis) {
        long forgotten = due.lastAccessMillis() + timeToLiveMillis;
        return Math.max(windowEndMillis + windows.millis(), windows.endOf(windows.indexOf(forgotten)));
    }

    private boolean knows(Home home) {
        return topology.regionOf(home.partition()).isPresent();
    }

    /** Returns the end of the first window that does not lie too far back to be published. */
    private long firstPublished(OperatorTime operatorTime) {
        return windows.endOf(windows.indexOf(operatorTime.now() - catchUpMillis - 1));
    }

    private boolean lags(long eventTimeMillis, OperatorTime operatorTime) {
        return operatorTime.now() - eventTimeMillis > catchUpMillis;
    }
}
