package io.foreshard.flink.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.schemas.AccessEvent;
import java.io.IOException;
import org.apache.flink.api.common.serialization.SerializerConfigImpl;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.core.memory.DataInputDeserializer;
import org.apache.flink.core.memory.DataOutputSerializer;
import org.junit.jupiter.api.Test;

class OutgoingCodecTest {

    private final AccessEvent access = AccessEvent.newBuilder()
            .setCustomerId("alice")
            .setItemId("cart")
            .setRegion("eu-west")
            .setTimestamp(7)
            .build();
    private final TypeSerializer<Outgoing<AccessEvent>> serializer =
            OutgoingCodec.typeOf(AccessEvent.class).createSerializer(new SerializerConfigImpl());
    private final DataOutputSerializer written = new DataOutputSerializer(64);

    @Test
    void headersTravelWithTheirRecord() throws IOException {
        Outgoing<AccessEvent> sent = Outgoing.of(access).withHeader("a", "1").withHeader("b", "");
        serializer.serialize(sent, written);

        assertEquals(sent, readBack());
    }

    @Test
    void aBareRecordThatAnUnalignedCheckpointHasKeptIsReadWithoutHeaders() throws IOException {
        RecordType.ofRecord(AccessEvent.class).serializer().serialize(access, written);

        assertEquals(Outgoing.of(access), readBack());
    }

    private Outgoing<AccessEvent> readBack() throws IOException {
        DataInputDeserializer bytes = new DataInputDeserializer(written.getCopyOfBuffer());
        Outgoing<AccessEvent> read = serializer.deserialize(bytes);
        assertEquals(0, bytes.available());
        return read;
    }
}
