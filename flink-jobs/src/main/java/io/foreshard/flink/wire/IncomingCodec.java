package io.foreshard.flink.wire;

import io.foreshard.schemas.codec.RejectionReason;
import java.io.IOException;
import org.apache.avro.specific.SpecificRecord;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputView;
import org.apache.flink.types.StringValue;
import org.jspecify.annotations.Nullable;

/** {@link Incoming} records between operators, in case the chain behind a source is broken. */
public record IncomingCodec<T extends SpecificRecord>(ReceivedCodec<T> received) implements ValueCodec<Incoming<T>> {

    @Override
    public void write(Incoming<T> incoming, DataOutputView out) throws IOException {
        received.write(incoming.received(), out);
        WireBytes.writeNullable(incoming.bytesOrNull(), out);
        Incoming.Rejection rejection = incoming.rejectionOrNull();
        out.writeBoolean(rejection != null);
        if (rejection != null) {
            out.writeUTF(rejection.reason().name());
            out.writeUTF(rejection.detail());
        }
        StringValue.writeString(incoming.regionOrNull(), out);
        out.writeBoolean(incoming.isExcluded());
    }

    @Override
    public Incoming<T> read(DataInputView in) throws IOException {
        Received<T> read = received.read(in);
        byte[] bytes = WireBytes.readNullable(in);
        return new Incoming<>(
                read, bytes, in.readBoolean() ? readRejection(in) : null, StringValue.readString(in), in.readBoolean());
    }

    private static Incoming.@Nullable Rejection readRejection(DataInputView in) throws IOException {
        return new Incoming.Rejection(RejectionReason.valueOf(in.readUTF()), in.readUTF());
    }
}
