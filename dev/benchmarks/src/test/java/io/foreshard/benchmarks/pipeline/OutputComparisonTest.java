package io.foreshard.benchmarks.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OutputComparisonTest {

    @Test
    void equallyManyRecordsDoNotAgreeIfOneOfThemDiffers() {
        OutputComparison compared = OutputComparison.of(Set.of("a", "b"), Set.of("a", "c"));

        assertEquals(
                new OutputComparison(2, 2, 1, List.of("b is only in the first", "c is only in the second")), compared);
        assertFalse(compared.agrees());
    }

    @Test
    void equalOutputsAgreeUnlessTheyAreEmpty() {
        assertTrue(OutputComparison.of(Set.of("a"), Set.of("a")).agrees());
        assertFalse(OutputComparison.of(Set.of(), Set.of()).agrees());
    }
}
