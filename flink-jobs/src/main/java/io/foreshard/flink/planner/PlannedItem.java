package io.foreshard.flink.planner;

import io.foreshard.core.Region;
import io.foreshard.core.placement.ItemPlacement;
import io.foreshard.core.placement.ledger.LatencySavings;
import io.foreshard.core.placement.ledger.StayCosts;
import io.foreshard.core.window.UnlockedStreams;
import io.foreshard.schemas.MigrationState;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One item as the job keeps it: its placement, how far its event time has come, when it is due next, the pending
 * request, and the latest advice. Not thread-safe.
 */
final class PlannedItem {

    private static final int VERSION = 7;

    private static final int USUAL_BYTES = 2048;
    private static final long NO_TICK = Long.MAX_VALUE;
    private static final long NOT_MOVED = Long.MIN_VALUE;

    private final ItemPlacement placement;
    private final StayCosts book;
    private LatencySavings waiting = new LatencySavings();
    private long nowMillis;
    private long newsMillis;
    private long homeLearnedMillis;
    private long tickMillis = NO_TICK;
    private OpenRequests requests = OpenRequests.NONE;
    private double predictedMillis;
    private long movedAtMillis = NOT_MOVED;
    private boolean imposed;
    private @Nullable Advised advised;

    /** The same move is not advised again before this event time. */
    private record Advised(Region target, long untilMillis) {

        void writeTo(DataOutput out) throws IOException {
            out.writeUTF(target.name());
            out.writeLong(untilMillis);
        }

        static Advised readFrom(DataInput in) throws IOException {
            return new Advised(new Region(in.readUTF()), in.readLong());
        }
    }

    PlannedItem(ItemPlacement placement, Instant now) {
        this(placement, new StayCosts(placement.homeRegion(), now), now);
    }

    private PlannedItem(ItemPlacement placement, StayCosts book, Instant now) {
        this.placement = placement;
        this.book = book;
        this.nowMillis = now.toEpochMilli();
        this.newsMillis = nowMillis;
        this.homeLearnedMillis = nowMillis;
    }

    ItemPlacement placement() {
        return placement;
    }

    /** What the item's stays have brought. */
    StayCosts book() {
        return book;
    }

    LatencySavings waiting() {
        return waiting;
    }

    /** Event time of the item, which never goes back. */
    Instant advance(long eventMillis) {
        nowMillis = Math.max(nowMillis, eventMillis);
        return Instant.ofEpochMilli(nowMillis);
    }

    /** Returns what {@link #advance} would, and changes nothing. */
    Instant timeAt(long eventMillis) {
        return Instant.ofEpochMilli(Math.max(nowMillis, eventMillis));
    }

    /** Returns the event time of the latest news of an access. */
    long newsMillis() {
        return newsMillis;
    }

    /** Returns the event time at which the planner learned of the item's present home. */
    long homeLearnedMillis() {
        return homeLearnedMillis;
    }

    /** @param presentMillis the clock as event time, which is ahead of the item's time while the job catches up */
    void learnedHome(long presentMillis) {
        homeLearnedMillis = Math.max(nowMillis, presentMillis);
    }

    /** The item has just reached another region, which the planner has asked for or not. */
    void moved(boolean asked) {
        movedAtMillis = nowMillis;
        imposed = !asked;
        advised = null;
    }

    /** The item is in another region, and no move is known that has brought it there. */
    void forgetMove() {
        movedAtMillis = NOT_MOVED;
        imposed = false;
        advised = null;
    }

    Optional<Long> movedAtMillis() {
        return movedAtMillis == NOT_MOVED ? Optional.empty() : Optional.of(movedAtMillis);
    }

    /** Returns whether the latest move was that of an operator, a policy or an evacuation. */
    boolean wasImposed() {
        return imposed;
    }

    /** The item was accessed. */
    void accessed() {
        newsMillis = nowMillis;
    }

    void tickAt(Optional<Instant> tick) {
        tickMillis = tick.map(Instant::toEpochMilli).orElse(NO_TICK);
    }

    boolean expired(long eventMillis, Duration timeToLive) {
        return newsMillis + timeToLive.toMillis() <= eventMillis;
    }

