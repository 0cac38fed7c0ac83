package io.foreshard.whatif;

import static java.util.Objects.requireNonNull;

import io.foreshard.analysis.AccessSegment;
import io.foreshard.analysis.AnalyzerSettings;
import io.foreshard.analysis.CustomerContext;
import io.foreshard.analysis.Due;
import io.foreshard.analysis.ItemContext;
import io.foreshard.analysis.ItemEvaluation;
import io.foreshard.analysis.ItemResults;
import io.foreshard.analysis.OperatorTime;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.forecast.DemandForecaster;
import io.foreshard.core.mobility.Outlook;
import io.foreshard.core.mobility.PopulationProfile;
import io.foreshard.schemas.MobilityScore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs the job's {@link ItemEvaluation} over a log, for {@code foreshard analyze} and for a {@link Replay}. It supplies what Flink would: a clock, a watermark,
 * timers and state. The watermark follows the clock even if the log is late, as it does in a job that has punctual logs of other customers. Not thread-safe.
 */
public final class LogAnalyzer {

    /** How many items are kept as objects; the others are packed. */
    public static final int MAX_UNPACKED = 20_000;

    /** Takes what the evaluation publishes. It must not call the analyzer, which is then in the middle of an item. */
    public interface Results extends ItemResults {

        /** Is called when all items that were due at the end of a window have been looked at. */
        default void windowEnded(OperatorTime operatorTime) {}
    }

    private final ItemEvaluation evaluation;
    private final Results results;
    private final Function<ItemId, Optional<CustomerContext>> customers;
    private final long latenessMillis;
    private final long judgedSilenceMillis;
    private final Map<Region, PopulationProfile> profiles = new HashMap<>();
    private final ItemTable items = new ItemTable(MAX_UNPACKED);

    /** The items by the end of the window at which they are due. An item that has become due at another time is passed over. */
    private final NavigableMap<Long, List<ItemTable.Entry>> timers = new TreeMap<>();

    private OperatorTime operatorTime = new OperatorTime(Long.MIN_VALUE, Long.MIN_VALUE);
    private long offset;

    /** @param customers returns an item's customer if that may move as a whole */
    public LogAnalyzer(
            AnalyzerSettings settings, Results results, Function<ItemId, Optional<CustomerContext>> customers) {
        this.evaluation = new ItemEvaluation(
                settings, region -> profiles.computeIfAbsent(region, unseen -> new PopulationProfile()));
        this.results = results;
        this.customers = customers;
        this.latenessMillis = settings.analyzer().lateness().toMillis();
        this.judgedSilenceMillis = (DemandForecaster.SCORED_EMPTY_WINDOWS + 1)
                * settings.windowSize().millis();
    }

    /**
     * Takes an access that arrives at the time to which the clock was last {@linkplain #advanceTo advanced}. As in the job, a very late one waits for the end of
     * the open window.
     *
     * @param home where the item lives, unless the analyzer remembers it
     */
    public void accept(Access access, AccessSegment.Answers answers, Home home) {
        long time = access.timestampMillis();
        int writes = access.isWrite() ? 1 : 0;
        List<AccessSegment> segments = List.of(
                new AccessSegment(access.region().name(), time, time, 1 - writes, writes, 0, offset++, answers));
        ItemTable.Entry item = items.find(access.item()).orElseGet(() -> add(access.item(), home, segments));
        item.dormant = false;
        items.open(item).pending().addAll(segments);
        if (!evaluation.isBacklog(segments, operatorTime)) {
            countPending(item);
        }
        reschedule(item, evaluation.dueAfter(segments, item.due, operatorTime));
    }

    /** Scores an item for its new home, if it is remembered. Pending accesses are counted with the home that it had. */
    void onHomeChange(ItemId id, Home home) {
        items.find(id).ifPresent(item -> {
            countPending(item);
            item.home = home;
            evaluation.onHomeChange(context(item));
        });
    }

    private void countPending(ItemTable.Entry item) {
        List<AccessSegment> pending = items.open(item).takePending(Long.MAX_VALUE);
        if (!pending.isEmpty()) {
            evaluation.onAccesses(context(item), pending);
        }
    }

    /** Returns the time at which the clock next closes a window, or {@code Long.MAX_VALUE} if no item is remembered. */
    long nextTimerMillis() {
        return timers.isEmpty() ? Long.MAX_VALUE : timers.firstKey() + latenessMillis;
    }

    /** Lets the clock run to a time, and looks at the items whose windows close on the way. */
    public void advanceTo(long millis) {
        while (nextTimerMillis() <= millis) {
            long windowEnd = timers.firstKey();
            setClock(windowEnd + latenessMillis);
            for (ItemTable.Entry item : requireNonNull(timers.remove(windowEnd))) {
                if (item.due.millis() == windowEnd) {
                    onWindowEnd(item, windowEnd);
                }
            }
            results.windowEnded(operatorTime);
        }
        setClock(millis);
    }

    /** Returns whether any item is remembered. Each item has a timer until it is forgotten. */
    public boolean remembersItems() {
        return !timers.isEmpty();
    }

    /** Returns what is expected of an item now, without changing when its anomalies are found; empty if it is not known. */
    public Optional<Outlook> outlook(ItemId id) {
        return items.find(id).map(item -> {
            if (item.dormant) {
                evaluation.closePassedWindows(context(item));
            }
            return evaluation.outlook(context(item), operatorTime.now());
        });
    }

    /** Scores each item that is still remembered as of now, in the order of the ids. */
    public void scoreAll(Consumer<MobilityScore> scores) {
        items.sorted().forEach(item -> scores.accept(evaluation.scoreNow(context(item))));
    }

    private void setClock(long millis) {
        operatorTime = new OperatorTime(millis - latenessMillis - 1, millis);
    }

    private ItemTable.Entry add(ItemId id, Home home, List<AccessSegment> segments) {
        ItemTable.Entry item = items.add(id, home, evaluation.dueAfter(segments, null, operatorTime));
        setTimer(item);
        return item;
    }

    private void onWindowEnd(ItemTable.Entry item, long windowEnd) {
        if (evaluation.expired(item.due, windowEnd)) {
            evaluation.endAnomalies(context(item));
            items.remove(item);
        } else if (!results.wantsScores()
                && isLongSilent(item)
                && !items.open(item).hasOngoingAnomaly()) {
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
        return new ItemContext(
                item.id,
                items.open(item),
                item.home,
                operatorTime,
                results,
                customers.apply(item.id).orElse(null));
    }
}
