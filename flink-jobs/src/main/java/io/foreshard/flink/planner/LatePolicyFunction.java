package io.foreshard.flink.planner;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.schemas.MigrationRequest;
import java.time.Instant;
import java.util.Optional;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.functions.co.BroadcastProcessFunction;
import org.apache.flink.util.Collector;

/** Refuses admitted requests that a policy forbids which came after their decision: they may have waited long for a credit. */
@SuppressWarnings("NullAway.Init") // transient fields are set when Flink starts the function
final class LatePolicyFunction extends BroadcastProcessFunction<MigrationRequest, PlannerRecord, MigrationRequest>
        implements CheckpointedFunction {

    /** Refused since a policy forbids what was allowed when it was decided. */
    static final String POLICY_CHANGED = "POLICY_CHANGED";

    private static final long serialVersionUID = 1L;

    private final PlannerSettings settings;

    private transient PlacementConstraintsState demands;

    LatePolicyFunction(PlannerSettings settings) {
        this.settings = settings;
    }

    @Override
    public void initializeState(FunctionInitializationContext context) throws Exception {
        demands = new PlacementConstraintsState(settings, context.getOperatorStateStore());
    }

    @Override
    public void snapshotState(FunctionSnapshotContext context) {}

    @Override
    public void processBroadcastElement(PlannerRecord record, Context context, Collector<MigrationRequest> out)
            throws Exception {
        demands.put(record);
    }

    @Override
    public void processElement(MigrationRequest request, ReadOnlyContext context, Collector<MigrationRequest> out) {
        ItemId item = new ItemId(request.getCustomerId(), request.getItemId());
        Region target = settings.topology()
                .regionOf(new PartitionId(request.getTargetPartition()))
                .orElseThrow(); // the admission has checked it
        Optional<String> why = demands.constraints().refusalOfMove(item, target);
        if (why.isEmpty()) {
            out.collect(request);
            return;
        }
        Instant clock = Instant.ofEpochMilli(context.currentProcessingTime());
        Instant now = settings.timeScale().toEventTime(clock);
        context.output(PlannerGraph.REFUSALS, DecisionRecords.refusal(request, POLICY_CHANGED, why.get(), clock, now));
    }
}
