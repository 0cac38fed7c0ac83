package io.foreshard.flink.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.flink.TestConfiguration;
import io.foreshard.flink.wire.RecordType;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.PlacementPolicy;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.common.serialization.SerializerConfigImpl;
import org.apache.flink.streaming.api.operators.co.CoBroadcastWithNonKeyedOperator;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.streaming.util.TwoInputStreamOperatorTestHarness;
import org.junit.jupiter.api.Test;

class LatePolicyFunctionHarnessTest {

    private static PlannerRecord policy(boolean deleted, String... regions) {
        return PlannerRecord.of(PlacementPolicy.newBuilder()
                .setId("p")
                .setCustomerPattern("*")
                .setItemPattern("*")
                .setAllowedRegions(List.of(regions))
                .setDeleted(deleted)
                .setUpdatedAt(1)
                .build());
    }

    @Test
    void what_a_policy_forbids_that_came_after_the_decision_is_refused() throws Exception {
        PlannerSettings settings = PlannerSettings.of(TestConfiguration.with(Map.of("controlGroup.share", 0)));
        MigrationRequest request = AdmissionFunctionHarnessTest.request("m-1", 1);
        String target = settings.topology()
                .regionOf(new io.foreshard.core.PartitionId(request.getTargetPartition()))
                .orElseThrow()
                .name();
        String source = settings.topology()
                .regionOf(new io.foreshard.core.PartitionId(request.getSourcePartition()))
                .orElseThrow()
                .name();
        var harness = new TwoInputStreamOperatorTestHarness<>(new CoBroadcastWithNonKeyedOperator<>(
                new LatePolicyFunction(settings),
                List.of(PlacementConstraintsState.POLICIES, PlacementConstraintsState.STATUSES)));
        try {
            harness.setup(RecordType.ofRecord(MigrationRequest.class).createSerializer(new SerializerConfigImpl()));
            harness.open();
            harness.processElement1(new StreamRecord<>(request));
            harness.processElement2(new StreamRecord<>(policy(false, source)));
            harness.processElement1(new StreamRecord<>(request));
            assertEquals(1, harness.extractOutputValues().size());
            assertEquals(
                    List.of("m-1 REFUSED POLICY_CHANGED"),
                    harness.getSideOutput(PlannerGraph.REFUSALS).stream()
                            .map(StreamRecord::getValue)
                            .map(event -> event.getMigrationId() + " " + event.getState() + " " + event.getCause())
                            .toList());
            harness.processElement2(new StreamRecord<>(policy(false, source, target)));
            harness.processElement1(new StreamRecord<>(request));
            assertEquals(List.of(request, request), harness.extractOutputValues());
        } finally {
            harness.close();
        }
    }
}
