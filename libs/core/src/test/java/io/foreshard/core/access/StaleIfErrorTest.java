package io.foreshard.core.access;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.access.StaleIfError.Evidence;
import io.foreshard.core.access.StaleIfError.Failure;
import io.foreshard.core.access.StaleIfError.Ping;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class StaleIfErrorTest {

    private static final long NOW = 100_000;
    private static final long NEVER = Long.MAX_VALUE;

    private final StaleIfError rule = new StaleIfError(Duration.ofMinutes(1), Duration.ofMillis(250));

    private static Evidence copy(long currentAtMillis, long endMillis) {
        return new Evidence(currentAtMillis, endMillis, false, true, true);
    }

    private boolean answers(Evidence copy) {
        return rule.allows(Failure.SILENCE, Ping.FAILED, copy, NOW);
    }

    @Test
    void aCopyIsWithinItsBoundAndItsExpiryByEveryClock() {
        assertTrue(answers(copy(40_250, NEVER)));
        assertFalse(answers(copy(40_249, NEVER)));
        assertFalse(answers(copy(100_251, NEVER)));
        assertTrue(answers(copy(NOW, 100_251)));
        assertFalse(answers(copy(NOW, 100_250)));
    }

    @Test
    void aChangeAPolicyAndAWrongClockEachForbidIt() {
        assertFalse(answers(new Evidence(NOW, NEVER, true, true, true)));
        assertFalse(answers(new Evidence(NOW, NEVER, false, false, true)));
        assertFalse(answers(new Evidence(NOW, NEVER, false, true, false)));
    }

    @Test
    void aHomeThatAnswersIsNotUnreachable() {
        Evidence copy = copy(NOW, NEVER);
        assertTrue(rule.allows(Failure.SILENCE, Ping.ANSWERED, copy, NOW));
        assertTrue(rule.allows(Failure.DELAY, Ping.FAILED, copy, NOW));
        assertFalse(rule.allows(Failure.DELAY, Ping.ANSWERED, copy, NOW));
        assertFalse(rule.allows(Failure.REFUSAL, Ping.FAILED, copy, NOW));
    }
}
