package io.foreshard.sidecar.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionBudgetTest {

    private final List<Long> cacheLimits = new ArrayList<>();
    private final ConnectionBudget budget = new ConnectionBudget(6400, cacheLimits::add);

    @Test
    void theCacheGetsWhatTheConnectionsLeave() {
        assertTrue(budget.resize(0, 50));
        assertTrue(budget.resize(0, 4000));
        assertTrue(budget.resize(4000, 0));
        assertEquals(List.of(2400L, 6400L), cacheLimits);
    }

    @Test
    void aRefusalTakesNothing() {
        assertTrue(budget.resize(0, 6000));
        assertFalse(budget.resize(0, 401));
        assertTrue(budget.resize(0, 400));
    }
}
