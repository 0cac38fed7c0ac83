package io.foreshard.whatif.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.foreshard.logs.LogText;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.FileInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The lines of a text file as people save it: packed with gzip or not, in UTF-8, UTF-16, UTF-32 or Windows-1252, with any line ends. The file is read
 * only once, so it may be a pipe. Not thread-safe.
 */
final class Lines implements Closeable {

    private static final int BUFFER = 1 << 16;
    private static final String GZIP = "1f8b";
    private static final String TAR_MARK = "\0ustar";
    private static final int TAR_MARK_OFFSET = 256;
    private static final Map<String, String> OTHER_ARCHIVES =
            Map.of("504b0304", "zip", "28b52ffd", "zstd", "425a68", "bzip2", "fd377a58", "xz");

    private final InputStream bytes;
    private final BoundedLines reader;

    /** Whether the reader returns one character per byte, so that each line has yet to be decoded. */
    private final boolean raw;

    private final Deque<String> ahead = new ArrayDeque<>();
    private long number;

    private Lines(InputStream bytes, Charset charset, LongConsumer onTooLong) {
        this.bytes = bytes;
        this.reader = new BoundedLines(new InputStreamReader(bytes, charset), onTooLong);
        this.raw = charset.equals(ISO_8859_1);
    }

    /** @throws IllegalArgumentException if it is a folder, or packed by something else than gzip */
    static Lines open(Path file, LongConsumer onTooLong) throws IOException {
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
            String start = firstBytes(packed);
            for (Map.Entry<String, String> archive : OTHER_ARCHIVES.entrySet()) {
                if (start.startsWith(archive.getKey())) {
                    throw new IllegalArgumentException(file + " is a " + archive.getValue() + " file; unpack it first");
                }
            }
            InputStream bytes = start.startsWith(GZIP) ? new BufferedInputStream(unpack(packed), BUFFER) : packed;
            if (isTar(bytes)) {
                throw new IllegalArgumentException(file + " is a tar archive; unpack it first, and name the folder");
            }
            skipHole(bytes);
            return new Lines(bytes, charset(firstBytes(bytes)), onTooLong);
        } catch (IOException | RuntimeException e) {
            packed.close();
            throw e;
        }
    }

    /** Java looks for a further gzip member only if bytes are available, so it would take a pause in {@code cat *.gz} for the end. */
    private static InputStream unpack(InputStream packed) throws IOException {
        InputStream waiting = new FilterInputStream(packed) {
            @Override
            public int available() {
                return 1;
            }
        };
        return new GZIPInputStream(waiting, BUFFER);
    }

    private static boolean isTar(InputStream bytes) throws IOException {
        int length = TAR_MARK_OFFSET + TAR_MARK.length();
        bytes.mark(length);
        String start = new String(bytes.readNBytes(length), ISO_8859_1);
        bytes.reset();
        return start.startsWith(TAR_MARK, TAR_MARK_OFFSET);
    }

    /** If a log is truncated while its server keeps writing at the old position, it begins with zeros. No text begins with four of them, in any encoding. */
    private static void skipHole(InputStream bytes) throws IOException {
        if (firstBytes(bytes).equals("00000000")) {
            do {
                bytes.mark(1);
            } while (bytes.read() == 0);
            bytes.reset();
        }
    }

    /** A byte-order mark shows the wide encodings, and so do the zeros beside a first letter that is ASCII. */
    private static Charset charset(String start) {
        if (start.matches("fffe0000|..000000")) {
            return Charset.forName("UTF-32LE");
        } else if (start.matches("0000.*")) {
            return Charset.forName("UTF-32BE");
        } else if (start.matches("fffe.*|..00.*")) {
            return StandardCharsets.UTF_16LE;
        }
        return start.matches("feff.*|00.*") ? StandardCharsets.UTF_16BE : ISO_8859_1;
    }

    /** Returns the first four bytes in hexadecimal, and leaves them in the stream. */
    private static String firstBytes(InputStream bytes) throws IOException {
        bytes.mark(4);
        byte[] start = bytes.readNBytes(4);
        bytes.reset();
        return HexFormat.of().formatHex(start);
    }

    /** Returns the next line, or null at the end. */
    @Nullable
    String next() throws IOException {
        String line = ahead.isEmpty() ? read() : ahead.remove();
        number += line == null ? 0 : 1;
        return line;
    }

    /** The number of the line that {@link #next} returned last, from 1. */
    long number() {
        return number;
    }

    /** Returns up to so many of the next lines, without consuming them. */
    List<String> peek(int count) throws IOException {
        long characters = 0;
        for (String line; ahead.size() < count && characters < BoundedLines.MAX_LENGTH && (line = read()) != null; ) {
            ahead.add(line);
            characters += line.length();
        }
        return ahead.stream().limit(count).toList();
    }

    void skip(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            var unused = next();
        }
    }

    private @Nullable String read() throws IOException {
        String line = reader.next();
        if (line == null) {
            return null;
        }
        return raw ? LogText.decode(line.getBytes(ISO_8859_1)) : line.startsWith("\uFEFF") ? line.substring(1) : line;
    }

    @Override
    public void close() throws IOException {
        bytes.close();
    }
}
