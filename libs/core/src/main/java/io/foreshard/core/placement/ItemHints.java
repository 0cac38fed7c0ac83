package io.foreshard.core.placement;

import io.foreshard.core.Region;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Watches whether the hints for one item come true, one at a time. Times are event time. Not thread-safe. */
final class ItemHints {

    private static final int REMEMBERED = 8;

    /** A group is the number of remembered hints that have come true. */
    static final int GROUPS = REMEMBERED + 1;

    /** One bit per outcome, with the latest in the lowest. */
    private int outcomes;

    private @Nullable Region watched;
    private long fromMillis;
    private long untilMillis;
    private boolean hasComeTrue;

    int group() {
        return Integer.bitCount(outcomes);
    }

    /** Begins to watch a hint, unless an earlier one is still open. */
    void watch(Region region, long from, long until) {
        if (watched == null) {
            watched = region;
            fromMillis = from;
            untilMillis = until;
            hasComeTrue = false;
        }
    }

    /** A run has begun. A region that is in a run gets no hint, so the hinted access always begins one. */
    void accessed(Region region, long millis) {
        hasComeTrue |= region.equals(watched) && millis >= fromMillis && millis < untilMillis;
    }

    /** Books the hint once its time is over. To book a success earlier would make the latest outcomes look too good. */
    void settle(HintOutcomes all, long nowMillis) {
        if (watched != null && nowMillis >= untilMillis) {
            all.book(group(), hasComeTrue);
            outcomes = (outcomes << 1 | (hasComeTrue ? 1 : 0)) & ((1 << REMEMBERED) - 1);
            watched = null;
        }
    }

    void writeTo(DataOutput out) throws IOException {
        out.writeByte(outcomes);
        StateBytes.writeOptional(out, watched);
        if (watched != null) {
            out.writeLong(fromMillis);
            out.writeLong(untilMillis);
            out.writeBoolean(hasComeTrue);
        }
    }

    void readFrom(DataInput in) throws IOException {
        outcomes = in.readUnsignedByte();
        watched = StateBytes.readOptional(in);
        if (watched != null) {
            fromMillis = in.readLong();
            untilMillis = in.readLong();
            hasComeTrue = in.readBoolean();
        }
    }
}
