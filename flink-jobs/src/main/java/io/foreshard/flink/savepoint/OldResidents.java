package io.foreshard.flink.savepoint;

import io.foreshard.flink.state.Compression;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;

/** Unpacks the resident items that the planners of the releases 0.3 and 0.4 have compressed. Their head has the time of their news, but no home. Pure functions. */
public final class OldResidents {

    /** The first byte of an item that release 0.3 has compressed with Deflate (RFC 1951). */
    private static final byte DEFLATED = 0x40;

    /** The first byte of an item that release 0.4 has compressed with LZ4. */
    private static final byte WITHOUT_HOME = 0x41;

    private static final int HEAD_BYTES = 1 + Long.BYTES;

    private OldResidents() {}

    public static boolean isOne(byte[] bytes) {
        return bytes.length > HEAD_BYTES && (bytes[0] == DEFLATED || bytes[0] == WITHOUT_HOME);
    }

    /** Returns the present bytes of the {@code PlannedItem} in such a resident. */
    public static byte[] unpack(byte[] bytes) throws IOException {
        return OldPlannedItems.toPresent(
                bytes[0] == DEFLATED ? inflate(bytes) : Compression.decompress(bytes, HEAD_BYTES));
    }

    private static byte[] inflate(byte[] bytes) throws IOException {
        Inflater inflater = new Inflater(true);
        // Without a header, an Inflater may need one byte beyond the data.
        byte[] padded = Arrays.copyOfRange(bytes, HEAD_BYTES, bytes.length + 1);
        try (InflaterInputStream in = new InflaterInputStream(new ByteArrayInputStream(padded), inflater)) {
            return in.readAllBytes();
        } finally {
            inflater.end();
        }
    }
}
