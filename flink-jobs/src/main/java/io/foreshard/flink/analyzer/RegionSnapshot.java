package io.foreshard.flink.analyzer;

import io.foreshard.flink.wire.ValueCodec;
import io.foreshard.flink.wire.ValueType;
import java.io.IOException;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputView;

/** What one parallel instance has learnt of a region, in a checkpoint. Immutable. */
@SuppressWarnings("ArrayRecordComponent") // passed through, never compared
record RegionSnapshot(String region, int instance, byte[] bytes) {

    static final ValueType<RegionSnapshot> TYPE = ValueType.of(RegionSnapshot.class, new Codec());

    private record Codec() implements ValueCodec<RegionSnapshot> {

        private static final long serialVersionUID = -1855586076525763539L;

        @Override
        public void write(RegionSnapshot snapshot, DataOutputView out) throws IOException {
            out.writeUTF(snapshot.region);
            out.writeInt(snapshot.instance);
            out.writeInt(snapshot.bytes.length);
            out.write(snapshot.bytes);
        }

        @Override
        public RegionSnapshot read(DataInputView in) throws IOException {
            String region = in.readUTF();
            int instance = in.readInt();
            byte[] bytes = new byte[in.readInt()];
            in.readFully(bytes);
            return new RegionSnapshot(region, instance, bytes);
        }
    }
}
