package io.foreshard.whatif.files;

import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.configuration.LogField;
import io.foreshard.core.Region;
import io.foreshard.logs.AccessMapping;
import io.foreshard.logs.AccessRecords;
import io.foreshard.logs.AddressDatabase;
import io.foreshard.logs.CountryCodes;
import io.foreshard.logs.LogRecords;
import io.foreshard.logs.MappingNotes;
import io.foreshard.logs.RegionNames;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.codec.RejectionReason;
import io.foreshard.whatif.files.Rows.Row;
import java.io.Closeable;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipException;

/**
 * Reads the files of a replay. Those of one kind share a mapping, which is guessed from the first records of all of them, so a rotated file that has only
 * health checks stops nothing. For one use by one thread.
 */
public final class LogFiles implements Closeable {

    private static final int MAX_SAMPLE_PER_FILE = 1000;
    private static final int MIN_SAMPLE_PER_FILE = 20;
    private static final int SAMPLE = 4000;

    private final ReadOptions options;
    private final SkippedRows skipped;
    private final AddressDatabase addresses;
    private final List<Kind> kinds = new ArrayList<>();
    private final CountryCodes countryCodes = new CountryCodes();
    private final Set<String> warnings = new LinkedHashSet<>();
    private final MappingNotes notes = new MappingNotes(first -> {});

    /** A pipe cannot be opened again. */
    private final Map<LogFile, OpenLog> pipes = new HashMap<>();

