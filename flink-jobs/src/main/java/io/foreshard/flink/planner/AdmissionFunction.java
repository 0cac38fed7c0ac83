package io.foreshard.flink.planner;

import io.foreshard.flink.wire.RecordType;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import java.time.Instant;
import java.util.List;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.state.OperatorStateStore;
import org.apache.flink.api.common.typeinfo.PrimitiveArrayTypeInfo;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.java.typeutils.ResultTypeQueryable;
import org.apache.flink.metrics.Counter;
import org.apache.flink.metrics.MetricGroup;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.TimerService;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.functions.co.KeyedCoProcessFunction;
import org.apache.flink.util.Collector;

/**
 * Admits requests while there are credits, those with the highest benefit first. It runs once, under one key, so that it ranks the requests of the whole
 * cluster against each other. A request that does not fit into the queue or expires is refused with an event, which ends the item's wait.
 */
@SuppressWarnings("NullAway.Init") // transient fields are set when Flink starts the function
final class AdmissionFunction
        extends KeyedCoProcessFunction<Integer, MigrationRequest, MigrationEvent, MigrationRequest>
        implements CheckpointedFunction, ResultTypeQueryable<MigrationRequest> {

    private static final long serialVersionUID = 1L;

    /** Requests are collected for this much clock time before they are ranked. */
    private static final long INTERVAL_MILLIS = 200;

    private final PlannerSettings settings;

    private transient AdmissionQueue queue;
    private transient ListState<byte[]> credits;
    private transient ListState<MigrationRequest> waiting;
    private transient Counter admitted;
    private transient Counter refused;

    /** This many requests got no credit in the last ranking. */
    private transient int heldBack;

    AdmissionFunction(PlannerSettings settings) {
        this.settings = settings;
    }

    /** The overload of {@code process} that takes the type is internal to Flink. */
    @Override
    public TypeInformation<MigrationRequest> getProducedType() {
        return RecordType.ofRecord(MigrationRequest.class);
    }

    @Override
    public void initializeState(FunctionInitializationContext context) throws Exception {
        OperatorStateStore state = context.getOperatorStateStore();
        credits = state.getListState(
                new ListStateDescriptor<>("credits", PrimitiveArrayTypeInfo.BYTE_PRIMITIVE_ARRAY_TYPE_INFO));
        waiting = state.getListState(new ListStateDescriptor<>("waiting", RecordType.ofRecord(MigrationRequest.class)));
        queue = new AdmissionQueue(settings);
        queue.restore(credits.get(), waiting.get());
    }

    @Override
    public void snapshotState(FunctionSnapshotContext context) throws Exception {
        credits.update(List.of(queue.creditBytes()));
        waiting.update(List.copyOf(queue.waiting()));
    }

    @Override
    public void open(OpenContext context) {
        MetricGroup metrics = getRuntimeContext().getMetricGroup();
        admitted = metrics.counter("plannerRequestsAdmitted");
        refused = metrics.counter("plannerRequestsRefused");
        metrics.gauge("plannerRequestsWaiting", () -> queue.waiting().size());
        metrics.addGroup("limit", AdmissionQueue.LIMIT).gauge("plannerRequestsHeldBack", () -> heldBack);
    }

    @Override
    public void processElement1(MigrationRequest request, Context context, Collector<MigrationRequest> out) {
        Instant clock = Instant.ofEpochMilli(context.timerService().currentProcessingTime());
        refuse(queue.offer(request, clock), context);
        scheduleAdmission(context.timerService());
    }

    @Override
    public void processElement2(MigrationEvent event, Context context, Collector<MigrationRequest> out) {
        queue.onEvent(event);
        if (!queue.waiting().isEmpty()) {
            scheduleAdmission(context.timerService());
        }
    }

    @Override
    public void onTimer(long timestamp, OnTimerContext context, Collector<MigrationRequest> out) {
        // Not the timer's own time: after a stall it lies in the past.
        Instant clock = Instant.ofEpochMilli(context.timerService().currentProcessingTime());
        AdmissionQueue.Outcome outcome = queue.admit(clock);
        outcome.admitted().forEach(out::collect);
        admitted.inc(outcome.admitted().size());
        refuse(outcome.refused(), context);
        heldBack = queue.waiting().size();
        if (heldBack > 0) {
            scheduleAdmission(context.timerService());
        }
    }

    private void refuse(List<MigrationEvent> events, Context context) {
        events.forEach(event -> context.output(PlannerGraph.REFUSALS, event));
        refused.inc(events.size());
    }

    /** Sets a timer for the end of the current interval. Flink merges timers for the same time. */
    private void scheduleAdmission(TimerService timers) {
        timers.registerProcessingTimeTimer((timers.currentProcessingTime() / INTERVAL_MILLIS + 1) * INTERVAL_MILLIS);
    }
}
