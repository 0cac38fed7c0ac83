package io.foreshard.flink;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.zip.GZIPInputStream;

/**
 * Single entries of the jobs' state in old formats. Each line of the file has a kind, a release, the entry, and what the classes of release 0.6 wrote after
 * they had read it. The entries are the largest in the released savepoints and snapshots. Further ones were put together with the parts that those lack:
 * waiting accesses, buffered runs, fitted models, and the pauses of a timetable.
 */
public final class OldEntries {

    private static final Path FILE = Path.of("src/test/resources/state/old-entries.txt.gz");

    /** Reads an entry as a job does, and writes it again. */
    public interface Rewrite {
        byte[] apply(byte[] stored) throws IOException;
    }

    private OldEntries() {}

    public static void assertReadAsByRelease06(String kind, Rewrite rewrite) throws IOException {
        List<String> lines;
        try (InputStream in = new GZIPInputStream(Files.newInputStream(FILE))) {
            lines = new String(in.readAllBytes(), US_ASCII)
                    .lines()
                    .filter(line -> line.startsWith(kind + " "))
                    .toList();
        }
        assertFalse(lines.isEmpty());
        for (String line : lines) {
            String[] cells = line.split(" ", -1);
            byte[] old = Base64.getDecoder().decode(cells[2]);
            assertArrayEquals(
                    rewrite.apply(Base64.getDecoder().decode(cells[3])),
                    rewrite.apply(old),
                    "an entry of release " + cells[1] + " with " + old.length + " bytes");
        }
    }
}
