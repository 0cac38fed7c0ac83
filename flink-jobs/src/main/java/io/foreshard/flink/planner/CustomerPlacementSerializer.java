package io.foreshard.flink.planner;

import io.foreshard.core.placement.CustomerPlacement;
import io.foreshard.flink.wire.ChangingStateSerializer;
import org.apache.flink.api.common.typeutils.SimpleTypeSerializerSnapshot;
import org.apache.flink.api.common.typeutils.TypeSerializerSnapshot;

/** Writes the planner's customers to Flink's state. Savepoints name this class. */
final class CustomerPlacementSerializer extends ChangingStateSerializer<CustomerPlacement> {

    private static final long serialVersionUID = 1L;

    @Override
    protected byte[] toBytes(CustomerPlacement customer) {
        return customer.toBytes();
    }

    @Override
    protected CustomerPlacement fromBytes(byte[] bytes) {
        return CustomerPlacement.fromBytes(bytes);
    }

    @Override
    public TypeSerializerSnapshot<CustomerPlacement> snapshotConfiguration() {
        return new Snapshot();
    }

    /** What Flink keeps beside the state; the bytes carry their version themselves. */
    public static final class Snapshot extends SimpleTypeSerializerSnapshot<CustomerPlacement> {

        public Snapshot() {
            super(CustomerPlacementSerializer::new);
        }
    }
}
