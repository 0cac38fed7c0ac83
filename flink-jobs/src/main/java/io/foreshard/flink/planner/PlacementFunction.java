package io.foreshard.flink.planner;

import io.foreshard.configuration.PlannerConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.migration.Cause;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.placement.CustomerDecider;
import io.foreshard.core.placement.CustomerDecider.Review;
import io.foreshard.core.placement.CustomerExplainer;
import io.foreshard.core.placement.PlacementDecider;
import io.foreshard.core.placement.PlacementDecision;
import io.foreshard.core.placement.PlacementExplainer;
import io.foreshard.flink.queries.ErasureMemory;
import io.foreshard.flink.queries.Queries;
import io.foreshard.flink.savepoint.UpgradePass;
import io.foreshard.flink.state.StateCache;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.ItemStanding;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.QueryKind;
import io.foreshard.schemas.ReportingJob;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.TimerService;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.functions.co.KeyedBroadcastProcessFunction;
import org.apache.flink.util.Collector;
import org.jspecify.annotations.Nullable;

/**
 * Decides for the items of one customer. It takes every record about them in order, and looks at them again when their ticks are due. Moves are the main
 * output, as requests that are still to be admitted. Prefetch hints, entries of the ledger and the reports on queries are side outputs.
 *
 * <p>While event time lags the clock by more than a bound, it learns and emits nothing.
 */
