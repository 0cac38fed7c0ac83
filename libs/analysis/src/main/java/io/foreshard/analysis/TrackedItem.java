package io.foreshard.analysis;

import static java.util.Objects.requireNonNull;

import io.foreshard.core.Region;
import io.foreshard.core.mobility.AnswerCounts;
import io.foreshard.core.mobility.AnswerTally;
import io.foreshard.core.mobility.ItemState;
import io.foreshard.core.mobility.LastScore;
import io.foreshard.core.window.UnlockedStreams;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All that is kept of one item: the core's state, the score that was published last, and accesses of a backlog that wait for the ends of their
 * windows. Changed in place.
 */
public final class TrackedItem {

    private static final int VERSION = 5;

    private static final int USUAL_BYTES = 256;

    public final ItemState state;

    /** Null before the first score. */
    @Nullable
    LastScore published;

    AnswerTally answers = AnswerTally.EMPTY;

    /** The reported anomalies whose figures may still change. */
    List<AnomalyFollower.Entry> followed = List.of();

    private List<AccessSegment> pending = new ArrayList<>(0);

    /** Null unless {@link FirstUseHomes} has asked for it. */
    private @Nullable FirstUse firstUse;

    private record FirstUse(Region region, long millis) {}

    public TrackedItem() {
        this(new ItemState(), null);
    }

    private TrackedItem(ItemState state, @Nullable LastScore published) {
        this.state = state;
        this.published = published;
    }

    public List<AccessSegment> pending() {
        return pending;
    }

    /** Whether the final figures of a reported anomaly are still to come. */
    public boolean hasOngoingAnomaly() {
        return followed.stream().anyMatch(entry -> !entry.anomaly().hasEnded());
    }

    /** Returns the region of the earliest access. An item that was counted under a shard map knows only its latest run, which then stands in. */
    Region rememberFirstUse() {
        FirstUse first = firstUse != null
                ? firstUse
                : state.currentRun()
                        .map(run -> new FirstUse(run.region(), run.startMillis()))
                        .orElse(null);
        for (AccessSegment segment : pending) {
            if (first == null || segment.firstMillis() < first.millis()) {
                first = new FirstUse(new Region(segment.region()), segment.firstMillis());
            }
        }
        firstUse = requireNonNull(first, "an item without accesses has no first use");
        return firstUse.region();
    }

    /** Removes the pending accesses before an event time and returns them in the order in which they came. */
    public List<AccessSegment> takePending(long beforeMillis) {
        List<AccessSegment> taken = pending;
        if (taken.isEmpty()) {
            return taken;
        }
        pending = new ArrayList<>(0);
        for (AccessSegment segment : taken) {
            if (segment.lastMillis() >= beforeMillis) {
                pending.add(segment);
            }
        }
        if (!pending.isEmpty()) {
            taken.removeIf(segment -> segment.lastMillis() >= beforeMillis);
        }
        return taken;
    }

    public byte[] toBytes() throws IOException {
        ByteArrayOutputStream bytes = new UnlockedStreams.Output(USUAL_BYTES);
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeByte(VERSION);
        AnomalyFollower.Entry.writeAll(followed, out);
        out.writeBoolean(firstUse != null);
        if (firstUse != null) {
            out.writeUTF(firstUse.region().name());
            out.writeLong(firstUse.millis());
        }
        LastScore last = published;
        out.writeBoolean(last != null);
        if (last != null) {
            last.write(out);
        }
        out.writeInt(pending.size());
        for (AccessSegment segment : pending) {
            segment.writeAfter("", out);
            segment.answers().counts().writeTo(out); // the latencies of a backlog are not used
        }
        answers.writeTo(out);
        out.write(state.toBytes());
        return bytes.toByteArray();
    }

    /** @throws IOException if the bytes are those of another version */
    public static TrackedItem fromBytes(byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new UnlockedStreams.Input(bytes));
        int version = in.readByte();
        if (version != VERSION) {
            throw new IOException("tracked item of version " + version + ": expected " + VERSION
                    + "; resume with the release that wrote the savepoint, or a later one");
        }
        List<AnomalyFollower.Entry> followed = AnomalyFollower.Entry.readAll(in);
        FirstUse firstUse = in.readBoolean() ? new FirstUse(new Region(in.readUTF()), in.readLong()) : null;
        LastScore published = in.readBoolean() ? LastScore.read(in) : null;
        int segments = in.readInt();
        List<AccessSegment> pending = new ArrayList<>(segments);
        for (int i = 0; i < segments; i++) {
            AccessSegment segment = AccessSegment.readAfter("", in);
            pending.add(segment.with(new AccessSegment.Answers(0, 0, AnswerCounts.readFrom(in))));
        }
        AnswerTally answers = AnswerTally.readFrom(in);
        TrackedItem item = new TrackedItem(ItemState.fromBytes(in.readNBytes(in.available())), published);
        item.pending = pending;
        item.answers = answers;
        item.followed = followed;
        item.firstUse = firstUse;
        return item;
    }
}
