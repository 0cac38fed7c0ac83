package io.foreshard.flink.planner;

import io.foreshard.core.StableHash;
import io.foreshard.core.placement.ItemPlacement;
import io.foreshard.flink.savepoint.OldPlannedItems;
import io.foreshard.flink.state.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * An item in Flink's state. Most items are only ever used from the region of their home. Nearly all that the planner keeps of them is still at its first
 * value, and they are rarely looked at, so they are compressed, also on the heap.
 */
sealed interface StoredItem {
    /** The first byte of a compressed item. Those of {@link PlannedItem#toBytes} are its versions, and stay far below this one. */
    byte COMPRESSED = 0x42;

    /** Returns the item, which has to be stored again if it is changed. */
    PlannedItem open();

    /** Returns the event time of the latest news of an access. */
    long newsMillis();

    /** Returns the next event time at which something is due. */
    long wakeAt(Duration timeToLive);

    byte[] toBytes() throws IOException;

    static StoredItem of(PlannedItem item) throws IOException {
        if (!item.isResident()) {
            return new Whole(item);
        }
        byte[] compressed = Compression.compress(item.toBytes());
        ItemPlacement placement = item.placement();
        return new Compressed(ByteBuffer.allocate(Compressed.HEAD_BYTES + compressed.length)
                .put(COMPRESSED)
                .putLong(item.newsMillis())
                .putLong(Compressed.hashOfHome(
                        placement.homeRegion().name(), placement.home().epoch()))
                .put(compressed)
                .array());
    }

    static StoredItem fromBytes(byte[] bytes) {
        return bytes.length > Compressed.HEAD_BYTES && bytes[0] == COMPRESSED
                ? new Compressed(bytes)
                : new Whole(PlannedItem.fromBytes(bytes));
    }

    /** An item that may move. */
    record Whole(PlannedItem item) implements StoredItem {
        @Override
        public PlannedItem open() {
            return item;
        }

        @Override
        public long newsMillis() {
            return item.newsMillis();
        }

        @Override
        public long wakeAt(Duration timeToLive) {
            return item.wakeAt(timeToLive);
        }

        @Override
        public byte[] toBytes() throws IOException {
            return item.toBytes();
        }
    }

    /** A resident item. The time of its news and a hash of its home stand in front, so that neither a sweep nor a score decompresses it. Immutable. */
    final class Compressed implements StoredItem {
        private static final int HOME_OFFSET = 1 + Long.BYTES;
        private static final int HEAD_BYTES = HOME_OFFSET + Long.BYTES;

        private final byte[] bytes;

        private Compressed(byte[] bytes) {
            this.bytes = bytes;
        }

        /** Two epochs of one region never collide. */
        private static long hashOfHome(String region, long epoch) {
            return StableHash.of(region) + epoch;
        }

        boolean isAt(String region, long epoch) {
            return ByteBuffer.wrap(bytes).getLong(HOME_OFFSET) == hashOfHome(region, epoch);
        }

        /** The serializer does not look into a resident, so its content is converted here. */
        @Override
        public PlannedItem open() {
            return PlannedItem.fromBytes(OldPlannedItems.toPresent(Compression.decompress(bytes, HEAD_BYTES)));
        }

        @Override
        public long newsMillis() {
            return ByteBuffer.wrap(bytes).getLong(1);
        }

        @Override
        public long wakeAt(Duration timeToLive) {
            return newsMillis() + timeToLive.toMillis();
        }

        @Override
        public byte[] toBytes() {
            return bytes;
        }
    }
}
