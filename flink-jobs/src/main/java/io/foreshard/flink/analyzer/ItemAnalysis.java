package io.foreshard.flink.analyzer;

import io.foreshard.analysis.AccessSegment;
import io.foreshard.analysis.AnalyzerSettings;
import io.foreshard.analysis.ItemEvaluation;
import io.foreshard.analysis.OperatorTime;
import io.foreshard.core.DefaultRule;
import io.foreshard.flink.queries.ErasureMemory;
import io.foreshard.flink.queries.Queries;
import io.foreshard.flink.state.StateCache;
import io.foreshard.flink.wire.Outgoing;
import io.foreshard.flink.wire.OutgoingCodec;
import io.foreshard.flink.wire.RecordType;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.QueryKind;
import io.foreshard.schemas.ReportingJob;
import java.util.List;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.TimerService;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.functions.co.KeyedBroadcastProcessFunction;
import org.apache.flink.util.Collector;
import org.apache.flink.util.OutputTag;

/**
 * Analyzes the items of each customer. Accesses, map entries and queries arrive by key, and the default rule and the operators' parameters by broadcast. Scores are the
 * main output, and runs, anomalies and reports are side outputs. Recent accesses are counted immediately, and those of a backlog when event time reaches the end of
 * their window.
 *
 * <p>Nothing waits for the shard map, since counting needs no home. A score that is due before the rule was read assumes a rule over the configured
 * partitions, and is published again as soon as the true home is known.
 */
