package io.foreshard.sidecar.changes;

import com.google.common.collect.Comparators;
import java.time.Duration;

/**
 * How often a change log is read, vouched for, followed and trimmed. Copies are served only while the latest heartbeat is within the staleness bound, so all of these
 * follow that bound.
 *
 * <p>With the default bound, a sidecar reads its partition's log three times per second while there are writes. After the last one, its pauses double
 * until they last a second. Its own next write ends the pause, and a write through another sidecar is found by the next read. A busy log is
 * trimmed as soon as a page of its entries is due.
 *
 * @param heartbeat the time between two heartbeats, and between two reads of an idle log
 */
public record PublishingPace(Duration heartbeat) {

    /** The rest of the bound is left for distance, clocks and pauses. */
    private static final int HEARTBEATS_PER_BOUND = 5;

    private static final int POLLS_PER_HEARTBEAT = 3;
    private static final int HEARTBEATS_PER_TRIM = 10;
    private static final Duration MIN_HEARTBEAT = Duration.ofMillis(250);
    private static final Duration TIGHT_POLL = Duration.ofMillis(50);

    /** A longer bound is a reserve for outages. It should not make every change arrive later. */
    private static final Duration MAX_HEARTBEAT = Duration.ofSeconds(1);

    public static PublishingPace of(Duration stalenessBound) {
        Duration share = stalenessBound.dividedBy(HEARTBEATS_PER_BOUND);
        return new PublishingPace(Comparators.max(MIN_HEARTBEAT, Comparators.min(share, MAX_HEARTBEAT)));
    }

    /** Returns the pause between two reads of a log that has changes. Kafka gathers them for as long for each follower, unless the bound is tight. */
    public Duration poll() {
        return isTight() ? TIGHT_POLL : heartbeat.dividedBy(POLLS_PER_HEARTBEAT);
    }

    /** Returns whether the bound leaves no time to gather changes, because the heartbeats cannot follow it further down. */
    boolean isTight() {
        return heartbeat.compareTo(MIN_HEARTBEAT) <= 0;
    }

    Duration trim() {
        return heartbeat.multipliedBy(HEARTBEATS_PER_TRIM);
    }
}
