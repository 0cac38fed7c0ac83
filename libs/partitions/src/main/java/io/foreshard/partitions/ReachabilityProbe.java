package io.foreshard.partitions;

import io.foreshard.core.PartitionId;
import io.foreshard.core.store.StoreException;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.RunningTask;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides in the background whether a partition is down, so that no client's request has to find that out. Its pings wait behind no request and take no
 * lock, so a busy store still answers them. They back off while they are answered, and a late request brings the next one forward. Thread-safe.
 *
 * <p>A second task pings through the pool, but only while the ordinary pings fail. A request or a failed ping ends its pause.
 */
public final class ReachabilityProbe {

    private static final Logger LOG = LoggerFactory.getLogger(ReachabilityProbe.class);
    private static final Duration INTERVAL = Duration.ofMillis(400);

    /** A partition that falls silent unused is down after this pause and two timeouts, within eight seconds in all. */
    private static final Duration MAX_IDLE_PAUSE = Duration.ofSeconds(2);

    /**
     * TCP repeats its first packet after one second and then after two more, so a longer attempt to connect would notice a return later. An unanswered ping, the
     * interval and a futile attempt to connect together just exceed {@link #MIN_SILENCE}, so that no third ping is needed.
     */
    private static final PartitionOptions.Timeouts TIMEOUTS =
            new PartitionOptions.Timeouts(Duration.ofSeconds(2), Duration.ofSeconds(2), Duration.ofMillis(2700));

    /** One failure may be that of a single connection, or follow a pause of this process. */
    private static final int MIN_FAILURES = 2;

    /** Requests wait through a quick restart instead of failing. */
    private static final Duration MIN_SILENCE = Duration.ofSeconds(5);

    /** The server logs each login that it refuses, so the next ones are left out. */
    private static final int PINGS_SKIPPED_AFTER_REFUSAL = 10;

    private final PartitionId partition;
    private final Reachability reachability;
    private final Ticker ticker;
    private long silentSinceNanos;
    private long failures;

    /** Belongs to the thread that pings. */
    private int pingsToSkip;

    ReachabilityProbe(PartitionId partition, Reachability reachability, Ticker ticker) {
        this.partition = partition;
        this.reachability = reachability;
        this.ticker = ticker;
    }

    /** Keeps the reachability of these options current, with which the store was opened. */
    public static void start(
            PartitionOptions options, AsyncPartitionStore store, Supervisor supervisor, Resources resources) {
        var probe = new ReachabilityProbe(options.id(), options.reachability(), supervisor.ticker());
        StorePing ping = resources.add(store.openPing(TIMEOUTS));
        probe.startTasks(supervisor, ping::send, store::heldRule);
    }

    void startTasks(Supervisor supervisor, Runnable send, Runnable readThroughPool) {
        RunningTask pinging = supervisor.start(
                Task.every("ping-" + partition, INTERVAL, () -> ping(send)).idlingUpTo(MAX_IDLE_PAUSE));
        RunningTask watching = supervisor.start(
                Task.every("pool-ping-" + partition, INTERVAL, () -> watchPool(pinging, readThroughPool))
                        .idlingUpTo(MAX_IDLE_PAUSE));
        reachability.onDoubt(watching::expectWork);
    }

    private void watchPool(RunningTask pinging, Runnable readThroughPool) {
        if (reachability.lookForLateRequest()) {
            pinging.expectWork();
        }
        if (!isSuspected() && !reachability.awaitsAnswer()) {
            CurrentTask.reportIdle();
        }
        crossCheck(readThroughPool);
    }

    void ping(Runnable send) {
        if (pingsToSkip > 0) {
            pingsToSkip--;
            return;
        }
        long sentNanos = ticker.nanos();
        try {
            send.run();
            CurrentTask.reportIdle();
        } catch (StoreException e) {
            if (e.code() == StoreException.Code.UNREACHABLE) {
                noteFailure(e, sentNanos);
                return;
            }
            pingsToSkip = PINGS_SKIPPED_AFTER_REFUSAL;
            LOG.debug("partition '{}' answers with a refusal", partition, e);
        }
        noteAnswer();
    }

    /** While pings fail, the store's pool is tried too. A full pooler leaves a new connection waiting, and still serves those that it has. */
    void crossCheck(Runnable readThroughPool) {
        if (!isSuspected()) {
            return;
        }
        try {
            reachability.runExempt(readThroughPool);
            noteAnswer();
        } catch (StoreException e) {
            LOG.debug("partition '{}' does not answer its pool either", partition, e);
        }
    }

    private synchronized boolean isSuspected() {
        return failures > 0;
    }

    private synchronized void noteAnswer() {
        failures = 0;
        if (reachability.isDown()) {
            LOG.info("partition '{}' answers again", partition);
        }
        reachability.markUp();
    }

    /** The pause before the first failed ping is no silence, or a quick restart after a long pause would count as an outage. */
    private synchronized void noteFailure(StoreException failure, long sentNanos) {
        if (failures++ == 0) {
            silentSinceNanos = sentNanos;
        }
        reachability.markSuspected();
        boolean isSilent = ticker.nanos() - silentSinceNanos >= MIN_SILENCE.toNanos();
        if (failures >= MIN_FAILURES && isSilent && !reachability.isDown()) {
            LOG.warn("requests for partition '{}' fail until it answers again: {}", partition, failure.getMessage());
            reachability.markDown();
        }
    }
}
