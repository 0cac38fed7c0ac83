package io.foreshard.executor.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.core.store.StoreException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class SetAsideRoundsTest {

    private final Queue<StoreException> failures = new ArrayDeque<>();
    private long nanos;
    private int calls;
    private final SetAsideRounds rounds = new SetAsideRounds(this::setAside, () -> nanos);

    private void setAside() {
        calls++;
        if (!failures.isEmpty()) {
            throw failures.remove();
        }
    }

    @Test
    void aRefusalFailsTheRoundsUntilTheCopyMustHaveBeenTriedAgain() {
        failures.add(new StoreException(StoreException.Code.BROKEN, "a row of another customer refers to it", null));
        assertThrows(StoreException.class, rounds::runRound);

        nanos += Duration.ofSeconds(29).toNanos();
        assertThrows(StoreException.class, rounds::runRound);
        assertEquals(2, calls, "the other copies are still set aside");

        nanos += Duration.ofSeconds(1).toNanos();
        rounds.runRound();
    }

    @Test
    void anOutageEndsWithTheFirstAnswer() {
        failures.add(new StoreException(StoreException.Code.UNREACHABLE, "no answer", null));
        assertThrows(StoreException.class, rounds::runRound);
        rounds.runRound();
    }
}
