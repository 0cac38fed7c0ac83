package io.foreshard.whatif.files;

import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.logs.CsvFormat;
import io.foreshard.logs.JsonFields;
import io.foreshard.logs.JsonObjects;
import io.foreshard.logs.LineFormat;
import io.foreshard.logs.LogRecords;
import io.foreshard.logs.TextCursor;
import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.text.EncodedText;
import io.foreshard.whatif.files.Rows.Row;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ObjLongConsumer;

/** A file whose format has been recognized, and whose first rows have been read. Not thread-safe. */
final class OpenLog implements Closeable {

    /** The kind of file is decided by so many lines. */
    private static final int SAMPLE_LINES = 200;

    /** Each row may be a page with thousands of records. */
    private static final int MAX_SAMPLE_CHARACTERS = 1 << 23;

    private final InputStream bytes;
    private final Opened opened;
    private final List<Row> ahead = new ArrayList<>();

    /** A file's reader, and the user's mapping with the format that the file turned out to have. */
    private record Opened(Rows rows, AccessLogConfiguration mapping) {}

    OpenLog(Path file, ReadOptions options, int sampleRows) throws IOException {
        bytes = LogBytes.open(file);
        try {
            TextCursor text = new TextCursor(EncodedText.reader(bytes, options.encoding()));
            List<String> first = text.peekLines(SAMPLE_LINES);
            requireText(file, first);
            opened = open(text, first, options.mapping());
            readAhead(sampleRows);
        } catch (IOException | RuntimeException e) {
            bytes.close();
            throw e;
        }
    }

    private static void requireText(Path file, List<String> lines) {
        if (lines.stream().filter(EncodedText::isFullOfZeros).count() * 2
                > lines.stream().filter(line -> !line.isEmpty()).count()) {
            throw new IllegalArgumentException(
                    file + " is full of zeros. If it is text without a byte-order mark, name its"
                            + " encoding, such as --encoding UTF-16LE");
        }
    }

    private void readAhead(int rows) {
        long characters = 0;
        boolean more = true;
        while (more && ahead.size() < rows && characters < MAX_SAMPLE_CHARACTERS) {
            int before = ahead.size();
            more = opened.rows().readInto(ahead);
            characters += ahead.subList(before, ahead.size()).stream()
                    .mapToLong(Row::length)
                    .sum();
        }
    }

    AccessLogConfiguration format() {
        return opened.mapping();
    }

    /** Returns the first rows, which {@link #readAll} still passes on. */
    List<Row> firstRows() {
        return List.copyOf(ahead);
    }

    /** Returns up to so many records of the first rows. */
    List<Map<String, String>> firstRecords(LogRecords reader, int count) {
        List<Map<String, String>> records = new ArrayList<>();
        for (int i = 0; i < ahead.size() && records.size() < count; i++) {
            ahead.get(i).read(reader, record -> {
                record.ifDecodedOrElse(records::add, rejected -> {});
                return records.size() < count;
            });
        }
        return records;
    }

    /** Passes on each record, with the line in which its row begins. */
    void readAll(LogRecords reader, ObjLongConsumer<Decoded<Map<String, String>>> onRecord) {
        do {
            for (Row row : ahead) {
                row.read(reader, record -> {
                    onRecord.accept(record, row.line());
                    return true;
                });
            }
            ahead.clear();
        } while (opened.rows().readInto(ahead) || !ahead.isEmpty());
    }

    @Override
    public void close() throws IOException {
        bytes.close();
    }

    private static Opened open(TextCursor lines, List<String> first, AccessLogConfiguration mapping) {
        LineFormat given = LineFormat.of(mapping);
        if (isJson(first)) {
            return new Opened(objectByObject(new JsonObjects(lines), given), mapping);
        }
        if (!(given instanceof CsvFormat) && matchesAny(given, first)) {
            return new Opened(lineByLine(lines, given), mapping);
        }
        AccessLogConfiguration auto = mapping.with("format", "auto");
        if (matchesAny(LineFormat.of(auto), first)) {
            return new Opened(lineByLine(lines, LineFormat.of(auto)), auto);
        }
        AccessLogConfiguration logfmt = mapping.with("format", "logfmt");
        Optional<TableLayout> layout = first.isEmpty() ? Optional.empty() : TableLayout.of(first);
        if (!(given instanceof CsvFormat)
                && layout.filter(found -> isTableWithHeader(found, first)).isEmpty()
                && isLogfmt(LineFormat.of(logfmt), first)) {
            return new Opened(lineByLine(lines, LineFormat.of(logfmt)), logfmt);
        }
        // The first line of a table is its header, which holds no JSON.
        if (!(given instanceof CsvFormat)
                && isPrefixed(LineFormat.of(auto), first)
                && layout.filter(found -> isTableWithHeader(found, first)
                                && found.columns().stream().noneMatch(name -> name.contains("{")))
                        .isEmpty()) {
            return new Opened(lineByLine(lines, LineFormat.of(auto)), auto);
        }
        if (!(given instanceof CsvFormat) && TableLayout.isBareCloudFront(first)) {
            AccessLogConfiguration cloudFront = describe(new TableLayout('\t', CsvFormat.CLOUDFRONT, 0), mapping);
            return new Opened(new CsvRows(lines, (CsvFormat) LineFormat.of(cloudFront)), cloudFront);
        }
        if (given instanceof CsvFormat table
                && layout.filter(found -> !found.columns().isEmpty()).isEmpty()) {
            lines.skipLines(layout.map(TableLayout::linesAbove).orElse(0));
            return new Opened(new CsvRows(lines, table), mapping);
        }
        if (layout.isEmpty()) {
            return new Opened(lineByLine(lines, given), mapping);
        }
        lines.skipLines(layout.get().linesAbove());
        AccessLogConfiguration described = describe(layout.get(), mapping);
        return new Opened(new CsvRows(lines, (CsvFormat) LineFormat.of(described)), described);
    }

