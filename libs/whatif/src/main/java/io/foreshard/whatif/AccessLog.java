package io.foreshard.whatif;

import io.foreshard.core.Region;
import io.foreshard.whatif.files.LogFile;
import io.foreshard.whatif.files.ReadOptions;
import io.foreshard.whatif.files.SkippedRows;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The accesses of a file in the order of their times, held in memory. The file may be in any order. Immutable.
 *
 * @param skipped what the file holds beside them
 * @param hasRecordsWithoutItem whether some accesses count for a whole customer only because the mapping has found no item in them
 */
public record AccessLog(List<Access> accesses, SkippedRows skipped, boolean hasRecordsWithoutItem) {

    public AccessLog {
        accesses = List.copyOf(accesses);
    }

    /** @param accesses in any order */
    public static AccessLog of(List<Access> accesses) {
        return new AccessLog(
                accesses.stream()
                        .sorted(Comparator.comparingLong(Access::timestampMillis))
                        .toList(),
                new SkippedRows(),
                false);
    }

    /**
     * Reads a file whose mapping can be guessed.
     *
     * @param encoding applies unless the file has a byte-order mark
     * @param progress gets a line now and then, and a warning for each field that is doubtful
     * @throws IllegalArgumentException if there is no access, or more than can be replayed
     */
    public static AccessLog read(Path file, Charset encoding, Consumer<String> progress) throws IOException {
        LogReading reading = new LogReading(progress);
        AccessLog log = reading.read(List.of(new LogFile(file, null)), ReadOptions.guessing(encoding), guessed -> {});
        Notes.ofGuesses(reading.warnings()).forEach(progress);
        return log;
    }

    public SortedSet<Region> regions() {
        return accesses.stream().map(Access::region).distinct().collect(Collectors.toCollection(TreeSet::new));
    }

    boolean hasWrites() {
        return accesses.stream().anyMatch(Access::isWrite);
    }

    /** The share of the rows that are no access. */
    double skippedShare() {
        return skipped.count() / (double) (skipped.count() + accesses.size());
    }

    public long startMillis() {
        return accesses.get(0).timestampMillis();
    }

    public long endMillis() {
        return accesses.getLast().timestampMillis();
    }
}
