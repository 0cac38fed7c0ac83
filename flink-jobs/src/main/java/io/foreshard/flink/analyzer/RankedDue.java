package io.foreshard.flink.analyzer;

import io.foreshard.analysis.Due;
import io.foreshard.flink.wire.ValueCodec;
import io.foreshard.flink.wire.ValueType;
import java.io.IOException;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputView;

/**
 * When an item of a large customer is due. Immutable.
 *
 * @param rank orders the customer's items by when they became known, since each state backend lists them in another order
 */
record RankedDue(Due due, long rank) {

    static final ValueType<RankedDue> TYPE = ValueType.of(RankedDue.class, new Codec());

    private record Codec() implements ValueCodec<RankedDue> {

        private static final long serialVersionUID = 1L;

        @Override
        public void write(RankedDue ranked, DataOutputView out) throws IOException {
            out.writeLong(ranked.due.millis());
            out.writeLong(ranked.due.lastAccessMillis());
            out.writeLong(ranked.due.forgetAtMillis());
            out.writeLong(ranked.rank);
        }

        @Override
        public RankedDue read(DataInputView in) throws IOException {
            return new RankedDue(new Due(in.readLong(), in.readLong(), in.readLong()), in.readLong());
        }
    }
}
