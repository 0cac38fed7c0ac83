package io.foreshard.flink.topics;

import java.time.Duration;
import org.apache.flink.api.common.eventtime.WatermarkOutput;
import org.jspecify.annotations.Nullable;

/**
 * Silence of one Kafka partition. It is measured between checks that saw no record: time without checks is not silence. For the
 * thread of its {@link Backlog}.
 */
final class PartitionIdleness {

    /** Timeouts after which a partition is idle while there is a backlog. */
    static final int TIMEOUTS_DURING_BACKLOG = 10;

    private final Backlog backlog;
    private final long timeoutNanos;
    private boolean active;
    private boolean silent;
    private long sinceNanos;

    /** Where the partition was marked idle; null while it is not. */
    private @Nullable WatermarkOutput idle;

    PartitionIdleness(Backlog backlog, Duration timeout) {
        this.backlog = backlog;
        this.timeoutNanos = timeout.toNanos();
        backlog.add(this);
    }

    /** A record was read. */
    void ends(long timestamp, WatermarkOutput output) {
        active = true;
        boolean first = idle != null;
        if (first) {
            idle = null;
            output.markActive();
        }
        backlog.read(timestamp, first);
    }

    boolean isIdle() {
        return idle != null;
    }

    /** The time that has passed in silence means nothing: older records may come. */
    void end() {
        silent = false;
        WatermarkOutput output = idle;
        if (output != null) {
            idle = null;
            output.markActive();
        }
    }

    /** To be called periodically: whether the partition is silent, in which case it is marked idle. */
    boolean lasts(WatermarkOutput output) {
        long now = backlog.look();
        if (active || !silent) {
            silent = !active;
            sinceNanos = now;
        }
        active = false;
        long lasting = silent ? now - sinceNanos : 0;
        boolean lasts =
                lasting >= timeoutNanos && (backlog.isOver() || lasting >= TIMEOUTS_DURING_BACKLOG * timeoutNanos);
        idle = lasts ? output : null;
        if (lasts) {
            output.markIdle();
        }
        return lasts;
    }
}
