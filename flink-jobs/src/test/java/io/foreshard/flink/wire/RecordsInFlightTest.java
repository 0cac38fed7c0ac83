package io.foreshard.flink.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.schemas.AccessAnomaly;
import java.io.IOException;
import java.util.Base64;
import org.apache.flink.core.memory.DataInputDeserializer;
import org.apache.flink.core.memory.DataOutputSerializer;
import org.junit.jupiter.api.Test;

/** An unaligned checkpoint holds the records that were in flight, without naming their serializer. */
class RecordsInFlightTest {
    /** Release 0.6 has written this anomaly. */
    private static final byte[] ANOMALY = Base64.getDecoder()
            .decode(
                    "wwFYmAzFlVHjzWRzcGlrZTpwcm9maWxlfE5FV19SRUdJT058ZXUtd2VzdHxyMTc5OTE1MTY3OTM0NS43MwpzcGlrZQ5wcm9maWxlDmV1LXdlc3QG0N/f3NxogIL73txoAAAAAAAAXkAAAAAAwEzhPwAAAAAAAAAAAAAAAAAAAEAAPw6FX+j9PwA=");

    @Test
    void anAnomalyOfRelease06IsReadWithItsHeader() throws IOException {
        DataOutputSerializer written = new DataOutputSerializer(256);
        written.writeInt(Integer.MIN_VALUE);
        written.writeUTF("foreshard-evidence-since-ms");
        written.writeUTF("1799151679345");
        WireBytes.write(ANOMALY, written);
        DataInputDeserializer bytes = new DataInputDeserializer(written.getCopyOfBuffer());

        AccessAnomaly read =
                RecordType.ofRecord(AccessAnomaly.class).serializer().deserialize(bytes);

        assertEquals("spike", read.getCustomerId());
        assertEquals(1799151679345L, read.getEvidenceSince());
        assertEquals(0, bytes.available());
    }
}
