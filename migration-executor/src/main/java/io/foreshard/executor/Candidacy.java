package io.foreshard.executor;

import io.foreshard.runtime.Leadership;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * Decides when an executor stands for election as the leader, which runs all work that only one executor does. An executor that cannot do all of it steps
 * aside for a few seconds now and then. One that can then takes over and stays. If none can, the rest of the work is still done. Belongs to its task.
 */
final class Candidacy {

    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final Duration STEPS_ASIDE_EVERY = Duration.ofSeconds(30);

    /** The others campaign every second. */
    private static final Duration STEPS_ASIDE_FOR = Duration.ofSeconds(5);

    private final BooleanSupplier isFit;
    private final IntSupplier executors;
    private final Ticker ticker;
    private long fitUntilNanos;

    /**
     * @param isFit whether this executor can do all the leader's work
     * @param executors how many are alive, this one included
     */
    Candidacy(BooleanSupplier isFit, IntSupplier executors, Ticker ticker) {
        this.isFit = isFit;
        this.executors = executors;
        this.ticker = ticker;
        this.fitUntilNanos = ticker.nanos();
    }

    Task task(Leadership election) {
        return Task.every("leader", INTERVAL, () -> {})
                .when(this::stands)
                .electedBy(election)
                .failureMeans("this executor cannot take part in the election of the leader");
    }

    boolean stands() {
        long now = ticker.nanos();
        if (isFit.getAsBoolean() || executors.getAsInt() == 1) {
            fitUntilNanos = now;
            return true;
        }
        return (now - fitUntilNanos) % STEPS_ASIDE_EVERY.toNanos() >= STEPS_ASIDE_FOR.toNanos();
    }
}
