package io.foreshard.flink.analyzer;

import io.foreshard.analysis.AccessSegment;
import io.foreshard.analysis.AnalyzerSettings;
import io.foreshard.analysis.ItemEvaluation;
import io.foreshard.analysis.OperatorTime;
import io.foreshard.core.DefaultRule;
import io.foreshard.flink.queries.ErasureMemory;
import io.foreshard.flink.queries.Queries;
import io.foreshard.flink.savepoint.UpgradePass;
import io.foreshard.flink.state.BoundedVisits;
import io.foreshard.flink.wire.RecordType;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.AnomalyUpdate;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.QueryKind;
import io.foreshard.schemas.ReportingJob;
import io.foreshard.schemas.ShardMapChange;
import io.foreshard.schemas.codec.RecordKeys;
import java.io.Serializable;
import java.util.List;
import java.util.function.Predicate;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.TimerService;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.functions.co.KeyedBroadcastProcessFunction;
import org.apache.flink.util.Collector;
import org.apache.flink.util.OutputTag;

/**
 * Analyzes the items of each customer. Accesses, map entries and queries arrive by key, and the default rule and the operators' parameters by broadcast. Scores are the
 * main output, and runs, anomalies, their updates and reports are side outputs. Recent accesses are counted immediately, and those of a backlog when event time reaches the end of
 * their window.
 *
 * <p>Nothing waits for the shard map, since counting needs no home. A score that is due before the rule was read assumes a rule over the configured
 * partitions, and is published again when the true home is known.
 *
 * <p>A new rule or new parameters reach only one {@linkplain BoundedVisits step} of customers immediately. That covers those which were scored while a new job
 * was still reading the rule. Every other customer {@linkplain CustomerVisit#catchUp catches up} at its next record or timer.
 */
