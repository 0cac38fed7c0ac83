package io.foreshard.flink.analyzer;

import io.foreshard.flink.wire.ValueCodec;
import io.foreshard.flink.wire.ValueType;
import java.io.IOException;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputView;

/**
 * An item is due at another time than before. Immutable.
 *
 * @param fromMillis {@link CustomerAgenda#NO_TIMER} if the item is new
 * @param toMillis {@link CustomerAgenda#NO_TIMER} if it is forgotten
 */
record DueChange(String itemId, long fromMillis, long toMillis) {

    static final ValueType<DueChange> TYPE = ValueType.of(DueChange.class, new Codec());

    private record Codec() implements ValueCodec<DueChange> {

        private static final long serialVersionUID = 1L;

        @Override
        public void write(DueChange change, DataOutputView out) throws IOException {
            out.writeUTF(change.itemId);
            out.writeLong(change.fromMillis);
            out.writeLong(change.toMillis);
        }

        @Override
        public DueChange read(DataInputView in) throws IOException {
            return new DueChange(in.readUTF(), in.readLong(), in.readLong());
        }
    }
}
