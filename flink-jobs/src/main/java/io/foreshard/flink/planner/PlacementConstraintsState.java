package io.foreshard.flink.planner;

import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.core.ItemId;
import io.foreshard.core.capacity.PartitionBoard;
import io.foreshard.core.placement.PlacementConstraints;
import io.foreshard.core.policy.PolicySet;
import io.foreshard.flink.wire.RecordType;
import io.foreshard.schemas.PartitionStatus;
import io.foreshard.schemas.PlacementPolicy;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.StreamSupport;
import org.apache.flink.api.common.state.BroadcastState;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.state.OperatorStateStore;
import org.apache.flink.api.common.typeinfo.Types;

/**
 * Policies and partition statuses: kept in broadcast state, and held against decisions as {@link PlacementConstraints}. The latest status also says which
 * table groups no application follows. Not thread-safe.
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
    private final Set<String> configuredGroups;
    private Set<String> unfollowedGroups;

    /** Reads back what the state holds. */
    PlacementConstraintsState(PlannerSettings settings, OperatorStateStore state) throws Exception {
        board = new PartitionBoard(settings.planner().capacityHeadroom());
        constraints = new PlacementConstraints(settings.topology(), settings.controlGroup(), policies, board);
        policyState = state.getBroadcastState(POLICIES);
        statusState = state.getBroadcastState(STATUSES);
        policyState.entries().forEach(entry -> policies.put(PoliciesInForce.toPolicy(entry.getValue())));
        statusState.entries().forEach(entry -> board.put(Observations.of(entry.getValue())));
        configuredGroups = settings.tableGroups();
        unfollowedGroups = latestUnfollowedGroups();
    }

    PlacementConstraints constraints() {
        return constraints;
    }

    /** Returns the table groups whose application would lose a customer who moves. */
    Set<String> unfollowedGroups() {
        return unfollowedGroups;
    }

    /** Returns the unfollowed groups whose rows would move with this item. A whole customer takes its rows of all groups along. */
    List<String> unfollowedGroupsOf(ItemId item) {
        return unfollowedGroups.isEmpty()
                ? List.of()
                : unfollowedGroups.stream()
                        .filter(group ->
                                item.itemId().equals(group) || item.itemId().equals(ItemId.WHOLE_CUSTOMER))
                        .sorted()
                        .toList();
    }

    /** The status of a partition that was removed stays for good, so only the latest counts. Without one, no group is known to be followed. */
    private Set<String> latestUnfollowedGroups() throws Exception {
        return StreamSupport.stream(statusState.entries().spliterator(), false)
                .map(Map.Entry::getValue)
                .max(Comparator.comparingLong(PartitionStatus::getTimestamp))
                .map(PartitionStatus::getUnfollowedGroups)
                .<Set<String>>map(Set::copyOf)
                .orElse(configuredGroups);
    }

    /** Takes a status or a policy in, or forgets a policy that is withdrawn. */
    void put(PlannerRecord record) throws Exception {
        if (record.value() instanceof PartitionStatus status) {
            statusState.put(status.getPartition(), status);
            board.put(Observations.of(status));
            unfollowedGroups = latestUnfollowedGroups();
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
