package io.foreshard.flink.planner;

import io.foreshard.core.placement.ItemPlacement;
import io.foreshard.core.placement.StayBook;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * One item as the job keeps it: its placement, how far its event time has come, when it is due next, and the pending
 * request. Not thread-safe.
 */
final class PlannedItem {

    private static final int VERSION = 3;

    /** The version before, whose books have no forecast. */
    private static final int WITHOUT_FORECAST = 2;

    private static final long NO_TICK = Long.MAX_VALUE;
    private static final String NO_REQUEST = "";

    private final ItemPlacement placement;
    private final StayBook book;
    private long nowMillis;
    private long newsMillis;
    private long tickMillis = NO_TICK;
    private String requestId = NO_REQUEST;
    private double predictedMillis;

    PlannedItem(ItemPlacement placement, Instant now) {
        this(placement, new StayBook(placement.homeRegion(), now), now);
    }

    private PlannedItem(ItemPlacement placement, StayBook book, Instant now) {
        this.placement = placement;
        this.book = book;
        this.nowMillis = now.toEpochMilli();
        this.newsMillis = nowMillis;
    }

    ItemPlacement placement() {
        return placement;
    }

    /** What the item's stays have brought. */
    StayBook book() {
        return book;
    }

    /** Event time of the item, which never goes back. */
    Instant advance(long eventMillis) {
        nowMillis = Math.max(nowMillis, eventMillis);
        return Instant.ofEpochMilli(nowMillis);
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
    void requested(String id, double benefitMillis) {
        requestId = id;
        predictedMillis = benefitMillis;
    }

    /** What the move that is asked for is expected to save; 0 if none is. */
    double predictedMillis() {
        return predictedMillis;
    }

    boolean waitsFor(String id) {
        return requestId.equals(id);
    }

    void answered() {
        requestId = NO_REQUEST;
        predictedMillis = 0;
    }

    /** The next event time at which something is due. */
    long wakeAt(Duration timeToLive) {
        return Math.min(tickMillis, newsMillis + timeToLive.toMillis());
    }

    byte[] toBytes() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(4096);
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeByte(VERSION);
        out.writeLong(nowMillis);
        out.writeLong(newsMillis);
        out.writeLong(tickMillis);
        out.writeUTF(requestId);
        out.writeDouble(predictedMillis);
        book.writeTo(out);
        out.write(placement.toBytes());
        return bytes.toByteArray();
    }

    /** @throws IllegalArgumentException if the bytes are cut off or of an unknown version */
    static PlannedItem fromBytes(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            int version = in.readByte();
            if (version != VERSION && version != WITHOUT_FORECAST) {
                throw new IllegalArgumentException("planned item of version " + version + ": expected " + VERSION);
            }
            long now = in.readLong();
            long news = in.readLong();
            long tick = in.readLong();
            String request = in.readUTF();
            double predicted = in.readDouble();
            StayBook book = StayBook.readFrom(in, version != WITHOUT_FORECAST);
            PlannedItem item =
                    new PlannedItem(ItemPlacement.fromBytes(in.readAllBytes()), book, Instant.ofEpochMilli(now));
            item.newsMillis = news;
            item.tickMillis = tick;
            item.requestId = request;
            item.predictedMillis = predicted;
            return item;
        } catch (IOException e) {
            throw new IllegalArgumentException("planned item of " + bytes.length + " bytes is cut off", e);
        }
    }
}