    /** @param benefitMillis what the move is expected to save, its cost taken off */
    void requested(OpenRequests open, double benefitMillis) {
        requests = open;
        predictedMillis = benefitMillis;
        advised = null;
    }

    /** Takes the move that was just decided as advice, so that it is not pending. Returns whether the advice is worth an entry in the ledger. */
    boolean advise(Region target, Instant deadline) {
        placement.withdrawMove();
        if (advised != null && advised.target().equals(target) && nowMillis < advised.untilMillis()) {
            return false;
        }
        advised = new Advised(target, deadline.toEpochMilli());
        placement.withdrawReason();
        return true;
    }

    /** Returns the region of the latest advice, unless the item has moved or a move was requested since. */
    Optional<Region> advisedTarget() {
        return Optional.ofNullable(advised).map(Advised::target);
    }

    /** What the move that is asked for is expected to save; 0 if none is. */
    double predictedMillis() {
        return predictedMillis;
    }

    /** Returns the region of the move that was requested and has not ended. */
    Optional<Region> askedFor(Instant now) {
        return requests.isEmpty() ? Optional.empty() : placement.pendingTarget(now);
    }

    boolean waitsFor(String id) {
        return requests.ids().contains(id);
    }

    Optional<String> soleRequest() {
        return requests.sole();
    }

    /** Takes the last event of a request, and returns whether the move is over. Of two requests, the other one may still carry it out. */
    boolean answered(String id, MigrationState end) {
        requests = end == MigrationState.DONE ? OpenRequests.NONE : requests.without(id);
        if (requests.isEmpty()) {
            predictedMillis = 0;
        }
        return requests.isEmpty();
    }

    /** Returns whether only the region of its home has used the item, and nothing but its end is due. */
    boolean isResident() {
        return placement.isResident() && tickMillis == NO_TICK;
    }

    /** The next event time at which something is due. */
    long wakeAt(Duration timeToLive) {
        return Math.min(tickMillis, newsMillis + timeToLive.toMillis());
    }

    byte[] toBytes() throws IOException {
        ByteArrayOutputStream bytes = new UnlockedStreams.Output(USUAL_BYTES);
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeByte(VERSION);
        out.writeLong(nowMillis);
        out.writeLong(newsMillis);
        out.writeLong(tickMillis);
        out.writeUTF(requests.text());
        out.writeDouble(predictedMillis);
        out.writeLong(movedAtMillis);
        out.writeBoolean(imposed);
        book.writeTo(out);
        waiting.writeTo(out);
        out.writeBoolean(advised != null);
        if (advised != null) {
            advised.writeTo(out);
        }
        out.writeLong(homeLearnedMillis);
        out.write(placement.toBytes());
        return bytes.toByteArray();
    }

    /** @throws IllegalArgumentException if the bytes are cut off or of another version */
    static PlannedItem fromBytes(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new UnlockedStreams.Input(bytes))) {
            int version = in.readByte();
            if (version != VERSION) {
                throw new IllegalArgumentException("planned item of version " + version + ": expected " + VERSION);
            }
            long now = in.readLong();
            long news = in.readLong();
            long tick = in.readLong();
            String request = in.readUTF();
            double predicted = in.readDouble();
            long movedAt = in.readLong();
            boolean imposed = in.readBoolean();
            StayCosts book = StayCosts.readFrom(in);
            LatencySavings waiting = LatencySavings.readFrom(in);
            Advised advised = in.readBoolean() ? Advised.readFrom(in) : null;
            long homeLearned = in.readLong();
            PlannedItem item = new PlannedItem(
                    ItemPlacement.fromBytes(in.readNBytes(in.available())), book, Instant.ofEpochMilli(now));
            item.waiting = waiting;
            item.newsMillis = news;
            item.homeLearnedMillis = homeLearned;
            item.tickMillis = tick;
            item.requests = OpenRequests.parse(request);
            item.predictedMillis = predicted;
            item.movedAtMillis = movedAt;
            item.imposed = imposed;
            item.advised = advised;
            return item;
        } catch (IOException e) {
            throw new IllegalArgumentException("planned item of " + bytes.length + " bytes is cut off", e);
        }
    }
}
