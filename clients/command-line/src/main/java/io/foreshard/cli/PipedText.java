package io.foreshard.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Reads standard input for an option that was given {@code -} in place of a file. Stateless. */
public final class PipedText {

    private static final int MAX_MIB = 16;
    private static final int MAX_BYTES = MAX_MIB << 20;

    private PipedText() {}

    public static boolean isMeantBy(Path file) {
        return file.toString().equals("-");
    }

    /** Reads all of the input, so only the first call succeeds. */
    public static String read(String option) {
        String subject = option + " -: standard input ";
        try {
            byte[] bytes = System.in.readNBytes(MAX_BYTES + 1);
            if (bytes.length == 0) {
                throw new CommandFailure(subject + "is empty, or another option has read it");
            }
            if (bytes.length > MAX_BYTES) {
                throw new CommandFailure(subject + "has more than " + MAX_MIB + " MiB");
            }
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (IOException e) {
            throw new CommandFailure(subject + "cannot be read as text in UTF-8: " + e.getMessage(), e);
        }
    }
}
