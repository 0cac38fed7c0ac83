package io.foreshard.flink.savepoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.schemas.codec.RecordCodec;
import java.io.DataInput;
import java.io.IOException;
import org.apache.avro.specific.SpecificRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;

/** Reads the records in flight that an unaligned checkpoint of release 0.6 or earlier holds with their Kafka headers. Those become fields. Stateless. */
public final class RecordsInFlight {

    /** This stands before each header, where a record has its length. */
    private static final int HEADER_MARKER = Integer.MIN_VALUE;

    private RecordsInFlight() {}

    public static boolean beginsWithHeader(int firstInt) {
        return firstInt == HEADER_MARKER;
    }

    /** Reads the headers and the record, after the first marker. */
    public static <T extends SpecificRecord> T read(DataInput in, RecordCodec<T> codec) throws IOException {
        RecordHeaders headers = new RecordHeaders();
        int markerOrLength = HEADER_MARKER;
        while (markerOrLength == HEADER_MARKER) {
            headers.add(in.readUTF(), in.readUTF().getBytes(UTF_8));
            markerOrLength = in.readInt();
        }
        byte[] record = new byte[markerOrLength];
        in.readFully(record);
        return codec.tryDecode(record, headers).orElseThrow();
    }
}
