package io.foreshard.flink.state;

import net.jpountz.lz4.LZ4CompressorWithLength;
import net.jpountz.lz4.LZ4DecompressorWithLength;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;

/** Compresses small values with LZ4. Its pure Java version is used, since a call of native code costs more than such a value does. Stateless. */
public final class Compression {

    private static final LZ4CompressorWithLength COMPRESSOR =
            new LZ4CompressorWithLength(LZ4Factory.safeInstance().fastCompressor());
    private static final LZ4DecompressorWithLength DECOMPRESSOR =
            new LZ4DecompressorWithLength(LZ4Factory.safeInstance().safeDecompressor());

    private Compression() {}

    public static byte[] compress(byte[] plain) {
        return COMPRESSOR.compress(plain);
    }

    /** @throws IllegalArgumentException if the bytes from the offset on are not what {@link #compress} has returned */
    public static byte[] decompress(byte[] bytes, int offset) {
        try {
            return DECOMPRESSOR.decompress(bytes, offset, bytes.length - offset);
        } catch (LZ4Exception e) {
            throw new IllegalArgumentException("a compressed value of " + bytes.length + " bytes is damaged", e);
        }
    }
}
