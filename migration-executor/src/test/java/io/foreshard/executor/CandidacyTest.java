package io.foreshard.executor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CandidacyTest {

    private boolean isFit;
    private int executors = 2;
    private long seconds = 1_000;
    private final Candidacy candidacy =
            new Candidacy(() -> isFit, () -> executors, () -> TimeUnit.SECONDS.toNanos(seconds));

    /** Returns the seconds of the next minute in which the executor does not stand. */
    private List<Integer> secondsAside() {
        List<Integer> aside = new ArrayList<>();
        for (int second = 0; second < 60; second++, seconds++) {
            if (!candidacy.stands()) {
                aside.add(second);
            }
        }
        return aside;
    }

    @Test
    void anExecutorThatCannotDoAllTheWorkGivesOthersTheirChance_butLeadsIfNoneTakesIt() {
        assertEquals(List.of(0, 1, 2, 3, 4, 30, 31, 32, 33, 34), secondsAside());
    }

    @Test
    void anExecutorThatCanDoItAlwaysStands() {
        isFit = true;

        assertEquals(List.of(), secondsAside());
    }

    @Test
    void theOnlyExecutorAlwaysStands() {
        executors = 1;

        assertEquals(List.of(), secondsAside());
    }
}
