package io.foreshard.whatif.files;

import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.codec.Decoded.Rejected;
import io.foreshard.schemas.codec.RejectionReason;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rows of a log that are no access: how many there are of each kind, and where the first ones are. Not thread-safe. */
public final class SkippedRows {

    static final String FORMAT_HINT = "If the lines have another form, give --format with one of combined, alb,"
            + " cloudfront, csv, tsv and logfmt, or describe them as nginx's log_format does, such as"
            + " --format '$remote_addr [$time_local] \"$request\"'.";

    private static final int MAX_LINES = 5;

    /** The rows that were skipped for one reason. The lines are those in the file of the first one. */
    private static final class Kind {
        private final Path file;
        private final String example;
        private final List<Long> lines = new ArrayList<>();
        private long count;

        Kind(Path file, String example) {
            this.file = file;
            this.example = example;
        }
    }

    private final Map<RejectionReason, Kind> kinds = new EnumMap<>(RejectionReason.class);

    private final List<String> reasonsOfFiles = new ArrayList<>();
    private long files;
    private long excluded;

    void addFiles(int count, String why) {
        files += count;
        if (reasonsOfFiles.size() < MAX_LINES) {
            reasonsOfFiles.add(why);
        }
    }

    /** Returns how many files of a folder or a pattern were left out as a whole. */
    public long files() {
        return files;
    }

    void addExcluded() {
        excluded++;
    }

    /** Returns how many records were refused requests, or lack {@code accessLogs.only}. They are sound, and not part of {@link #count}. */
    public long excluded() {
        return excluded;
    }

    void add(Path file, long line, Rejected<?> rejected) {
        Kind kind = kinds.computeIfAbsent(rejected.reason(), first -> new Kind(file, rejected.detail()));
        if (kind.lines.size() < MAX_LINES && kind.file.equals(file)) {
            kind.lines.add(line);
        }
        kind.count++;
    }

    public long count() {
        return kinds.values().stream().mapToLong(kind -> kind.count).sum();
    }

    /** Explains why a log cannot be replayed at all: these rows, the conclusion, and how to name the format if that is what failed. */
    public String refusal(String conclusion) {
        return this
                + (kinds.isEmpty() ? "\n" : "; ")
                + conclusion
                + (kinds.containsKey(RejectionReason.UNKNOWN_ENCODING) ? "\n" + FORMAT_HINT : "");
    }

    /** A line for each kind; empty if there are none. */
    @Override
    public String toString() {
        return Stream.concat(reasonsOfFiles.stream(), kinds.values().stream().map(SkippedRows::line))
                .collect(Collectors.joining("\n"));
    }

    private static String line(Kind kind) {
        String first = kind.file + " line " + kind.lines.get(0) + ": " + VisibleText.of(kind.example);
        if (kind.count == 1) {
            return first;
        }
        List<String> others = new ArrayList<>();
        kind.lines.stream().skip(1).forEach(line -> others.add(line.toString()));
        if (kind.count > kind.lines.size()) {
            others.add("…");
        }
        return first
                + String.format(
                        Locale.ROOT,
                        "; %,d more %s like it: %s",
                        kind.count - 1,
                        kind.count == 2 ? "row" : "rows",
                        String.join(", ", others));
    }
}
