package io.foreshard.flink.planner;

import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.core.capacity.PartitionBoard;
import io.foreshard.core.placement.PlacementConstraints;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.flink.wire.RecordType;
import io.foreshard.schemas.PartitionStatus;
import io.foreshard.schemas.PlacementPolicy;
import org.apache.flink.api.common.state.BroadcastState;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.state.OperatorStateStore;
import org.apache.flink.api.common.typeinfo.Types;

/**
 * Policies and partition statuses: kept in broadcast state, and held against decisions as {@link PlacementConstraints}.
 * Not thread-safe.
 */
final class PlacementConstraintsState {

    static final MapStateDescriptor<String, PlacementPolicy> POLICIES =
            new MapStateDescriptor<>("policies", Types.STRING, RecordType.ofRecord(PlacementPolicy.class));
    static final MapStateDescriptor<String, PartitionStatus> STATUSES =
            new MapStateDescriptor<>("partition-statuses", Types.STRING, RecordType.ofRecord(PartitionStatus.class));

    private final PolicySet policies = new PolicySet();
    private final PartitionBoard board;
    private final PlacementConstraints constraints;
    private final BroadcastState<String, PlacementPolicy> policyState;
    private final BroadcastState<String, PartitionStatus> statusState;

    /** Reads back what the state holds. */
    PlacementConstraintsState(PlannerSettings settings, OperatorStateStore state) throws Exception {
        board = new PartitionBoard(settings.planner().capacityHeadroom());
        constraints = new PlacementConstraints(settings.topology(), settings.controlGroup(), policies, board);
        policyState = state.getBroadcastState(POLICIES);
        statusState = state.getBroadcastState(STATUSES);
        policyState.entries().forEach(entry -> policies.put(PoliciesInForce.toPolicy(entry.getValue())));
        statusState.entries().forEach(entry -> board.put(Observations.of(entry.getValue())));
    }

    PlacementConstraints constraints() {
        return constraints;
    }

    /** Takes a status or a policy in, or forgets a policy that is withdrawn. */
    void put(PlannerRecord record) throws Exception {
        if (record.value() instanceof PartitionStatus status) {
            statusState.put(status.getPartition(), status);
            board.put(Observations.of(status));
        } else if (record.value() instanceof PlacementPolicy policy) {
            if (policy.getDeleted()) {
                policyState.remove(policy.getId());
                policies.remove(policy.getId());
            } else {
                policies.put(PoliciesInForce.toPolicy(policy));
                policyState.put(policy.getId(), policy);
            }
        }
    }
}
