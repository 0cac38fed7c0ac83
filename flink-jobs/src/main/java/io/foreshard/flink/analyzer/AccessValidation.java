package io.foreshard.flink.analyzer;

import io.foreshard.analysis.AnalyzerSettings;
import io.foreshard.core.ItemId;
import io.foreshard.core.TimeScale;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.codec.EventTime;
import io.foreshard.schemas.codec.RejectionReason;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/**
 * What an access must be beyond its encoding: an item identity, and a time that can be true. One with a
 * wrong time would carry event time away and make all others late. Not thread-safe.
 */
final class AccessValidation {

    /** Before this nothing was logged; seconds taken for milliseconds fall before it. */
    private static final Instant EARLIEST = Instant.parse("2000-01-01T00:00:00Z");

    private static final long EARLIEST_MILLIS = EARLIEST.toEpochMilli();

    private final TimeScale timeScale;
    private final Duration futureTolerance;
    private final long clockToleranceMillis;
    private final InstantSource clock;

    /** The latest time that was credible when the clock was read last: reading it for each access would cost more than all other checks. */
    private long latestCredible = Long.MIN_VALUE;

    AccessValidation(AnalyzerSettings settings, InstantSource clock) {
        this.timeScale = settings.timeScale();
        this.futureTolerance = settings.futureTolerance();
        this.clockToleranceMillis = settings.clockTolerance().toMillis();
        this.clock = clock;
    }

    Decoded<AccessEvent> check(Decoded<AccessEvent> decoded) {
        if (!(decoded instanceof Decoded.Value<AccessEvent> good)) {
            return decoded;
        }
        AccessEvent event = good.value();
        Optional<String> identity = ItemId.violation(event.getCustomerId(), event.getItemId());
        if (identity.isPresent()) {
            return Decoded.rejected(RejectionReason.INVALID_IDENTITY, identity.get());
        }
        long timestamp = event.getTimestamp();
        if (timestamp < EARLIEST_MILLIS) {
            return absurd(timestamp, "lies before " + EARLIEST + "; expected milliseconds since 1970, not seconds");
        }
        return timestamp <= latestCredible ? decoded : checkByClock(event);
    }

    /**
     * No access happens after it was read, so one from a fast clock is dated at the present. With its own time, it would make the accesses of all other regions
     * look old until that time has come, and the item would not follow them.
     */
    private Decoded<AccessEvent> checkByClock(AccessEvent event) {
        long timestamp = event.getTimestamp();
        long now = timeScale.toEventMillis(clock.millis());
        latestCredible = now + clockToleranceMillis;
        if (timestamp <= latestCredible) {
            return Decoded.of(event);
        }
        if (timestamp <= now + futureTolerance.toMillis()) {
            return Decoded.of(AccessEvent.newBuilder(event).setTimestamp(now).build());
        }
        return absurd(
                timestamp,
                EventTime.foreignUnit(timestamp)
                        .map(unit -> "seems to be in " + unit + "; expected milliseconds since 1970")
                        .orElseGet(() -> "lies more than " + futureTolerance + " after event time "
                                + Instant.ofEpochMilli(now) + "; compare the clocks, and timeScale"));
    }

    private static Decoded<AccessEvent> absurd(long timestamp, String why) {
        return Decoded.rejected(RejectionReason.ABSURD_TIMESTAMP, "timestamp " + timestamp + " " + why);
    }
}
