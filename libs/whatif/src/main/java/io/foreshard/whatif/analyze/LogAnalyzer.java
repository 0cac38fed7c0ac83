package io.foreshard.whatif.analyze;

import static java.util.Objects.requireNonNull;

import io.foreshard.analysis.AccessSegment;
import io.foreshard.analysis.AnalyzerSettings;
import io.foreshard.analysis.Due;
import io.foreshard.analysis.ItemContext;
import io.foreshard.analysis.ItemEvaluation;
import io.foreshard.analysis.OperatorTime;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.forecast.DemandForecaster;
import io.foreshard.core.mobility.Outlook;
import io.foreshard.core.mobility.PopulationProfile;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.whatif.Access;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the job's {@link ItemEvaluation} over a log, as if each access had reached the job at the moment when it happened. It supplies what Flink would: a clock, a
 * watermark, timers and state. Not thread-safe.
 */
final class LogAnalyzer {

    private final ItemEvaluation evaluation;
    private final FoundAnomalies anomalies;
    private final long latenessMillis;
    private final long judgedSilenceMillis;
    private final Map<Region, Home> homeByFirstUse = new HashMap<>();
    private final Map<Region, PopulationProfile> profiles = new HashMap<>();
    private final ItemTable items = new ItemTable();

    /** The items by the end of the window at which they are due. An item that has become due at another time is passed over. */
    private final NavigableMap<Long, List<ItemTable.Entry>> timers = new TreeMap<>();

    private OperatorTime operatorTime = new OperatorTime(Long.MIN_VALUE, Long.MIN_VALUE);
    private long offset;

    /** @param home where all items live; null if each lives where it is first used */
    LogAnalyzer(AnalyzerSettings settings, @Nullable Region home, FoundAnomalies anomalies) {
        this.evaluation = new ItemEvaluation(
                settings, region -> profiles.computeIfAbsent(region, unseen -> new PopulationProfile()));
        this.anomalies = anomalies;
        this.latenessMillis = settings.analyzer().lateness().toMillis();
        this.judgedSilenceMillis = (DemandForecaster.SCORED_EMPTY_WINDOWS + 1)
                * settings.windowSize().millis();
        Topology topology = settings.topology();
        for (Region region : topology.regions()) {
            homeByFirstUse.put(
                    region,
                    new Home(topology.partitionsIn(home == null ? region : home).get(0), 1));
        }
    }

    /** Counts the next access in the order of time. */
    void accept(Access access) {
        long time = access.timestampMillis();
        advanceTo(time);
        int writes = access.isWrite() ? 1 : 0;
        List<AccessSegment> segments =
                List.of(new AccessSegment(access.region().name(), time, time, 1 - writes, writes, 0, offset++));
        ItemTable.Entry item = items.find(access.item()).orElseGet(() -> add(access, segments));
        item.dormant = false;
        evaluation.onAccesses(context(item), segments);
        reschedule(item, evaluation.dueAfter(segments, item.due, operatorTime));
    }

    /** Lets the clock run to a time, and looks at the items whose windows close on the way. */
    void advanceTo(long millis) {
        while (!timers.isEmpty() && timers.firstKey() + latenessMillis <= millis) {
            long windowEnd = timers.firstKey();
            setClock(windowEnd + latenessMillis);
            for (ItemTable.Entry item : requireNonNull(timers.remove(windowEnd))) {
                if (item.due.millis() == windowEnd) {
                    onWindowEnd(item, windowEnd);
                }
            }
            anomalies.advance(operatorTime);
        }
        setClock(millis);
    }

    /** Returns whether any item is remembered. Each item has a timer until it is forgotten. */
    boolean remembersItems() {
        return !timers.isEmpty();
    }

    /** Returns what is expected of an item now, without changing when its anomalies are found; empty if it is not known. */
    Optional<Outlook> outlook(ItemId id) {
        return items.find(id).map(item -> {
            if (item.dormant) {
                evaluation.closePassedWindows(context(item));
            }
            return evaluation.outlook(context(item), operatorTime.now());
        });
    }

    /** Scores each item that is still remembered as of now, in the order of the ids. */
    void scoreAll(Consumer<MobilityScore> scores) {
        items.sorted().forEach(item -> scores.accept(evaluation.scoreNow(context(item))));
    }

    private void setClock(long millis) {
        operatorTime = new OperatorTime(millis - latenessMillis - 1, millis);
    }

    private ItemTable.Entry add(Access first, List<AccessSegment> segments) {
        Home home = requireNonNull(homeByFirstUse.get(first.region()));
        ItemTable.Entry item = items.add(first.item(), home, evaluation.dueAfter(segments, null, operatorTime));
        setTimer(item);
        return item;
    }

    private void onWindowEnd(ItemTable.Entry item, long windowEnd) {
        if (evaluation.expired(item.due, windowEnd)) {
            evaluation.onEnd(context(item), windowEnd);
            items.remove(item);
        } else if (isLongSilent(item) && !items.open(item).hasOngoingAnomaly()) {
            evaluation.closePassedWindows(context(item));
            item.dormant = true;
            items.pack(item);
            reschedule(item, item.due.at(evaluation.forgottenAt(item.due, windowEnd)));
        } else {
            reschedule(item, evaluation.onWindowEnd(context(item), item.due, windowEnd));
        }
    }

    /**
     * Returns whether the item has been silent for too long to be judged. After a long silence, an item can raise no anomaly until it is used again. The job
     * still looks at it, but only to renew its score.
     */
    private boolean isLongSilent(ItemTable.Entry item) {
        return operatorTime.watermark() - item.due.lastAccessMillis() >= judgedSilenceMillis;
    }

    private void reschedule(ItemTable.Entry item, Due due) {
        long before = item.due.millis();
        item.due = due;
        if (due.millis() != before) {
            setTimer(item);
        }
    }

    private void setTimer(ItemTable.Entry item) {
        timers.computeIfAbsent(item.due.millis(), unseen -> new ArrayList<>()).add(item);
    }

    private ItemContext context(ItemTable.Entry item) {
        return new ItemContext(item.id, items.open(item), item.home, operatorTime, anomalies);
    }
}
