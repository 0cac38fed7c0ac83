package io.foreshard.flink.analyzer;

import io.foreshard.core.mobility.ItemModels;
import io.foreshard.flink.wire.ChangingStateSerializer;
import org.apache.flink.api.common.typeutils.SimpleTypeSerializerSnapshot;
import org.apache.flink.api.common.typeutils.TypeSerializerSnapshot;

/** {@link ItemModels} in Flink's state. */
final class ItemModelsSerializer extends ChangingStateSerializer<ItemModels> {

    private static final long serialVersionUID = 1L;

    @Override
    protected byte[] toBytes(ItemModels models) {
        return models.toBytes();
    }

    @Override
    protected ItemModels fromBytes(byte[] bytes) {
        return ItemModels.fromBytes(bytes);
    }

    @Override
    public TypeSerializerSnapshot<ItemModels> snapshotConfiguration() {
        return new Snapshot();
    }

    /** What Flink keeps beside the state; the bytes carry their version themselves. */
    public static final class Snapshot extends SimpleTypeSerializerSnapshot<ItemModels> {
        public Snapshot() {
            super(ItemModelsSerializer::new);
        }
    }
}
