package io.foreshard.core.placement;

import io.foreshard.core.Region;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The move in flight of one item, its cooldown, and the prefetches already hinted. */
final class MoveState {

    /** After a move has failed, the next one waits this long, and twice as long after each further failure. */
    private static final long FIRST_RETRY_MILLIS = 5_000;

    /** The wait stops growing at about an hour and a half. */
    private static final int MAX_FAILURES = 11;

    private @Nullable Region pendingTarget;
    private long pendingUntil = PlacementTime.NEVER;
    /** When a move began that only its own work holds up. */
    private long startedAt = PlacementTime.NEVER;

    private long coolUntil = PlacementTime.NEVER;
    private int failures;
    private @Nullable Region hintedRegion;
    private long hintedUntil = PlacementTime.NEVER;

    Optional<Region> pendingTarget(long nowMillis) {
        return nowMillis < pendingUntil ? Optional.ofNullable(pendingTarget) : Optional.empty();
    }

    /** A move was decided that waits for nothing but its own work. Without an outcome by the deadline it counts as failed. */
    void begin(Region target, long nowMillis, long deadlineMillis) {
        pendingTarget = target;
        pendingUntil = deadlineMillis;
        startedAt = nowMillis;
    }

    /** A move was decided that waits for the first access at its target. */
    void beginOnProbation(Region target, long deadlineMillis) {
        begin(target, PlacementTime.NEVER, deadlineMillis);
    }

    /** Returns whether the latest move was decided on probation. */
    boolean isOnProbation() {
        return startedAt == PlacementTime.NEVER;
    }

    /** Returns whether the latest move was decided on probation for this region, and has had no outcome. Its deadline may have passed. */
    boolean awaitsConfirmation(Region target) {
        return target.equals(pendingTarget) && isOnProbation();
    }

    /** How long the move to this region has taken until now, if it is under way and waits for nothing. */
    OptionalLong millisUnderWay(Region target, long nowMillis) {
        return target.equals(pendingTarget) && startedAt != PlacementTime.NEVER
                ? OptionalLong.of(Math.max(0, nowMillis - startedAt))
                : OptionalLong.empty();
    }

    long pendingUntil() {
        return pendingUntil;
    }

    /** The item has moved, so the wait after earlier failures is over. */
    void succeed(long coolUntilMillis) {
        pendingTarget = null;
        coolUntil = failures > 0 ? coolUntilMillis : Math.max(coolUntil, coolUntilMillis);
        failures = 0;
    }

    void fail(long nowMillis, long cooldownMillis) {
        pendingTarget = null;
        failures = Math.min(MAX_FAILURES, failures + 1);
        coolUntil = Math.max(coolUntil, nowMillis + Math.max(cooldownMillis, FIRST_RETRY_MILLIS << (failures - 1)));
    }

    /** Returns whether the latest move was refused or aborted. */
    boolean hasFailed() {
        return failures > 0;
    }

    void withdraw() {
        pendingTarget = null;
    }

    void withdrawHint() {
        hintedRegion = null;
    }

    long coolUntil() {
        return coolUntil;
    }

    boolean hinted(Region region, long nowMillis) {
        return region.equals(hintedRegion) && nowMillis < hintedUntil;
    }

    void hint(Region region, long untilMillis) {
        hintedRegion = region;
        hintedUntil = untilMillis;
    }

    void writeTo(DataOutput out) throws IOException {
        StateBytes.writeOptional(out, pendingTarget);
        out.writeLong(pendingUntil);
        out.writeLong(startedAt);
        out.writeLong(coolUntil);
        StateBytes.writeOptional(out, hintedRegion);
        out.writeLong(hintedUntil);
        out.writeByte(failures);
    }

    void readFrom(DataInput in) throws IOException {
        pendingTarget = StateBytes.readOptional(in);
        pendingUntil = in.readLong();
        startedAt = in.readLong();
        coolUntil = in.readLong();
        hintedRegion = StateBytes.readOptional(in);
        hintedUntil = in.readLong();
        failures = in.readUnsignedByte();
    }
}
