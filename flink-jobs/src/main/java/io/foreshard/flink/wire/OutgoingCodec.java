package io.foreshard.flink.wire;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.avro.specific.SpecificRecord;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputView;

/**
 * {@link Outgoing} records of one kind between operators.
 *
 * <p>An unaligned checkpoint holds the records that were in flight, without naming their serializer. A record without headers therefore has the same bytes
 * as under {@link RecordType}, so that a stream can change from that type to this one. Each header precedes the record, behind a marker that is no length.
 */
public final class OutgoingCodec<T extends SpecificRecord> implements ValueCodec<Outgoing<T>> {

    private static final long serialVersionUID = 1L;
    private static final int HEADER_MARKER = Integer.MIN_VALUE;

    private final RecordTypeSerializer<T> records;

    public OutgoingCodec(Class<T> type) {
        this.records = new RecordTypeSerializer<>(type);
    }

    /** Returns Flink's view of {@code Outgoing<T>}. */
    public static <T extends SpecificRecord> ValueType<Outgoing<T>> typeOf(Class<T> type) {
        return ValueType.of(Outgoing.class, new OutgoingCodec<>(type));
    }

    @Override
    public void write(Outgoing<T> outgoing, DataOutputView out) throws IOException {
        for (Map.Entry<String, String> header : outgoing.headers().entrySet()) {
            out.writeInt(HEADER_MARKER);
            out.writeUTF(header.getKey());
            out.writeUTF(header.getValue());
        }
        records.serialize(outgoing.value(), out);
    }

    @Override
    public Outgoing<T> read(DataInputView in) throws IOException {
        Map<String, String> headers = new HashMap<>();
        int markerOrLength = in.readInt();
        while (markerOrLength == HEADER_MARKER) {
            headers.put(in.readUTF(), in.readUTF());
            markerOrLength = in.readInt();
        }
        return new Outgoing<>(records.codec().decode(WireBytes.readFully(markerOrLength, in)), headers);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof OutgoingCodec<?> that && that.records.equals(records);
    }

    @Override
    public int hashCode() {
        return records.hashCode();
    }
}