@SuppressWarnings("NullAway.Init") // transient fields are set when Flink starts the function
final class PlacementFunction
        extends KeyedBroadcastProcessFunction<String, PlannerRecord, PlannerRecord, MigrationRequest>
        implements CheckpointedFunction {

    private static final long serialVersionUID = 1L;

    /** The clock time that shippers, analyzer and Kafka may take for a run that is not late. */
    private static final Duration PUNCTUAL = Duration.ofMinutes(1);

    private final PlannerSettings settings;
    private final long submittedMillis;
    private final int cacheCapacity;

    private transient PopulationState population;
    private transient PlacementConstraintsState demands;
    private transient StateCache cache;
    private transient CustomerItems items;
    private transient PlacementDecider decider;
    private transient ItemIntake intake;
    private transient CustomerIntake customers;
    private transient Ledger ledger;
    private transient PlannerMetrics metrics;
    private transient ErasureMemory erasures;
    private transient RecentMoves moves;
    private transient PlacementReports explanations;
    private transient UpgradePass upgrade;
    private transient boolean restored;

    /** Stores an item that has changed. */
    private interface ItemWriter {
        void write(PlannedItem item) throws Exception;
    }

    /** @param submittedMillis the clock time at which the job was submitted */
    PlacementFunction(PlannerSettings settings, long submittedMillis, int cacheCapacity) {
        this.settings = settings;
        this.submittedMillis = submittedMillis;
        this.cacheCapacity = cacheCapacity;
    }

    @Override
    public void initializeState(FunctionInitializationContext context) throws Exception {
        population = new PopulationState(getRuntimeContext().getTaskInfo(), context.getOperatorStateStore());
        demands = new PlacementConstraintsState(settings, context.getOperatorStateStore());
        erasures = new ErasureMemory(context.getOperatorStateStore());
        upgrade = new UpgradePass(context, "advice-reviewed");
        restored = context.isRestored();
    }

    @Override
    public void snapshotState(FunctionSnapshotContext context) throws Exception {
        population.snapshot();
        erasures.snapshot(context.getCheckpointTimestamp());
    }

    @Override
    public void open(OpenContext context) {
        cache = new StateCache(getRuntimeContext(), cacheCapacity);
        items = new CustomerItems(getRuntimeContext(), cache, settings.itemTimeToLive(), settings.maximumItems());
        demands.constraints().protect(StoredNamedItems.of(settings, items));
        decider = PlacementDecider.of(settings.placement(), demands.constraints(), population.population());
        intake = new ItemIntake(settings.topology(), decider);
        customers = new CustomerIntake(
                settings.topology(), new CustomerDecider(settings.placement(), demands.constraints()), items);
        metrics = new PlannerMetrics(getRuntimeContext().getMetricGroup());
        ledger = new Ledger(settings, population.population(), metrics, startWithoutState());
        moves = new RecentMoves(getRuntimeContext(), settings.itemTimeToLive());
        explanations = new PlacementReports(
                new PlacementExplainer(settings.placement(), demands.constraints(), decider),
                new CustomerExplainer(settings.placement(), demands.constraints()),
                settings.placement().rules(),
                demands);
    }

    private OptionalLong startWithoutState() {
        return restored
                ? OptionalLong.empty()
                : OptionalLong.of(settings.timeScale().toEventMillis(submittedMillis));
    }

    @Override
    public void processBroadcastElement(PlannerRecord record, Context context, Collector<MigrationRequest> out)
            throws Exception {
        if (record.value() instanceof CustomerQuery ofAll) {
            eraseAll(ofAll, context);
        }
        Set<String> unfollowed = demands.unfollowedGroups();
        demands.put(record);
        if (!demands.unfollowedGroups().containsAll(unfollowed)) {
            items.unfollowed().moveAllTo(items.advised(), context);
        }
        upgrade.runIfDue(
                context,
                CustomerItems.countDescriptor(),
                customer -> items.advised().add());
        long watermark = context.currentWatermark();
        if (watermark == Long.MIN_VALUE || watermark == Long.MAX_VALUE) {
            return;
        }
        if (mode(Instant.ofEpochMilli(watermark), context.currentProcessingTime()) == DecisionEmitter.Mode.ACT) {
            items.advised().step(context, customer -> reviewAdvice(customer, context, out));
        }
    }

    /** This is no bounded step, because no checkpoint may come between a gap in the queries and its end. It happens only after a long outage. */
    private void eraseAll(CustomerQuery query, Context context) throws Exception {
        long eventMillis = settings.timeScale().toEventMillis(query.getTimestamp());
        erasures.add(query.getCustomerId(), eventMillis, context.currentProcessingTime());
        context.applyToKeyedState(CustomerItems.countDescriptor(), (customerId, count) -> {
            cache.setCurrentKey(customerId);
            items.clearWithoutTimers();
        });
        context.applyToKeyedState(moves.descriptor(), (customerId, ofCustomer) -> ofCustomer.clear());
    }

    /**
     * Decides again about the advised items of the current customer. A long run is reported only when it has doubled, so the next record about a busy item may
     * be hours away. Only a broadcast record can reach them sooner, and the executors send the partitions' statuses every few seconds.
     *
     * @return how many items were read
     */
    private int reviewAdvice(String customerId, Context context, Collector<MigrationRequest> out) throws Exception {
        cache.setCurrentKey(customerId);
        for (String itemId : items.movable()) {
            PlannedItem item = items.find(itemId).orElseThrow();
            item.placement().withdrawHint(); // it may only have been logged
            if (item.advisedTarget().isEmpty()) {
                items.putWithoutTimer(item);
            } else {
                Instant now = item.advance(context.currentWatermark());
                DecisionEmitter emitter = new DecisionEmitter(demands, metrics, DecisionEmitter.Mode.ACT, now);
                lookAt(item, now, emitter, items::putWithoutTimer);
                emitter.requests().forEach(out::collect);
                emitter.hints().forEach(hint -> context.output(PlannerGraph.HINTS, hint));
                emitter.entries().forEach(entry -> context.output(PlannerGraph.ENTRIES, entry));
            }
        }
        return items.size();
    }

    @Override
    public void processElement(PlannerRecord record, ReadOnlyContext context, Collector<MigrationRequest> out)
            throws Exception {
        cache.setCurrentKey(context.getCurrentKey());
        if (record.value() instanceof MobilityScore score && confirmsResident(score)) {
            return;
        }
        if (record.value() instanceof CustomerQuery query) {
            answer(query, context);
            return;
        }
        Optional<PlannedItem> stored = items.find(record.itemId());
        if (!isNewestRun(record, stored) && items.isRepeat(record.id())) {
            metrics.recordsRepeated.inc();
        } else if (!isErased(record)) {
            take(record, stored, context, out);
        }
    }

    /** A run that ends after all accesses that its item knows of is no repeat, so the recent ids need not be read. */
    private static boolean isNewestRun(PlannerRecord record, Optional<PlannedItem> stored) {
        return record.value() instanceof AccessRun run
                && stored.isPresent()
                && run.getLastAccess() > stored.get().newsMillis();
    }

    /**
     * Returns whether the score only confirms that an item is used at its home. Most records are such scores. {@link ItemIntake#ignores} would drop them
     * too, but only after the recent ids are read and the item is unpacked.
     */
    private boolean confirmsResident(MobilityScore score) throws Exception {
        return score.getForecasts().size() == 1
                && items.resides(score.getItemId(), score.getForecasts().get(0).getRegion(), score.getHomeEpoch());
    }

    /**
     * An erased customer comes back only with a later access. Its scores are dated by their windows and its moves may end after the erasure, so these count
     * only once it is back.
     */
    private boolean isErased(PlannerRecord record) throws Exception {
        long erased = erasures.erasedUpTo(record.customerId());
        if (erased == Long.MIN_VALUE) {
            return false;
        }
        return record.value() instanceof AccessRun run ? run.getLastAccess() <= erased : items.size() == 0;
    }

    private void answer(CustomerQuery query, ReadOnlyContext context) throws Exception {
        TimerService timers = context.timerService();
        CustomerReport.Builder report = Queries.report(query, ReportingJob.PLANNER, timers, settings.timeScale())
                .setItemCount(items.size());
        if (query.getKind() == QueryKind.ERASE) {
            long eventMillis = settings.timeScale().toEventMillis(query.getTimestamp());
            erasures.add(query.getCustomerId(), eventMillis, timers.currentProcessingTime());
            items.clear(timers);
            moves.clear();
            context.output(Queries.REPORTS, report.build());
        } else if (Queries.wantsExplanation(query, timers)) {
            report.setPlacements(standings(query.getItemId(), timers));
            context.output(Queries.REPORTS, report.setMoves(moves.all()).build());
        }
    }

    /** The customer as a whole is reported only on request, because readers take an unasked entry {@code *} for a sign that the logs name no items. */
    private List<ItemStanding> standings(@Nullable String itemId, TimerService timers) throws Exception {
        List<PlannedItem> asked = itemId == null
                ? items.usedLast(Queries.MAX_ITEMS)
                : items.find(itemId).stream().toList();
        boolean ofCustomer = asked.isEmpty() && ItemId.WHOLE_CUSTOMER.equals(itemId);
        long watermark = timers.currentWatermark();
        List<ItemStanding> standings = new ArrayList<>();
        for (PlannedItem item : ofCustomer ? items.usedLast(1) : asked) {
            DecisionEmitter.Mode mode = mode(item.timeAt(watermark), timers.currentProcessingTime());
            standings.add(
                    ofCustomer
                            ? explanations.ofCustomer(customers, item, mode, watermark)
                            : explanations.of(item, mode, watermark));
        }
        return standings;
    }

    private void take(
            PlannerRecord record,
            Optional<PlannedItem> stored,
            ReadOnlyContext context,
            Collector<MigrationRequest> out)
            throws Exception {
        if (record.value() instanceof MigrationEvent event && (stored.isPresent() || !isAttemptOnEndedItem(event))) {
            moves.add(event);
        }
        if (record.removesItem()) {
            if (stored.isEmpty() || !customers.gathers(stored.get())) {
                items.remove(record.itemId(), context.timerService());
                moves.forget(record.itemId());
            }
            return;
        }
        long eventMillis = record.eventTimeMillis().orElse(context.currentWatermark());
        customers.take(record, Instant.ofEpochMilli(eventMillis));
        if (record.endsItem()) {
            // The score may be repeated or overtaken after the item has been created again.
            if (stored.isPresent() && stored.get().newsMillis() < eventMillis) {
                forget(record.itemId(), context.timerService());
                moves.forget(record.itemId());
            }
            return;
        }
        if (stored.isPresent() && intake.ignores(stored.get(), record)) {
            return;
        }
        Optional<PlannedItem> followed = stored.filter(item -> !showsNextLife(record, item));
        if (stored.isPresent() && followed.isEmpty()) {
            forget(record.itemId(), context.timerService());
        }
        Optional<PlannedItem> known = followed.isPresent() ? followed : begin(record, eventMillis);
        if (known.isEmpty()) {
            return;
        }
        PlannedItem item = known.get();
        Instant now = item.advance(decisionMillis(record, eventMillis, context.currentWatermark()));
        // A score or a tick of the present may have overtaken old runs, which must still move nothing.
        Instant happened = record.value() instanceof AccessRun ? Instant.ofEpochMilli(eventMillis) : now;
        DecisionEmitter.Mode mode = mode(happened, context.currentProcessingTime());
        if (mode != DecisionEmitter.Mode.ACT
                || !demands.unfollowedGroupsOf(item.placement().item()).isEmpty()) {
            item.placement().holdBack();
        }
        Optional<Region> asked = customers.carriedTo(item, record).or(() -> item.askedFor(now));
        long epochBefore = item.placement().home().epoch();
        List<PlacementDecision> decisions = intake.take(item, record, now);
        if (followed.isEmpty() || item.placement().home().epoch() != epochBefore) {
            item.learnedHome(settings.timeScale().toEventMillis(context.currentProcessingTime()));
        }
        DecisionEmitter emitter = new DecisionEmitter(demands, metrics, mode, now);
        emitter.book(ledger.observe(item, record, asked, now));
        Review review = record.value() instanceof AccessRun run
                ? customers.reviewRun(item, run, decisions, now, emitter)
                : customers.review(item, decisions, now, emitter);
        ItemWriter writer = changed -> items.put(changed, context.timerService());
        finish(item, review.ofKey(), now, emitter, writer);
        for (ItemId recalled : review.recalled()) {
            PlannedItem other = items.find(recalled.itemId()).orElseThrow();
            Instant otherNow = other.advance(now.toEpochMilli());
            finish(other, customers.decider().recall(other.placement(), otherNow), otherNow, emitter, writer);
        }
        items.remember(record.id());
        send(emitter, context, out);
    }

    /** Returns whether a planned move has found its item ended. Such an outcome may come after its item was forgotten, and nothing would remove it then. */
    private static boolean isAttemptOnEndedItem(MigrationEvent event) {
        return event.getCause().equals(Cause.NOTHING_TO_MOVE.name())
                && Trigger.named(event.getTrigger()).followsDemand();
    }

    /**
     * A late score may bring a retired key back with its old epoch, and the key's next life has a lower one. A run shows that if it still names a lower epoch
     * long after the planner has learned the higher one.
     */
    private boolean showsNextLife(PlannerRecord record, PlannedItem item) {
        return record.value() instanceof AccessRun run
                && record.home().isPresent()
                && run.getHomeEpoch() < item.placement().home().epoch()
                && run.getLastAccess() - settings.catchUpBound().toMillis() > item.homeLearnedMillis();
    }

    /** A run from a late log is decided on in the present, so that the planner knows how late it can follow. Punctual and old runs keep their own time. */
    private long decisionMillis(PlannerRecord record, long eventMillis, long watermark) {
        long punctual = settings.timeScale().toEventDuration(PUNCTUAL).toMillis();
        boolean late = record.value() instanceof AccessRun
                && watermark > eventMillis + punctual
                && watermark <= eventMillis + settings.catchUpBound().toMillis();
        return late ? watermark : eventMillis;
    }

    private Optional<PlannedItem> begin(PlannerRecord record, long eventMillis) throws Exception {
        if (!record.showsAccesses()) {
            return Optional.empty();
        }
        if (!items.hasRoom()) {
            metrics.itemsRefused.inc();
            return Optional.empty();
        }
        Optional<PlannedItem> begun = intake.begin(record, eventMillis);
        if (begun.isEmpty()) {
            metrics.recordsWithoutHome.inc();
        } else {
            items.countNew();
        }
        return begun;
    }

    @Override
    public void onTimer(long timestamp, OnTimerContext context, Collector<MigrationRequest> out) throws Exception {
        cache.setCurrentKey(context.getCurrentKey());
        long watermark = context.currentWatermark();
        if (watermark == Long.MAX_VALUE) {
            return; // the job is being drained: the end of time is no time to plan for
        }
        // After a stall, one tick at the watermark replaces all those that were missed.
        boolean behind =
                watermark - timestamp > settings.placement().tickInterval().toMillis();
        long eventMillis = behind ? watermark : timestamp;
        Instant now = Instant.ofEpochMilli(eventMillis);
        DecisionEmitter emitter =
                new DecisionEmitter(demands, metrics, mode(now, context.currentProcessingTime()), now);
        for (String itemId : items.wokenAt(timestamp, context.timerService())) {
            Optional<PlannedItem> item = items.find(itemId);
            if (item.isPresent() && item.get().wakeAt(settings.itemTimeToLive()) <= timestamp) {
                tick(item.get(), eventMillis, emitter, context.timerService());
            } else if (item.isPresent()) {
                items.schedule(item.get(), context.timerService());
            }
        }
        send(emitter, context, out);
    }

    private void tick(PlannedItem item, long eventMillis, DecisionEmitter emitter, TimerService timers)
            throws Exception {
        if (item.expired(eventMillis, settings.itemTimeToLive())) {
            forget(item.placement().item().itemId(), timers);
            return;
        }
        Instant now = item.advance(eventMillis);
        lookAt(item, now, emitter, changed -> items.put(changed, timers));
    }

    private void lookAt(PlannedItem item, Instant now, DecisionEmitter emitter, ItemWriter writer) throws Exception {
        Review review = customers.review(item, decider.onTick(item.placement(), now), now, emitter);
        finish(item, review.ofKey(), now, emitter, writer);
    }

    private void forget(String itemId, TimerService timers) throws Exception {
        metrics.itemsForgotten.inc();
        items.remove(itemId, timers);
    }

    private DecisionEmitter.Mode mode(Instant eventTime, long clockMillis) {
        Instant clock = Instant.ofEpochMilli(clockMillis);
        Duration lag = Duration.between(eventTime, settings.timeScale().toEventTime(clock));
        DecisionEmitter.Mode configured = settings.planner().mode() == PlannerConfiguration.Mode.ADVISE
                ? DecisionEmitter.Mode.ADVISE
                : DecisionEmitter.Mode.ACT;
        return lag.compareTo(settings.catchUpBound()) > 0 ? DecisionEmitter.Mode.LEARN : configured;
    }

    /** Dispatches the decisions for an item, and stores the item. */
    private void finish(
            PlannedItem item,
            List<PlacementDecision> decisions,
            Instant now,
            DecisionEmitter emitter,
            ItemWriter writer)
            throws Exception {
        emitter.take(item, decisions);
        item.tickAt(decider.nextTick(item.placement(), now));
        writer.write(item);
        if (emitter.hasAdvised()) {
            items.advised().add();
        }
        if (emitter.awaitsApplication()) {
            items.unfollowed().add();
        }
    }

    private void send(DecisionEmitter emitter, ReadOnlyContext context, Collector<MigrationRequest> out) {
        emitter.requests().forEach(out::collect);
        emitter.hints().forEach(hint -> context.output(PlannerGraph.HINTS, hint));
        emitter.entries().forEach(entry -> context.output(PlannerGraph.ENTRIES, entry));
    }
}