    /** JSON begins with an object or an array of them, or else most of its lines are objects. */
    private static boolean isJson(List<String> lines) {
        List<String> filled = lines.stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#") && !line.startsWith("//"))
                .toList();
        String start = filled.isEmpty() ? "" : filled.get(0).strip();
        return JsonFields.isJson(start)
                || (start.startsWith("[")
                        && start.substring(1)
                                .strip()
                                .replaceFirst("^[{\\]].*", "")
                                .isEmpty())
                || (filled.stream().filter(JsonFields::isObject).count() * 2 > filled.size()
                        && !TableLayout.hasJsonInFirstColumn(filled));
    }

    /** Such a table is no logfmt, even if its first column holds pairs. A stray line with some commas makes no table. */
    private static boolean isTableWithHeader(TableLayout layout, List<String> lines) {
        List<String> columns = layout.columns();
        CsvFormat format = new CsvFormat(layout.separator(), List.of());
        long fitting = lines.stream()
                .filter(line -> format.cells(line).size() == columns.size())
                .count();
        return !columns.isEmpty()
                && columns.stream().noneMatch(column -> column.contains("="))
                && fitting > 1
                && fitting * 2 > lines.size();
    }

    /** A table may have such pairs in a cell, but then a separator comes before them. */
    private static boolean isLogfmt(LineFormat logfmt, List<String> lines) {
        long matching = lines.stream()
                .filter(line ->
                        line.matches("[^,;|\t=]*=.*") && logfmt.fields(line).isPresent())
                .count();
        return matching * 4 > lines.stream().filter(line -> !line.isBlank()).count();
    }

    private static boolean matchesAny(LineFormat format, List<String> lines) {
        return lines.stream().anyMatch(line -> format.fields(line).isPresent() && !format.isPrefixed(line));
    }

    private static boolean isPrefixed(LineFormat format, List<String> lines) {
        return lines.stream().filter(format::isPrefixed).count() * 4
                > lines.stream().filter(line -> !line.isBlank()).count();
    }

    /** Other lines are read in the log's format, since a copy of {@code access-logs} has both. */
    private static Rows objectByObject(JsonObjects objects, LineFormat format) {
        return rows -> {
            JsonObjects.Part part = objects.next();
            if (part != null) {
                rows.add(new Row(part.line(), format, part.text()));
            }
            return part != null;
        };
    }

    private static Rows lineByLine(TextCursor lines, LineFormat format) {
        return rows -> {
            long number = lines.line();
            String line = lines.nextLine();
            if (line != null && !line.isBlank()) {
                rows.add(new Row(number, format, line.length() > TextCursor.MAX_LENGTH ? line : line.strip()));
            }
            return line != null;
        };
    }

    /** Returns the mapping with the format of a table, so that it is complete for the analyzer, which never sees a header. */
    private static AccessLogConfiguration describe(TableLayout layout, AccessLogConfiguration mapping) {
        List<String> standard = CsvFormat.CLOUDFRONT;
        AccessLogConfiguration table = mapping.with("separator", ",");
        if (!mapping.with("columns", layout.columns()).hasEnvelopeInCell()) {
            table = table.with("envelope", null);
        }
        if (layout.separator() != '\t') {
            return table.with("format", "csv")
                    .with("separator", String.valueOf(layout.separator()))
                    .with("columns", layout.columns());
        }
        return layout.columns()
                                .equals(standard.subList(
                                        0,
                                        Math.min(
                                                standard.size(),
                                                layout.columns().size())))
                        && !layout.columns().isEmpty()
                ? table.with("format", "cloudfront").with("columns", List.of())
                : table.with("format", "tsv").with("columns", layout.columns());
    }
}
