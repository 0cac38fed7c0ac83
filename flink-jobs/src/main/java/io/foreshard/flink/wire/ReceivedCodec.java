package io.foreshard.flink.wire;

import io.foreshard.schemas.codec.CopyHeader;
import java.io.IOException;
import org.apache.avro.specific.SpecificRecord;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputView;

/** {@link Received} records of one kind between operators. */
public final class ReceivedCodec<T extends SpecificRecord> implements ValueCodec<Received<T>> {

    private static final long serialVersionUID = -4509726450648071792L;

    private final RecordTypeSerializer<T> records;

    public ReceivedCodec(Class<T> type) {
        this.records = new RecordTypeSerializer<>(type);
    }

    /** Flink's view of {@code Received<T>}. */
    public static <T extends SpecificRecord> ValueType<Received<T>> typeOf(Class<T> type) {
        return ValueType.of(Received.class, new ReceivedCodec<>(type));
    }

    @Override
    public void write(Received<T> received, DataOutputView out) throws IOException {
        RecordPosition position = received.position();
        out.writeUTF(position.topic());
        out.writeInt(position.partition());
        out.writeLong(position.offset());
        out.writeLong(position.timestampMillis());
        WireBytes.writeNullable(received.keyOrNull(), out);
        out.writeLong(received.timeToLiveMillis());
        out.writeUTF(received.copy().name());

        T value = received.valueOrNull();
        out.writeBoolean(value != null);
        if (value != null) {
            records.serialize(value, out);
        }
    }

    @Override
    public Received<T> read(DataInputView in) throws IOException {
        RecordPosition position = new RecordPosition(in.readUTF(), in.readInt(), in.readLong(), in.readLong());
        byte[] key = WireBytes.readNullable(in);
        long timeToLiveMillis = in.readLong();
        CopyHeader copy = CopyHeader.valueOf(in.readUTF());

        return new Received<>(position, key, in.readBoolean() ? records.deserialize(in) : null, timeToLiveMillis, copy);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ReceivedCodec<?> that && that.records.equals(records);
    }

    @Override
    public int hashCode() {
        return records.hashCode();
    }
}
