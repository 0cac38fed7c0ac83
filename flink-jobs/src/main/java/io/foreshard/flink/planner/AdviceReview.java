package io.foreshard.flink.planner;

import io.foreshard.configuration.PlannerConfiguration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.runtime.state.FunctionInitializationContext;

/**
 * Remembers whether an acting planner has decided again about the items that were advised. That reads all items, so an ordinary restart must not repeat it.
 * The state of release 0.4 or earlier does not say whether it holds advice, and is reviewed once. Not thread-safe.
 */
final class AdviceReview {

    private final ListState<Boolean> done;
    private boolean due;

    AdviceReview(FunctionInitializationContext context, PlannerConfiguration.Mode mode) throws Exception {
        done = context.getOperatorStateStore()
                .getUnionListState(new ListStateDescriptor<>("advice-reviewed", Types.BOOLEAN));
        Set<Boolean> ofAllInstances = new HashSet<>();
        done.get().forEach(ofAllInstances::add);
        boolean acts = mode == PlannerConfiguration.Mode.ACT;
        due = acts && context.isRestored() && !ofAllInstances.equals(Set.of(true));
        done.update(List.of(acts && !due));
    }

    boolean isDue() {
        return due;
    }

    void complete() throws Exception {
        due = false;
        done.update(List.of(true));
    }
}
