package io.foreshard.flink.planner;

import io.foreshard.flink.savepoint.OldPlannedItems;
import io.foreshard.flink.savepoint.OldResidents;
import io.foreshard.flink.wire.ChangingStateSerializer;
import java.io.IOException;
import org.apache.flink.api.common.typeutils.SimpleTypeSerializerSnapshot;
import org.apache.flink.api.common.typeutils.TypeSerializerSnapshot;

/** Writes the planner's items to Flink's state. Savepoints name this class. */
final class PlannedItemSerializer extends ChangingStateSerializer<StoredItem> {

    private static final long serialVersionUID = 1L;

    @Override
    protected byte[] toBytes(StoredItem item) throws IOException {
        return item.toBytes();
    }

    @Override
    protected StoredItem fromBytes(byte[] bytes) throws IOException {
        return OldResidents.isOne(bytes)
                ? StoredItem.of(PlannedItem.fromBytes(OldResidents.unpack(bytes)))
                : StoredItem.fromBytes(OldPlannedItems.toPresent(bytes));
    }

    @Override
    public TypeSerializerSnapshot<StoredItem> snapshotConfiguration() {
        return new Snapshot();
    }

    /** What Flink keeps beside the state; the bytes carry their version themselves. */
    public static final class Snapshot extends SimpleTypeSerializerSnapshot<StoredItem> {
        public Snapshot() {
            super(PlannedItemSerializer::new);
        }
    }
}
