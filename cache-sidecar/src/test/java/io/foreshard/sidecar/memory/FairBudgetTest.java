package io.foreshard.sidecar.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FairBudgetTest {

    private final FairBudget budget = new FairBudget(100);
    private final List<String> called = new ArrayList<>();

    @Test
    void thoseThatWaitAreCalledOneAtATimeInTheirOrderAndNewcomersDoNotOvertakeThem() {
        budget.take(150);
        budget.await(() -> called.add("first"));
        budget.await(() -> called.add("second"));
        budget.giveBack(50);
        assertEquals(List.of(), called);

        budget.giveBack(100);
        assertEquals(List.of("first"), called);
        assertFalse(budget.isOpen());

        budget.endTurn();
        assertEquals(List.of("first", "second"), called);
        assertFalse(budget.isOpen());

        budget.endTurn();
        assertTrue(budget.isOpen());
    }

    @Test
    void oneThatQueuesAfterTheLastBytesHaveComeBackIsCalled() {
        budget.await(() -> called.add("late"));
        assertEquals(List.of("late"), called);
    }

    @Test
    void oneThatHasLeftIsNotCalledAndHoldsNobodyUp() {
        Runnable gone = () -> called.add("gone");
        budget.take(100);
        budget.await(gone);
        budget.cancel(gone);
        budget.giveBack(100);
        assertEquals(List.of(), called);
        assertTrue(budget.isOpen());
    }
}
