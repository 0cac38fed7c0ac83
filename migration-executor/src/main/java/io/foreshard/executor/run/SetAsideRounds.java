package io.foreshard.executor.run;

import io.foreshard.core.PartitionId;
import io.foreshard.core.store.StoreException;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.DeferredFailure;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import java.time.Duration;

/**
 * Takes the old copies of one partition out of the application's tables. Belongs to its task.
 *
 * <p>The task backs off while it finds nothing, and a move of this executor wakes it.
 */
public final class SetAsideRounds {

    private static final Duration EVERY = Duration.ofMillis(500);

    /** A move of this executor ends the pause. The copies that a dead executor or a refusal has left wait for this long. */
    private static final Duration MAX_IDLE_PAUSE = Duration.ofSeconds(4);

    /** A refused copy is due again after ten seconds, for any executor. The rounds in between find nothing to do, which does not make them a success. */
    private static final Duration REFUSAL_LASTS = Duration.ofSeconds(30);

    private final Runnable setAside;
    private final Ticker ticker;
    private final DeferredFailure refusal = new DeferredFailure();
    private long refusedAtNanos;

    public SetAsideRounds(Runnable setAside, Ticker ticker) {
        this.setAside = setAside;
        this.ticker = ticker;
    }

    /** Its pause does not grow, because one copy that is refused must not delay the others. */
    public Task task(PartitionId partition) {
        return Task.every("set-aside-" + partition, EVERY, this::runRound)
                .idlingUpTo(MAX_IDLE_PAUSE)
                .backingOff(Backoff.constant(EVERY))
                .failureMeans("old copies stay in the application's tables");
    }

    void runRound() {
        if (ticker.nanos() - refusedAtNanos >= REFUSAL_LASTS.toNanos()) {
            refusal.clear();
        }
        try {
            setAside.run();
            CurrentTask.reportIdle(); // it leaves nothing that is due
        } catch (StoreException e) {
            if (e.code().isRetryable()) {
                throw e;
            }
            refusedAtNanos = ticker.nanos();
            refusal.add(e);
        }
        refusal.throwIfAny();
    }
}
