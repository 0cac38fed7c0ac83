package io.foreshard.sidecar.memory;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ByteBudgetTest {

    private final ByteBudget budget = new ByteBudget(100);

    @Test
    void holdersGrowUpToTheLimitAndARefusalTakesNothing() {
        assertTrue(budget.resize(0, 60));
        assertFalse(budget.resize(0, 41));
        assertTrue(budget.resize(0, 40));
        assertFalse(budget.resize(60, 61));
    }

    @Test
    void aHolderMayShrinkWhileTheLimitIsExceeded() {
        assertTrue(budget.take(300));
        assertTrue(budget.resize(300, 200));
        assertTrue(budget.resize(200, 10));
        assertTrue(budget.resize(0, 90));
    }
}
