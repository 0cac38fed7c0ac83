package io.foreshard.flink.analyzer;

import io.foreshard.analysis.AccessSegment;
import io.foreshard.core.mobility.AnswerCounts;
import io.foreshard.flink.wire.RecordType;
import io.foreshard.flink.wire.ValueCodec;
import io.foreshard.flink.wire.ValueType;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.ShardMapChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputView;

/** {@link CustomerInput}s on their way to the instance of their customer. */
record CustomerInputCodec() implements ValueCodec<CustomerInput> {

    static final ValueType<CustomerInput> TYPE = ValueType.of(CustomerInput.class, new CustomerInputCodec());

    /** In place of a number of segments, which is at least one. */
    private static final int MAP_CHANGE = 0;

    private static final int QUERY = -1;

    private static final TypeSerializer<CustomerQuery> QUERIES =
            RecordType.ofRecord(CustomerQuery.class).serializer();

    private static final TypeSerializer<ShardMapChange> CHANGES =
            RecordType.ofRecord(ShardMapChange.class).serializer();

    @Override
    public void write(CustomerInput input, DataOutputView out) throws IOException {
        if (input instanceof CustomerInput.Accesses accesses) {
            out.writeInt(accesses.segments().size());
            out.writeUTF(accesses.customerId());
            out.writeUTF(accesses.itemId());
            out.writeLong(accesses.timeToLiveMillis());
            String region = "";
            for (AccessSegment segment : accesses.segments()) {
                segment.writeAfter(region, out);
                writeAnswers(segment.answers(), out);
                region = segment.region();
            }
        } else if (input instanceof CustomerInput.MapChange change) {
            out.writeInt(MAP_CHANGE);
            out.writeUTF(change.customerId());
            CHANGES.serialize(change.change(), out);
        } else if (input instanceof CustomerInput.Query query) {
            out.writeInt(QUERY);
            QUERIES.serialize(query.query(), out);
        }
    }

    @Override
    public CustomerInput read(DataInputView in) throws IOException {
        int segments = in.readInt();
        if (segments == QUERY) {
            return new CustomerInput.Query(QUERIES.deserialize(in));
        }
        String customerId = in.readUTF();
        if (segments == MAP_CHANGE) {
            return new CustomerInput.MapChange(customerId, CHANGES.deserialize(in));
        }
        String itemId = in.readUTF();
        long timeToLiveMillis = in.readLong();
        List<AccessSegment> read = new ArrayList<>(segments);
        String region = "";
        for (int i = 0; i < segments; i++) {
            AccessSegment segment = readAnswers(AccessSegment.readAfter(region, in), in);
            read.add(segment);
            region = segment.region();
        }
        return new CustomerInput.Accesses(customerId, itemId, read, timeToLiveMillis);
    }

    private static void writeAnswers(AccessSegment.Answers answers, DataOutputView out) throws IOException {
        boolean known = !answers.equals(AccessSegment.Answers.UNKNOWN);
        out.writeBoolean(known);
        if (known) {
            out.writeInt(answers.timed());
            out.writeLong(answers.latencyMicros());
            answers.counts().writeTo(out);
        }
    }

    private static AccessSegment readAnswers(AccessSegment segment, DataInputView in) throws IOException {
        return in.readBoolean()
                ? segment.with(new AccessSegment.Answers(in.readInt(), in.readLong(), AnswerCounts.readFrom(in)))
                : segment;
    }
}
