package io.foreshard.flink.planner;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import net.jpountz.lz4.LZ4CompressorWithLength;
import net.jpountz.lz4.LZ4DecompressorWithLength;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;

/** Compresses small values with LZ4. Its pure Java version is used, since a call of native code costs more than such a value does. Stateless. */
final class Compression {

    private static final LZ4CompressorWithLength COMPRESSOR =
            new LZ4CompressorWithLength(LZ4Factory.safeInstance().fastCompressor());
    private static final LZ4DecompressorWithLength DECOMPRESSOR =
            new LZ4DecompressorWithLength(LZ4Factory.safeInstance().safeDecompressor());

    private Compression() {}

    static byte[] compress(byte[] plain) {
        return COMPRESSOR.compress(plain);
    }

    /** @throws IllegalArgumentException if the bytes from the offset on are not what {@link #compress} has returned */
    static byte[] decompress(byte[] bytes, int offset) {
        try {
            return DECOMPRESSOR.decompress(bytes, offset, bytes.length - offset);
        } catch (LZ4Exception e) {
            throw damaged(bytes, e);
        }
    }

    /** Reads Deflate (RFC 1951), which release 0.3 has written. */
    static byte[] inflate(byte[] bytes, int offset) {
        Inflater inflater = new Inflater(true);
        // Without a header, an Inflater may need one byte beyond the data.
        byte[] padded = Arrays.copyOfRange(bytes, offset, bytes.length + 1);
        try (InflaterInputStream in = new InflaterInputStream(new ByteArrayInputStream(padded), inflater)) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw damaged(bytes, e);
        } finally {
            inflater.end();
        }
    }

    private static IllegalArgumentException damaged(byte[] bytes, Exception cause) {
        return new IllegalArgumentException("a compressed value of " + bytes.length + " bytes is damaged", cause);
    }
}
