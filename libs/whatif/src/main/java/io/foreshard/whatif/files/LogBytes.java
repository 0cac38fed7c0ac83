package io.foreshard.whatif.files;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.zip.ZipException;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.zip.ZipArchiveInputStream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorInputStream;
import org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;
import org.apache.commons.compress.compressors.lz4.FramedLZ4CompressorInputStream;
import org.apache.commons.compress.compressors.xz.XZUtils;
import org.apache.commons.compress.utils.ByteUtils;
import org.apache.commons.io.input.ProxyInputStream;

/** Opens a file, packed with gzip or not. Its content decides that, since a pipe has no name. Stateless. */
final class LogBytes {

    private static final int BUFFER = 1 << 16;
    private static final int SIGNATURE_BYTES = 512;

    /** The library's check for zstd would unpack and load native code. */
    private static final long ZSTD_MAGIC = 0xFD2FB528L;

    private static final Map<String, BiPredicate<byte[], Integer>> REFUSED = Map.of(
            "a tar archive", TarArchiveInputStream::matches,
            "a zip file", ZipArchiveInputStream::matches,
            "a bzip2 file", BZip2CompressorInputStream::matches,
            "an xz file", XZUtils::matches,
            "an lz4 file", FramedLZ4CompressorInputStream::matches,
            "a zstd file", (start, length) -> length >= 4 && ByteUtils.fromLittleEndian(start, 0, 4) == ZSTD_MAGIC);

    private LogBytes() {}

    /**
     * Returns the unpacked bytes. If a gzip file is damaged or cut off, opening or reading it throws a {@link ZipException}.
     *
     * @throws IllegalArgumentException if it is a folder, or packed by something else than gzip
     */
    static InputStream open(Path file) throws IOException {
        boolean isStandardInput = file.equals(LogFile.STANDARD_INPUT);
        if (!isStandardInput && !Files.exists(file)) {
            throw new NoSuchFileException(file.toString());
        }
        if (Files.isDirectory(file)) {
            throw new IllegalArgumentException(file + " is a folder; name the files in it, such as " + file + "/*.gz");
        }
        InputStream packed =
                new BufferedInputStream(isStandardInput ? System.in : new FileInputStream(file.toFile()), BUFFER);
        try {
            InputStream bytes = matches(packed, GzipCompressorInputStream::matches) ? unpack(packed) : packed;
            for (Map.Entry<String, BiPredicate<byte[], Integer>> kind : REFUSED.entrySet()) {
                if (matches(bytes, kind.getValue())) {
                    throw new IllegalArgumentException(file + " is " + kind.getKey() + "; unpack it first");
                }
            }
            return bytes;
        } catch (IOException | RuntimeException e) {
            packed.close();
            throw e;
        }
    }

    private static boolean matches(InputStream bytes, BiPredicate<byte[], Integer> signature) throws IOException {
        bytes.mark(SIGNATURE_BYTES);
        byte[] start = bytes.readNBytes(SIGNATURE_BYTES);
        bytes.reset();
        return signature.test(start, start.length);
    }

    /** Files that were joined, as by {@code cat *.gz}, are read whole. */
    private static InputStream unpack(InputStream packed) throws ZipException {
        InputStream gzip;
        try {
            gzip = GzipCompressorInputStream.builder()
                    .setInputStream(packed)
                    .setDecompressConcatenated(true)
                    .get();
        } catch (IOException e) {
            throw damaged(e);
        }
        return new BufferedInputStream(
                new ProxyInputStream(gzip) {
                    @Override
                    protected void handleIOException(IOException e) throws ZipException {
                        throw damaged(e);
                    }
                },
                BUFFER);
    }

    private static ZipException damaged(IOException cause) {
        ZipException damaged = new ZipException(cause instanceof EOFException ? "it is cut off" : cause.getMessage());
        damaged.initCause(cause);
        return damaged;
    }
}
