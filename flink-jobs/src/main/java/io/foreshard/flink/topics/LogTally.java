package io.foreshard.flink.topics;

import io.foreshard.core.TimeScale;
import io.foreshard.flink.wire.LogCounts;
import io.foreshard.schemas.codec.RejectionReason;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Counts the records of one batch by region. An access costs one lookup, and neither a look at the clock nor an object. Not thread-safe. */
final class LogTally {

    private final TimeScale timeScale;
    private final Map<@Nullable String, Tally> regions = new HashMap<>();

    private static final class Tally {
        private final Map<String, Long> rejected = new HashMap<>();
        private long accepted;
        private long first;
        private long latest = Long.MIN_VALUE;

        /** Times are summed as distances from the first one, which keeps the sum exact. */
        private double offsets;
    }

    LogTally(TimeScale timeScale) {
        this.timeScale = timeScale;
    }

    void accept(@Nullable String region, long eventMillis) {
        Tally tally = of(region);
        if (tally.accepted++ == 0) {
            tally.first = eventMillis;
        }
        tally.latest = Math.max(tally.latest, eventMillis);
        tally.offsets += (double) (eventMillis - tally.first);
    }

    void reject(@Nullable String region, RejectionReason reason) {
        of(region).rejected.merge(reason.name(), 1L, Long::sum);
    }

    void exclude(@Nullable String region) {
        of(region).rejected.merge(LogCounts.EXCLUDED, 1L, Long::sum);
    }

    private Tally of(@Nullable String region) {
        return regions.computeIfAbsent(region, first -> new Tally());
    }

    /** Returns the counts of the regions that had records, and begins anew. */
    List<LogCounts> take(long clockMillis) {
        List<LogCounts> counts = new ArrayList<>();
        regions.forEach((region, tally) ->
                counts.add(new LogCounts(region, clockMillis, accepted(tally, clockMillis), tally.rejected)));
        regions.clear();
        return counts;
    }

    private LogCounts.@Nullable Accepted accepted(Tally tally, long clockMillis) {
        if (tally.accepted == 0) {
            return null;
        }
        long mean = toClock(tally.first + Math.round(tally.offsets / (double) tally.accepted));
        double delays = (double) tally.accepted * (double) Math.max(0, clockMillis - mean);
        return new LogCounts.Accepted(tally.accepted, toClock(tally.latest), clockMillis, delays);
    }

    private long toClock(long eventMillis) {
        return timeScale.toClockTime(Instant.ofEpochMilli(eventMillis)).toEpochMilli();
    }
}
