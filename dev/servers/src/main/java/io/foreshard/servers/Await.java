package io.foreshard.servers;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.pollinterval.FixedPollInterval;
import org.awaitility.pollinterval.PollInterval;

/**
 * Lets a test wait for a condition. When the time is up, the failure quotes the logs of the servers that this JVM has
 * started and not stopped, because their folders are gone when somebody reads the report. The condition runs in the
 * caller's thread, and what it throws ends the wait. Immutable.
 *
 * <p>It is built on Awaitility. A typical call is {@code Await.atMost(Duration.ofMinutes(1)).until("the jobs run again", () -> flink.run(2))}.
 */
public final class Await {

    private static final Duration FIRST_PAUSE = Duration.ofMillis(10);
    private static final int MAX_PAUSE_FACTOR = 10;

    /** The pauses grow, so that a long wait leaves the cores to the servers that it waits for. */
    private static final PollInterval GROWING =
            (polls, previous) -> FIRST_PAUSE.multipliedBy(Math.min(polls, MAX_PAUSE_FACTOR));

    private final Duration limit;
    private final PollInterval interval;

    private Await(Duration limit, PollInterval interval) {
        this.limit = limit;
        this.interval = interval;
    }

    public static Await atMost(Duration limit) {
        return new Await(limit, GROWING);
    }

    /** Sets the pause between two checks, for a condition that is expensive to check. */
    public Await everyMillis(long millis) {
        return new Await(limit, new FixedPollInterval(Duration.ofMillis(millis)));
    }

    /** @throws AssertionError if the condition does not come true in time */
    public void until(String what, Callable<Boolean> condition) {
        until(() -> what, condition);
    }

    /** The description is computed after the last check, so it can show what that check has seen. */
    public void until(Supplier<String> what, Callable<Boolean> condition) {
        AtomicBoolean holds = new AtomicBoolean();
        try {
            Awaitility.await()
                    .pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(interval)
                    .atMost(limit)
                    .until(() -> {
                        holds.set(condition.call());
                        return holds.get();
                    });
        } catch (ConditionTimeoutException late) {
            // A check that began in time counts, however long a busy machine took for it.
            if (!holds.get()) {
                throw new AssertionError(
                        "not within " + limit.toMillis() + " ms: " + what.get() + ChildProcess.quoteLogs(), late);
            }
        }
    }
}
