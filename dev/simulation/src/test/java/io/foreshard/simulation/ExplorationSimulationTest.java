package io.foreshard.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.simulation.SmallCluster.Scope;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every order in which anything can happen to one item, at a scope that takes seconds. */
@Tag("slow")
class ExplorationSimulationTest {

    private static final long MAX_STATES = 400_000;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void every_state_of_the_smallest_cluster_holds_the_invariants(boolean waits) {
        Exploration.Outcome outcome = explore(new Scope(1, 2, 1, 0, 0, waits), StoreRules.CORE);
        assertEquals(Optional.empty(), outcome.violation());
        assertTrue(outcome.complete());
        assertTrue(outcome.states() > 1_000, () -> outcome.states() + " states");
        assertTrue(outcome.ends() > 0);
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "FINAL_VERSION_BEFORE_DRAIN",
                "NO_FENCE_CHECK",
                "CLOSED_ATTEMPT_OBEYED",
                "PREPARED_NAMES_EPOCH",
                "FREEZE_NOT_DURABLE",
                "READS_DURING_COMMIT",
                "SHADOW_TAKEN_FOR_PREPARED",
                "CLEANUP_REMOVES_OWNER_RECORD"
            })
    void exploration_finds_every_removed_rule(Bug bug) {
        Exploration.Outcome outcome = explore(new Scope(2, 2, 1, 0, 1, false), new StoreRules(Optional.of(bug)));
        assertTrue(outcome.violation().isPresent(), () -> bug + ": " + outcome.states() + " states");
        assertFalse(outcome.story().isEmpty());
    }

    @Test
    void what_was_not_completed_is_no_success() {
        SmallCluster cluster = new SmallCluster(Scope.usual(true), StoreRules.CORE);
        assertEquals(1, Simulate.exitCode(new Exploration(cluster, 10).run()));
    }

    private static Exploration.Outcome explore(Scope scope, StoreRules rules) {
        return new Exploration(new SmallCluster(scope, rules), MAX_STATES).run();
    }
}
