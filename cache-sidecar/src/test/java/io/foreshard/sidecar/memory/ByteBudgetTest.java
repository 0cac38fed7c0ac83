package io.foreshard.sidecar.memory;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ByteBudgetTest {

    private static final long MB = 1 << 20;

    private final ByteBudget budget = new ByteBudget(100 * MB);

    @Test
    void holdersGrowUpToTheLimitAndARefusalTakesNothing() {
        assertTrue(budget.resize(0, 60 * MB));
        assertFalse(budget.resize(0, 41 * MB));
        assertTrue(budget.resize(0, 40 * MB));
        assertFalse(budget.resize(60 * MB, 61 * MB));
    }

    @Test
    void smallHoldersAreServedWhileLargeOnesAreRefused() {
        assertTrue(budget.resize(0, 100 * MB));
        assertTrue(budget.resize(0, 5000));
        assertTrue(budget.take(5000));
        assertFalse(budget.take(MB));
    }

    @Test
    void aHolderMayShrinkWhileTheLimitIsExceeded() {
        assertTrue(budget.take(300 * MB));
        assertTrue(budget.resize(300 * MB, 200 * MB));
        assertTrue(budget.resize(200 * MB, 10 * MB));
        assertTrue(budget.resize(0, 90 * MB));
    }

    @Test
    void theSharesOfTheHeapLeaveATenthOfIt() {
        long shared = Arrays.stream(HeapShare.values())
                .filter(share -> share.place() == HeapShare.Place.HEAP)
                .mapToLong(HeapShare::bytes)
                .sum();
        assertTrue(shared <= Runtime.getRuntime().maxMemory() * 0.9, shared + " bytes");
    }
}
