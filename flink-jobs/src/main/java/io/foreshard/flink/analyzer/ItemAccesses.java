package io.foreshard.flink.analyzer;

import io.foreshard.analysis.AccessSegment;
import io.foreshard.core.mobility.AnswerCounts;
import io.foreshard.flink.wire.Received;
import io.foreshard.flink.wire.RecordPosition;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.Operation;
import io.foreshard.schemas.ServedBy;
import io.foreshard.schemas.codec.CopyHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Accesses of one item in one batch, counted as they come. Equal to others of the same item, so that it is its own key: counting mostly waits for
 * memory, so an item is one object. Not thread-safe.
 */
final class ItemAccesses {

    /** No distance explains a longer wait, and the sum of many stays far from overflowing. */
    private static final long MAX_LATENCY_MICROS = 60_000_000;

    /** The servers of one region log slightly out of order. An access that is older by more than this begins a segment, so that it does not pass for a recent one. */
    private static final long MAX_JITTER_MILLIS = 1000;

    private final String customerId;
    private final String itemId;
    private List<AccessSegment> earlier = List.of();

    // The latest access of all segments, and how long it has left the item to live.
    private long latestMillis;
    private long timeToLiveMillis;

    // The last segment; without accesses, there is none.
    private String region;
    private long windowEndMillis;
    private long firstMillis;
    private long lastMillis;
    private int reads;
    private int writes;
    private int partition;
    private long offset;
    private int timed;
    private long latencyMicros;
    private AnswerCounts counts;

    /** A single access. */
    ItemAccesses(Received<AccessEvent> received, long windowEndMillis) {
        AccessEvent access = received.value();
        RecordPosition position = received.position();
        customerId = access.getCustomerId();
        itemId = access.getItemId();
        region = access.getRegion();
        this.windowEndMillis = windowEndMillis;
        firstMillis = access.getTimestamp();
        lastMillis = firstMillis;
        latestMillis = firstMillis;
        timeToLiveMillis = received.timeToLiveMillis();
        writes = access.getOperation() == Operation.WRITE ? 1 : 0;
        reads = 1 - writes;
        partition = position.partition();
        offset = position.offset();
        counts = countsOf(access.getServedBy(), reads > 0, received.copy());
        Long latency = access.getLatencyMicros();
        if (latency != null && latency > 0 && reachedHome(access.getServedBy())) {
            timed = 1;
            latencyMicros = Math.min(MAX_LATENCY_MICROS, latency);
        }
    }

    private static AnswerCounts countsOf(@Nullable ServedBy tier, boolean isRead, CopyHeader copy) {
        int kept = isRead && copy == CopyHeader.KEPT ? 1 : 0;
        int spared = copy == CopyHeader.SPARED ? 1 : 0;
        return switch (Objects.requireNonNullElse(tier, ServedBy.UNKNOWN)) {
            case LOCAL_HOME -> new AnswerCounts(0, 0, 1, 0, kept);
            case REMOTE_HOME -> new AnswerCounts(0, 0, 0, 1, kept);
            case LOCAL_CACHE, REGIONAL_CACHE, SHADOW ->
                isRead ? new AnswerCounts(1 - spared, spared, 0, 0, 0) : AnswerCounts.UNKNOWN;
            case UNKNOWN -> AnswerCounts.UNKNOWN;
        };
    }

    /** An answer from a copy says nothing about the way to the home. */
    private static boolean reachedHome(@Nullable ServedBy tier) {
        return tier != ServedBy.LOCAL_CACHE && tier != ServedBy.REGIONAL_CACHE && tier != ServedBy.SHADOW;
    }

    boolean isEmpty() {
        return reads + writes == 0;
    }

    /** Adds a single access that came later. */
    void add(ItemAccesses next) {
        if (isEmpty() || next.latestMillis >= latestMillis) {
            latestMillis = next.latestMillis;
            timeToLiveMillis = next.timeToLiveMillis;
        }
        boolean follows =
                windowEndMillis == next.windowEndMillis && next.firstMillis >= firstMillis - MAX_JITTER_MILLIS;
        if (region.equals(next.region) && follows && !isEmpty()) {
            lastMillis = Math.max(lastMillis, next.lastMillis);
            reads += next.reads;
            writes += next.writes;
            counts = counts.plus(next.counts);
            timed += next.timed;
            latencyMicros += next.latencyMicros;
            return;
        }
        if (!isEmpty()) {
            earlier = earlier.isEmpty() ? new ArrayList<>() : earlier;
            earlier.add(last());
        }
        region = next.region;
        windowEndMillis = next.windowEndMillis;
        firstMillis = next.firstMillis;
        lastMillis = next.lastMillis;
        reads = next.reads;
        writes = next.writes;
        partition = next.partition;
        offset = next.offset;
        counts = next.counts;
        timed = next.timed;
        latencyMicros = next.latencyMicros;
    }

    private AccessSegment last() {
        AccessSegment segment = new AccessSegment(region, firstMillis, lastMillis, reads, writes, partition, offset);
        return timed > 0 || counts.known() > 0
                ? segment.with(new AccessSegment.Answers(timed, latencyMicros, counts))
                : segment;
    }

    /** Removes and returns all accesses, at least one. */
    CustomerInput.Accesses take() {
        List<AccessSegment> segments = earlier;
        if (segments.isEmpty()) {
            segments = List.of(last());
        } else {
            segments.add(last());
        }
        earlier = List.of();
        reads = 0;
        writes = 0;
        return new CustomerInput.Accesses(customerId, itemId, segments, timeToLiveMillis);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ItemAccesses that && customerId.equals(that.customerId) && itemId.equals(that.itemId);
    }

    @Override
    public int hashCode() {
        return 31 * customerId.hashCode() + itemId.hashCode();
    }
}