    /** Files with the same format and similar fields. */
    private record Kind(
            AccessLogConfiguration format,
            long firstLine,
            Set<String> names,
            List<LogFile> files,
            List<Map<String, String>> sample) {

        boolean admits(LogFile file, AccessLogConfiguration itsFormat, Set<String> itsNames) {
            LogFile first = files.get(0);
            return format.equals(itsFormat)
                    && (first.region() == null) == (file.region() == null)
                    && (first.stem().equals(file.stem())
                            || (names.isEmpty() == itsNames.isEmpty()
                                    && (names.containsAll(itsNames) || itsNames.containsAll(names))));
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    /** @param skipped gets the rows and the files that are left out */
    public LogFiles(ReadOptions options, SkippedRows skipped) {
        this.options = options;
        this.skipped = skipped;
        this.addresses = AddressDatabase.of(options.mapping());
    }

    /**
     * Passes on each mapping, and then the accesses that it finds. A file counts once, however many links and patterns name it.
     *
     * @return which values were read as the codes of countries
     * @throws IllegalArgumentException if a file that the user has named is no log, its mapping cannot be completed, or a name in any file has bad bytes
     */
    public CountryCodes read(
            List<LogFile> files, Consumer<AccessLogConfiguration> onMapping, Consumer<AccessEvent> onAccess)
            throws IOException {
        int rows = Math.max(MIN_SAMPLE_PER_FILE, Math.min(MAX_SAMPLE_PER_FILE, SAMPLE / files.size()));
        Set<LogFile> seen = new HashSet<>();
        for (LogFile file : files) {
            if (!Files.isRegularFile(file.path())
                    || seen.add(new LogFile(file.path().toRealPath(), file.region()))) {
                try {
                    naming(file, () -> sample(file, rows));
                } catch (IllegalArgumentException e) {
                    leaveOut(List.of(file), e);
                }
            }
        }
        for (Kind kind : kinds) {
            if (kind.sample().isEmpty()) {
                readWithoutRecords(kind);
            } else {
                readKind(kind, onMapping, onAccess);
            }
        }
        return countryCodes;
    }

    /** Returns the questions in spite of which {@link #read} has taken a field, and a note for each kind of optional field that it could not use. */
    public List<String> warnings() {
        return Stream.concat(warnings.stream(), notes.summary().stream().map(VisibleText::of))
                .toList();
    }

    /** Whether a record has counted for its customer because the mapping found no item in it. */
    public boolean hasRecordsWithoutItem() {
        return notes.hasRecordsWithoutItem();
    }

    private void sample(LogFile file, int count) throws IOException {
        OpenLog log = new OpenLog(file.path(), options, count);
        if (Files.isRegularFile(file.path())) {
            log.close();
        } else {
            pipes.put(file, log);
        }
        List<Row> rows = log.firstRows();
        if (rows.isEmpty()) {
            return;
        }
        LogSample sample = new BatchGuess(log, options, doubt -> warnings.add(VisibleText.of(doubt))).sample(count);
        List<Map<String, String>> records = sample.records();
        Set<String> names = sample.names();
        Kind kind = kinds.stream()
                .filter(known ->
                        known.admits(file, log.format(), names) && !needOwnMappings(known, file, records, names))
                .findFirst()
                .orElse(null);
        if (kind == null) {
            kind = new Kind(log.format(), rows.get(0).line(), new HashSet<>(), new ArrayList<>(), new ArrayList<>());
            kinds.add(kind);
        }
        kind.files().add(file);
        kind.names().addAll(names);
        records.stream().limit(kind.sample().size() < SAMPLE ? count : 1).forEach(kind.sample()::add);
    }

    /** Files such as app1.log and app2.log look like a rotation. They are none if each is a log, and lacks a field that the other is read by. */
    private boolean needOwnMappings(Kind kind, LogFile file, List<Map<String, String>> records, Set<String> names) {
        return !kind.names().containsAll(names)
                && !names.containsAll(kind.names())
                && !kind.names().containsAll(neededFields(kind.format(), records, List.of(file)))
                && !names.containsAll(neededFields(kind.format(), kind.sample(), kind.files()));
    }

    /** Returns none if the records give no mapping, or if the fields are inside an envelope. */
    private List<String> neededFields(
            AccessLogConfiguration format, List<Map<String, String>> records, List<LogFile> files) {
        AccessLogConfiguration own;
        try {
            own = new MappingGuess(options, format, records, files, addresses).complete();
        } catch (IllegalArgumentException noMapping) {
            return List.of();
        }
        return own.envelopeOrNull() != null
                ? List.of()
                : Stream.of(own.customerOrNull(), own.timeOrNull(), own.regionOrNull())
                        .filter(Objects::nonNull)
                        .map(LogField::name)
                        .toList();
    }

    private void readWithoutRecords(Kind kind) throws IOException {
        for (LogFile file : kind.files()) {
            readRecords(
                    file,
                    LogRecords.plain(),
                    (record, line) -> skipped.add(
                            file.path(),
                            line,
                            record instanceof Decoded.Rejected<?> why
                                    ? why
                                    : new Decoded.Rejected<>(
                                            RejectionReason.UNKNOWN_ENCODING,
                                            "none of the file's first rows is a record")));
        }
    }

    private void readKind(Kind kind, Consumer<AccessLogConfiguration> onMapping, Consumer<AccessEvent> onAccess)
            throws IOException {
        LogFile first = kind.files().get(0);
        MappingGuess guess = new MappingGuess(options, kind.format(), kind.sample(), kind.files(), addresses);
        AccessLogConfiguration completed;
        try {
            completed = guess.complete();
        } catch (IllegalArgumentException e) {
            String message =
                    String.valueOf(e.getMessage()).lines().map(VisibleText::of).collect(Collectors.joining("\n"));
            leaveOut(
                    kind.files(),
                    new IllegalArgumentException(first.path() + " line " + kind.firstLine() + ": " + message, e));
            return;
        }
        onMapping.accept(completed);
        guess.warnings().forEach(warning -> warnings.add(VisibleText.of(warning)));
        RegionNames regions = guess.regionNames();
        AccessMapping mapping = new AccessMapping(completed, regions, notes).skippingPlaceholders();
        for (LogFile file : kind.files()) {
            readAccesses(file, mapping, onAccess);
        }
        countryCodes.addAll(regions.countryCodes());
    }

    private void readAccesses(LogFile file, AccessMapping mapping, Consumer<AccessEvent> onAccess) throws IOException {
        readRecords(file, mapping.records(), (record, line) -> {
            AccessRecords.Receiver out = new AccessRecords.Receiver() {
                @Override
                public void accept(Decoded<AccessEvent> access) {
                    access.ifDecodedOrElse(onAccess, why -> skipped.add(file.path(), line, why));
                }

                // The wrong encoding hits all accesses of the same customers, so a verdict without them would mislead.
                @Override
                public void noteBadBytes(String detail) {
                    throw new IllegalArgumentException(file.path() + " line " + line + ": " + VisibleText.of(detail)
                            + ", or name its encoding, such as --encoding windows-1252");
                }

                @Override
                public void exclude(Supplier<Optional<Region>> region) {
                    skipped.addExcluded();
                }
            };
            record.ifDecodedOrElse(
                    fields -> mapping.map(fields, file.region(), out), why -> skipped.add(file.path(), line, why));
        });
    }

    private void readRecords(LogFile file, LogRecords reader, ObjLongConsumer<Decoded<Map<String, String>>> onRecord)
            throws IOException {
        OpenLog pipe = pipes.remove(file);
        naming(file, () -> {
            try (OpenLog log = pipe != null ? pipe : new OpenLog(file.path(), options, 0)) {
                log.readAll(reader, onRecord);
            }
        });
    }

    private void leaveOut(List<LogFile> files, IllegalArgumentException why) {
        if (files.stream().anyMatch(LogFile::isNamed)) {
            throw why;
        }
        skipped.addFiles(files.size(), String.valueOf(why.getMessage()));
    }

    /** Turns the faults of a file into messages that name it. */
    private static void naming(LogFile file, Work work) throws IOException {
        try {
            try {
                work.run();
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        } catch (ZipException e) {
            throw new IllegalArgumentException(file.path() + " is a damaged gzip file: " + e.getMessage(), e);
        } catch (FileNotFoundException e) {
            throw new IllegalArgumentException("cannot read " + e.getMessage(), e);
        }
    }

    @Override
    public void close() throws IOException {
        for (OpenLog pipe : pipes.values()) {
            pipe.close();
        }
    }
}
