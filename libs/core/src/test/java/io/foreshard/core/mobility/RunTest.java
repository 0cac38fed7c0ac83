package io.foreshard.core.mobility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunTest {

    @ParameterizedTest
    @CsvSource({"1,2", "2,3", "3,5", "6,8", "8,13", "20,21", "1000,1597"})
    void theNextMilestoneIsTheNextFibonacciNumber(long length, long next) {
        assertEquals(next, Run.milestoneAfter(length));
    }
}