@SuppressWarnings("NullAway.Init") // transient fields are set when Flink starts the function
final class ItemAnalysis extends KeyedBroadcastProcessFunction<String, CustomerInput, Directive, MobilityScore>
        implements CheckpointedFunction {

    static final OutputTag<AccessRun> RUNS = new OutputTag<>("runs", RecordType.ofRecord(AccessRun.class));
    static final OutputTag<AccessAnomaly> ANOMALIES =
            new OutputTag<>("anomalies", RecordType.ofRecord(AccessAnomaly.class));
    static final OutputTag<AnomalyUpdate> ANOMALY_UPDATES =
            new OutputTag<>("anomaly-updates", RecordType.ofRecord(AnomalyUpdate.class));

    private final AnalyzerSettings settings;
    private final HomeSource homes;
    private final MapKeys mapKeys;
    private final StateLimits limits;
    private transient ListState<RegionSnapshot> profileState;
    private transient RegionProfiles profiles;
    private transient DirectiveState directives;
    private transient ItemEvaluation evaluation;
    private transient Customer.Store customers;
    private transient AnalyzerMetrics metrics;
    private transient ErasureMemory erasures;
    private transient TimerSpread timerSpread;
    private transient UntimedCustomers untimed;
    private transient UpgradePass upgrade;

    /** Reads which keys the topic {@code shard-map} has at present. */
    interface MapKeys extends Serializable {

        Predicate<byte[]> read();
    }

    ItemAnalysis(AnalyzerSettings settings, HomeSource homes, MapKeys mapKeys, StateLimits limits) {
        this.mapKeys = mapKeys;
        this.settings = settings;
        this.homes = homes;
        this.limits = limits;
    }

    /** Every instance gets the profiles of all, since there may be more or fewer of them than before. */
    @Override
    public void initializeState(FunctionInitializationContext context) throws Exception {
        profileState = context.getOperatorStateStore()
                .getUnionListState(new ListStateDescriptor<>("profiles", RegionSnapshot.TYPE));
        ListState<Integer> writers = context.getOperatorStateStore()
                .getUnionListState(new ListStateDescriptor<>("profile-writers", Types.INT));
        int parallelism = getRuntimeContext().getTaskInfo().getNumberOfParallelSubtasks();
        profiles = RegionProfiles.restore(profileState.get(), writers.get(), instance(), parallelism);
        writers.update(List.of(instance()));
        directives = new DirectiveState(context.getOperatorStateStore(), settings, homes);
        evaluation = new ItemEvaluation(directives.settings(), profiles);
        erasures = new ErasureMemory(context.getOperatorStateStore(), settings.takesAccessesFor());
        upgrade = new UpgradePass(context, "untimed-queued");
    }

    @Override
    public void snapshotState(FunctionSnapshotContext context) throws Exception {
        profileState.update(profiles.snapshot(instance()));
        erasures.snapshot(context.getCheckpointTimestamp());
    }

    private int instance() {
        return getRuntimeContext().getTaskInfo().getIndexOfThisSubtask();
    }

    @Override
    public void open(OpenContext context) {
        customers = new Customer.Store(getRuntimeContext(), limits);
        metrics = new AnalyzerMetrics(getRuntimeContext().getMetricGroup());
        timerSpread = new TimerSpread(settings);
        untimed = new UntimedCustomers(getRuntimeContext());
    }

    @Override
    public void processElement(CustomerInput input, ReadOnlyContext context, Collector<MobilityScore> out)
            throws Exception {
        CustomerVisit visit = visit(input.customerId(), context, out);
        visit.catchUp(directives.revision());
        visit.closeWindows(); // of a customer whose timer is delayed, or who has none
        if (input instanceof CustomerInput.Accesses accesses) {
            metrics.accesses.inc(accesses.count());
            List<AccessSegment> segments = sinceErasure(accesses);
            if (!segments.isEmpty()) {
                visit.onAccesses(new CustomerInput.Accesses(
                        accesses.customerId(), accesses.itemId(), segments, accesses.timeToLiveMillis()));
            }
        } else if (input instanceof CustomerInput.MapChange change) {
            visit.onMapChange(change.change());
            if (erasures.contains(change.customerId())) {
                visit.customer().forgetIfRemoved(change.change());
            }
        } else if (input instanceof CustomerInput.Query query) {
            answer(query.query(), visit, context);
        }
        save(visit, context.timerService());
    }

    private void save(CustomerVisit visit, TimerService timers) throws Exception {
        visit.customer().save(timers, windowEnd -> timerSpread.nextDelayMillis(windowEnd, visit.operatorTime()));
    }

    /** Accesses from before and after the erasure may have been counted together. They are all dropped then. */
    private List<AccessSegment> sinceErasure(CustomerInput.Accesses accesses) {
        long erased = erasures.erasedUpTo(accesses.customerId());
        return erased == Long.MIN_VALUE
                ? accesses.segments()
                : accesses.segments().stream()
                        .filter(segment -> segment.firstMillis() > erased)
                        .toList();
    }

    private void answer(CustomerQuery query, CustomerVisit visit, ReadOnlyContext context) throws Exception {
        CustomerReport.Builder report = Queries.report(
                        query, ReportingJob.ANALYZER, context.timerService(), settings.timeScale())
                .setItemCount(visit.customer().itemCount());
        if (query.getKind() == QueryKind.ERASE) {
            long eventMillis = settings.timeScale().toEventMillis(query.getTimestamp());
            erasures.add(query.getCustomerId(), eventMillis, context.currentProcessingTime());
            visit.customer().erase();
            untimed.remove();
            context.output(Queries.REPORTS, report.build());
        } else if (Queries.wantsExplanation(query, context.timerService())) {
            context.output(
                    Queries.REPORTS,
                    report.setDemands(visit.describe(query.getItemId())).build());
        }
    }

    @Override
    public void onTimer(long timestamp, OnTimerContext context, Collector<MobilityScore> out) throws Exception {
        CustomerVisit visit = visit(context.getCurrentKey(), context, out);
        visit.customer().timerFired();
        if (visit.operatorTime().endOfTime()) {
            visit.countAllPending();
            visit.customer().save(); // a drained job: windows end for ever, and each would ask for the next
            untimed.addIfUntimed(visit.customer());
        } else {
            visit.catchUp(directives.revision());
            visit.closeWindows();
            save(visit, context.timerService());
        }
    }

    @Override
    public void processBroadcastElement(Directive directive, Context context, Collector<MobilityScore> out)
            throws Exception {
        DefaultRule before = directives.rule();
        if (directive instanceof Directive.Rule rule && directives.take(rule.change())) {
            BoundedVisits.visitFirst(
                    context, Customer.AGENDA, withoutTimer(context, out, visit -> visit.onNewRule(before)));
        } else if (directive instanceof Directive.Parameters given && directives.take(given.parameters())) {
            evaluation = new ItemEvaluation(directives.settings(), profiles);
            BoundedVisits.visitFirst(
                    context,
                    Customer.AGENDA,
                    withoutTimer(context, out, visit -> visit.catchUp(directives.revision())));
        } else if (directive instanceof Directive.LostQueries lost) {
            eraseAll(lost.untilMillis(), context, out);
        } else if (directive instanceof Directive.LostMapChanges) {
            removeLostEntries(context, out);
        } else if (directive instanceof Directive.Tick) {
            closeWindowsWithoutTimer(context, out);
        }
    }

    /** The timers cannot be deleted from here. They find nothing when they fire. */
    private void eraseAll(long untilMillis, Context context, Collector<MobilityScore> out) throws Exception {
        erasures.add(
                ErasureMemory.EVERYBODY,
                settings.timeScale().toEventMillis(untilMillis),
                context.currentProcessingTime());
        visitAll(context, withoutTimer(context, out, visit -> {
            visit.customer().erase();
            untimed.remove();
        }));
    }

    /** Every entry in the state came from the topic before this reading of it. If the topic lacks its key now, Kafka has dropped its tombstone. */
    private void removeLostEntries(Context context, Collector<MobilityScore> out) throws Exception {
        Predicate<byte[]> isInTopic = mapKeys.read();
        visitAll(context, withoutTimer(context, out, visit -> {
            for (ShardMapChange entry : visit.customer().entries()) {
                byte[] key = RecordKeys.of(entry);
                if (!isInTopic.test(key)) {
                    visit.onMapChange(RecordKeys.removalOf(key).orElseThrow());
                }
            }
        }));
    }

    /** This is no bounded step, because no checkpoint may come between a gap and its end. It happens only after a long outage. */
    private static void visitAll(Context context, BoundedVisits.CustomerWork work) throws Exception {
        context.applyToKeyedState(Customer.AGENDA, (customerId, agenda) -> {
            int unused = work.visit(customerId);
        });
    }

    private void closeWindowsWithoutTimer(Context context, Collector<MobilityScore> out) throws Exception {
        upgrade.runIfDue(context, Customer.AGENDA, customerId -> untimed.addIfUntimed(customers.get(customerId)));
        OperatorTime operatorTime = operatorTime(context.currentWatermark(), context.currentProcessingTime());
        if (operatorTime.watermarkKnown() && !operatorTime.endOfTime()) {
            untimed.step(context, evaluation.endOfOpenWindow(operatorTime), withoutTimer(context, out, visit -> {
                if (visit.customer().isUntimed()) {
                    visit.catchUp(directives.revision());
                    visit.closeWindows();
                }
            }));
        }
    }

    private interface Work {

        void on(CustomerVisit visit) throws Exception;
    }

    private BoundedVisits.CustomerWork withoutTimer(Context context, Collector<MobilityScore> out, Work work) {
        ResultEmitter results = new ResultEmitter(out, context::output, metrics);
        OperatorTime operatorTime = operatorTime(context.currentWatermark(), context.currentProcessingTime());
        return customerId -> {
            CustomerVisit visit = visit(customerId, operatorTime, results);
            int itemCount = visit.customer().itemCount();
            work.on(visit);
            visit.customer().save();
            untimed.addIfUntimed(visit.customer());
            return itemCount;
        };
    }

    private CustomerVisit visit(String customerId, ReadOnlyContext context, Collector<MobilityScore> out)
            throws Exception {
        OperatorTime operatorTime = operatorTime(context.currentWatermark(), context.currentProcessingTime());
        return visit(customerId, operatorTime, new ResultEmitter(out, context::output, metrics));
    }

    private CustomerVisit visit(String customerId, OperatorTime operatorTime, ResultEmitter results) throws Exception {
        int maximumItems = settings.analyzer().maximumItemsPerCustomer();
        Customer customer = customers.get(customerId);
        return new CustomerVisit(customer, operatorTime, results, evaluation, homes, directives.rule(), maximumItems);
    }

    private OperatorTime operatorTime(long watermark, long processingTime) {
        return new OperatorTime(watermark, settings.timeScale().toEventMillis(processingTime));
    }
}
