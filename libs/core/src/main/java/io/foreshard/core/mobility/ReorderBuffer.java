package io.foreshard.core.mobility;

import io.foreshard.core.Region;
import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Holds back the latest accesses of an item that several regions use at once, and gives them out in the order of time.
 *
 * <p>Each region has its own shipper. If the shippers send in batches, the end of each batch looks like a visit, because the other regions' accesses of those
 * seconds have not arrived yet. An item that followed such visits would commute. So once two regions' accesses have overlapped, the item's accesses wait for
 * twice as long as the late ones were late. The buffer ends when that time has passed without another overlap.
 *
 * <p>It keeps one {@link Run} per region, so its size does not depend on the traffic. Not thread-safe.
 */
final class ReorderBuffer {

    /** No access is waited for that is later than this. Otherwise a shipper that repeats old lines would delay the next real move by their age. */
    static final long MAX_LATENESS_MILLIS = 60_000;

    /** Two busy regions alternate thousands of times per second. The planner learns as much from this many changes at once, so the others are left out. */
    private static final int MAX_PARTS = 64;

    private final SortedMap<Region, Run> held = new TreeMap<>();
    private long delayMillis;
    private long endMillis;

    /**
     * Notes that accesses have overlapped with those of another region.
     *
     * @param latestMillis the event time of the item's latest access
     * @param latenessMillis how much older the late accesses were
     */
    void prolong(long latestMillis, long latenessMillis) {
        delayMillis = Math.max(delayMillis, 2 * Math.min(latenessMillis, MAX_LATENESS_MILLIS));
        endMillis = latestMillis + delayMillis;
    }

    /** Returns whether no overlap has been seen for so long that accesses need not wait any more. */
    boolean isOver(long nowMillis) {
        return nowMillis >= endMillis;
    }

    boolean overlaps(Run accesses) {
        return held.values().stream().anyMatch(accesses::overlaps);
    }

    /** Returns the event time of the latest access that is held, or {@code Long.MIN_VALUE}. */
    long latestMillis() {
        return held.values().stream().mapToLong(Run::lastMillis).max().orElse(Long.MIN_VALUE);
    }

    void add(Run accesses) {
        held.merge(
                accesses.region(),
                accesses,
                (one, other) -> one.startMillis() <= other.startMillis() ? one.extended(other) : other.extended(one));
    }

    /** Removes the accesses that have waited long enough, or all if the buffer is over, and returns them in the order of time. */
    List<Run> release(long nowMillis) {
        long dueMillis = isOver(nowMillis) ? Math.max(nowMillis, latestMillis()) : nowMillis - delayMillis;
        List<Run> parts = new ArrayList<>();
        while (!held.isEmpty() && parts.size() < MAX_PARTS) {
            List<Run> byStart = held.values().stream()
                    .sorted(Comparator.comparingLong(Run::startMillis))
                    .toList();
            Run first = byStart.get(0);
            if (first.startMillis() > dueMillis) {
                return parts;
            }
            long untilMillis = byStart.size() == 1
                    ? dueMillis
                    : Math.min(dueMillis, byStart.get(1).startMillis());
            first.upTo(untilMillis).ifPresent(parts::add);
            removeUpTo(first, untilMillis);
        }
        List.copyOf(held.values()).forEach(accesses -> removeUpTo(accesses, dueMillis));
        return parts;
    }

    private void removeUpTo(Run accesses, long millis) {
        if (accesses.startMillis() <= millis) {
            held.remove(accesses.region());
            accesses.after(millis).ifPresent(this::add);
        }
    }

    void writeTo(PackedOutput out) {
        out.varint(delayMillis);
        out.signedVarint(endMillis);
        out.varint(held.size());
        held.values().forEach(accesses -> accesses.writeTo(out));
    }

    static ReorderBuffer readFrom(PackedInput in) {
        ReorderBuffer buffer = new ReorderBuffer();
        buffer.delayMillis = in.varint();
        buffer.endMillis = in.signedVarint();
        for (int left = in.count(ItemState.MAX_REGIONS); left > 0; left--) {
            buffer.add(Run.readFrom(in));
        }
        return buffer;
    }
}
