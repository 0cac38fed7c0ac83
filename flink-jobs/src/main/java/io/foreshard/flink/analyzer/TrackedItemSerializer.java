package io.foreshard.flink.analyzer;

import io.foreshard.analysis.TrackedItem;
import io.foreshard.analysis.savepoint.OldTrackedItems;
import io.foreshard.flink.wire.ChangingStateSerializer;
import java.io.IOException;
import org.apache.flink.api.common.typeutils.SimpleTypeSerializerSnapshot;
import org.apache.flink.api.common.typeutils.TypeSerializerSnapshot;

/** {@link TrackedItem} in Flink's state. */
final class TrackedItemSerializer extends ChangingStateSerializer<TrackedItem> {

    private static final long serialVersionUID = 1L;

    @Override
    protected byte[] toBytes(TrackedItem item) throws IOException {
        return item.toBytes();
    }

    @Override
    protected TrackedItem fromBytes(byte[] bytes) throws IOException {
        return TrackedItem.fromBytes(OldTrackedItems.toPresent(bytes));
    }

    @Override
    public TypeSerializerSnapshot<TrackedItem> snapshotConfiguration() {
        return new Snapshot();
    }

    /** What Flink keeps beside the state; the bytes carry their version themselves. */
    public static final class Snapshot extends SimpleTypeSerializerSnapshot<TrackedItem> {
        public Snapshot() {
            super(TrackedItemSerializer::new);
        }
    }
}
