package io.foreshard.core.placement.ledger;

import io.foreshard.core.placement.PlacementTime;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/** Remembers which reason for staying was last published for one item, so that a reason is published when it changes and not at every access. Not thread-safe. */
public final class StayReasons {

    /** The reason of an item that several regions use at once can change many times per second. */
    static final long MIN_INTERVAL_MILLIS = 60_000;

    private static final int NONE = 0;

    /** A hash of the reason without its figures. */
    private int published = NONE;

    private long publishedMillis = PlacementTime.NEVER;

    /** @param key the reason without the figures that change with every access */
    public boolean isNews(String key) {
        return key.hashCode() != published;
    }

    /** Returns the event time from which another reason may be published. */
    public long nextMillis() {
        return publishedMillis + MIN_INTERVAL_MILLIS;
    }

    public void publish(String key, long nowMillis) {
        published = key.hashCode();
        publishedMillis = nowMillis;
    }

    /** The published reason no longer holds, or it did not get out. */
    public void clear() {
        published = NONE;
    }

    /** Makes any reason news that may be published at once. */
    public void reset() {
        published = NONE;
        publishedMillis = PlacementTime.NEVER;
    }

    public void writeTo(DataOutput out) throws IOException {
        out.writeInt(published);
        out.writeLong(publishedMillis);
    }

    public void readFrom(DataInput in) throws IOException {
        published = in.readInt();
        publishedMillis = in.readLong();
    }
}