@SuppressWarnings("NullAway.Init") // transient fields are set when Flink starts the function
final class ItemAnalysis
        extends KeyedBroadcastProcessFunction<String, CustomerInput, Directive, Outgoing<MobilityScore>>
        implements CheckpointedFunction {

    static final OutputTag<AccessRun> RUNS = new OutputTag<>("runs", RecordType.ofRecord(AccessRun.class));
    static final OutputTag<Outgoing<AccessAnomaly>> ANOMALIES =
            new OutputTag<>("anomalies", OutgoingCodec.typeOf(AccessAnomaly.class));

    private final AnalyzerSettings settings;
    private final HomeSource homes;
    private final StateLayout layout;
    private final int cacheCapacity;
    private transient ListState<RegionSnapshot> profileState;
    private transient RegionProfiles profiles;
    private transient DirectiveState directives;
    private transient ItemEvaluation evaluation;
    private transient Customer.Store customers;
    private transient AnalyzerMetrics metrics;
    private transient ErasureMemory erasures;
    private transient TimerSpread timerSpread;

    /** Customers without a timer were last looked for at the end of this window. It is {@link Long#MAX_VALUE} once there are none. */
    private transient long searchedUpTo;

    ItemAnalysis(AnalyzerSettings settings, HomeSource homes) {
        this(settings, homes, StateLayout.SPLIT, StateCache.CAPACITY);
    }

    ItemAnalysis(AnalyzerSettings settings, HomeSource homes, StateLayout layout, int cacheCapacity) {
        this.settings = settings;
        this.homes = homes;
        this.layout = layout;
        this.cacheCapacity = cacheCapacity;
    }

    /** Every instance gets the profiles of all, since there may be more or fewer of them than before. */
    @Override
    public void initializeState(FunctionInitializationContext context) throws Exception {
        profileState = context.getOperatorStateStore()
                .getUnionListState(new ListStateDescriptor<>("profiles", RegionSnapshot.TYPE));
        profiles = RegionProfiles.restore(profileState.get(), instance());
        directives = new DirectiveState(context.getOperatorStateStore(), settings, homes);
        evaluation = new ItemEvaluation(directives.settings(), profiles);
        erasures = new ErasureMemory(context.getOperatorStateStore(), settings.takesAccessesFor());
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
        customers = new Customer.Store(getRuntimeContext(), layout, cacheCapacity);
        metrics = new AnalyzerMetrics(getRuntimeContext().getMetricGroup());
        timerSpread = new TimerSpread(settings);
        searchedUpTo = Long.MIN_VALUE;
    }

    @Override
    public void processElement(CustomerInput signal, ReadOnlyContext context, Collector<Outgoing<MobilityScore>> out)
            throws Exception {
        CustomerVisit visit = visit(signal.customerId(), context, out);
        visit.closeWindows(); // of a customer whose timer is delayed, or who has none
        if (signal instanceof CustomerInput.Accesses accesses) {
            metrics.accesses.inc(accesses.count());
            List<AccessSegment> segments = sinceErasure(accesses);
            if (!segments.isEmpty()) {
                visit.onAccesses(new CustomerInput.Accesses(
                        accesses.customerId(), accesses.itemId(), segments, accesses.timeToLiveMillis()));
            }
        } else if (signal instanceof CustomerInput.MapChange change) {
            visit.onMapChange(change.change());
            if (erasures.contains(change.customerId())) {
                visit.customer().forgetIfRemoved(change.change());
            }
        } else if (signal instanceof CustomerInput.Query query) {
            answer(query.query(), visit, context);
        }
        save(visit, context.timerService());
    }

    private void save(CustomerVisit visit, TimerService timers) throws Exception {
        visit.customer().save(timers, windowEnd -> timerSpread.nextDelayMillis(windowEnd, visit.moment()));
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
            context.output(Queries.REPORTS, report.build());
        } else if (Queries.wantsExplanation(query, context.timerService())) {
            context.output(
                    Queries.REPORTS,
                    report.setDemands(visit.describe(query.getItemId())).build());
        }
    }

    @Override
    public void onTimer(long timestamp, OnTimerContext context, Collector<Outgoing<MobilityScore>> out)
            throws Exception {
        CustomerVisit visit = visit(context.getCurrentKey(), context, out);
        visit.customer().timerFired();
        if (visit.moment().endOfTime()) {
            visit.countAllPending();
            visit.customer().save(); // a drained job: windows end for ever, and each would ask for the next
        } else {
            visit.closeWindows();
            save(visit, context.timerService());
        }
    }

    @Override
    public void processBroadcastElement(Directive directive, Context context, Collector<Outgoing<MobilityScore>> out)
            throws Exception {
        DefaultRule before = directives.rule();
        if (directive instanceof Directive.Rule rule && directives.take(rule.change())) {
            forEachCustomer(context, out, visit -> visit.onNewRule(before));
        } else if (directive instanceof Directive.Parameters given && directives.take(given.parameters())) {
            evaluation = new ItemEvaluation(directives.settings(), profiles);
            forEachCustomer(context, out, CustomerVisit::advance);
            searchedUpTo = Long.MIN_VALUE;
        } else if (directive instanceof Directive.Tick) {
            closeWindowsWithoutTimer(context, out);
        }
    }

    /**
     * Not every customer has a timer: those in a savepoint of release 0.1 have none that a function can read, and new parameters make items due before
     * their customer's timer. So after a start all customers are visited at each window's end until each has one.
     */
    private void closeWindowsWithoutTimer(Context context, Collector<Outgoing<MobilityScore>> out) throws Exception {
        OperatorTime moment = moment(context.currentWatermark(), context.currentProcessingTime());
        long windowEnd = evaluation.endOfOpenWindow(moment);
        if (!moment.watermarkKnown() || windowEnd <= searchedUpTo) {
            return;
        }
        searchedUpTo = Long.MAX_VALUE;
        forEachCustomer(context, out, visit -> {
            if (visit.customer().isUntimed()) {
                visit.closeWindows();
                visit.customer().save();
                searchedUpTo = visit.customer().isUntimed() ? windowEnd : searchedUpTo;
            }
        });
    }

    private interface Work {

        void on(CustomerVisit visit) throws Exception;
    }

    /** Visits every customer. Flink allows no timers to be set during this visit. */
    private void forEachCustomer(Context context, Collector<Outgoing<MobilityScore>> out, Work work) throws Exception {
        ResultEmitter results = new ResultEmitter(out, context::output, metrics);
        OperatorTime moment = moment(context.currentWatermark(), context.currentProcessingTime());
        context.applyToKeyedState(Customer.AGENDA, (customerId, agenda) -> work.on(visit(customerId, moment, results)));
    }

    private CustomerVisit visit(String customerId, ReadOnlyContext context, Collector<Outgoing<MobilityScore>> out)
            throws Exception {
        OperatorTime moment = moment(context.currentWatermark(), context.currentProcessingTime());
        return visit(customerId, moment, new ResultEmitter(out, context::output, metrics));
    }

    private CustomerVisit visit(String customerId, OperatorTime moment, ResultEmitter results) throws Exception {
        int maximumItems = settings.analyzer().maximumItemsPerCustomer();
        Customer customer = customers.get(customerId);
        return new CustomerVisit(customer, moment, results, evaluation, homes, directives.rule(), maximumItems);
    }

    private OperatorTime moment(long watermark, long processingTime) {
        return new OperatorTime(watermark, settings.timeScale().toEventMillis(processingTime));
    }
}
