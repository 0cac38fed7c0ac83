package io.foreshard.logs;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import io.foreshard.schemas.codec.Decoded;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.commons.io.input.SequenceReader;
import org.jspecify.annotations.Nullable;

/** Rows of a table, with or without quotes. A column that has no name is called by its number, from 1. Immutable. */
public final class CsvFormat implements LineFormat {

    /** The first columns of CloudFront's standard log. */
    public static final List<String> CLOUDFRONT = List.of(
            "date",
            "time",
            "x-edge-location",
            "sc-bytes",
            "c-ip",
            "cs-method",
            "cs(Host)",
            "cs-uri-stem",
            "sc-status",
            "cs(Referer)",
            "cs(User-Agent)",
            "cs-uri-query",
            "cs(Cookie)",
            "x-edge-result-type",
            "x-edge-request-id",
            "x-host-header",
            "cs-protocol",
            "cs-bytes",
            "time-taken");

    /** A quote that is not closed within so many lines is a stray one, and must not swallow the rows behind it. */
    private static final int MAX_LINES_PER_ROW = 200;

    /** IIS writes these lines of the W3C's extended log format again whenever it restarts. */
    private static final List<String> W3C_DIRECTIVES =
            List.of("#Version:", "#Fields:", "#Software:", "#Date:", "#Start-Date:", "#End-Date:", "#Remark:");

    private static final CsvFactory FACTORY =
            CsvFactory.builder().enable(CsvParser.Feature.TRIM_SPACES).build();

    private final char separator;
    private final List<String> columns;
    private final CsvSchema schema;

    public CsvFormat(char separator, List<String> columns) {
        this.separator = separator;
        this.columns = List.copyOf(columns);
        this.schema = CsvSchema.emptySchema().withColumnSeparator(separator);
    }

    public char separator() {
        return separator;
    }

    public List<String> columns() {
        return columns;
    }

    /** Returns the cells of one row without the white space around them, or none if its quotes leave open where they end. */
    public List<String> cells(String row) {
        return row.indexOf('"') < 0
                ? split(row)
                : firstRow(new StringReader(row)).orElseGet(() -> withPlainQuotes(row));
    }

    /** Servers quote nothing between tabs, and many programs nothing at all. Their quotes are ordinary characters, as long as no column is shifted. */
    private List<String> withPlainQuotes(String row) {
        List<String> cells = split(row);
        return separator == '\t' || columns.isEmpty() || cells.size() == columns.size() ? cells : List.of();
    }

    /** Returns the cells of the first row, or nothing if its quotes are malformed. */
    private Optional<List<String>> firstRow(Reader text) {
        try (CsvParser parser = FACTORY.createParser(text)) {
            parser.setSchema(schema);
            parser.nextToken();
            List<String> cells = new ArrayList<>();
            while (parser.nextToken() == JsonToken.VALUE_STRING) {
                cells.add(parser.getText());
            }
            return Optional.of(cells);
        } catch (JsonProcessingException malformed) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> split(String row) {
        List<String> cells = new ArrayList<>();
        int start = 0;
        for (int end = row.indexOf(separator); end >= 0; end = row.indexOf(separator, start)) {
            cells.add(row.substring(start, end).strip());
            start = end + 1;
        }
        cells.add(row.substring(start).strip());
        return cells;
    }

    @Override
    public Optional<Map<String, String>> fields(String line) {
        List<String> cells = cells(line);
        if (cells.isEmpty()) {
            return Optional.empty();
        }
        Map<String, String> fields = new LinkedHashMap<>();
        for (int i = 0; i < Math.max(cells.size(), columns.size()); i++) {
            boolean named = i < columns.size() && !columns.get(i).isEmpty();
            fields.putIfAbsent(named ? columns.get(i) : Integer.toString(i + 1), i < cells.size() ? cells.get(i) : "");
        }
        return Optional.of(fields);
    }

    @Override
    public String refusal(String line) {
        return "the row " + LogText.quoted(line) + " has a stray quote, so its cells cannot be told apart";
    }

    /** JSON needs no quotes between tabs or semicolons. */
    @Override
    public boolean beginsWithJsonCell(String text) {
        int end = text.indexOf(separator);
        return separator != ','
                && end > 0
                && !JsonFields.isJson(text.substring(end + 1))
                && JsonFields.parse(text.substring(0, end)) instanceof Decoded.Value;
    }

    /** A line break inside quotes ends no row. */
    @Override
    public List<String> rows(String text) {
        TextCursor cursor = TextCursor.of(text);
        List<String> rows = new ArrayList<>();
        for (String row; (row = nextRow(cursor)) != null; ) {
            rows.add(row);
        }
        return rows;
    }

    /** Returns the text of the next row, or null at the end. A row with malformed quotes ends with its first line. */
    public @Nullable String nextRow(TextCursor text) {
        String first = text.nextLine();
        if (first == null || !endsInQuotes(first)) {
            return first;
        }
        long breaks = firstRow(new SequenceReader(new StringReader(first + '\n'), text.view())).stream()
                .flatMap(List::stream)
                .mapToLong(LogText::lineBreaks)
                .sum();
        StringBuilder row = new StringBuilder(first);
        for (long i = 0; breaks <= MAX_LINES_PER_ROW && i < breaks; i++) {
            row.append('\n').append(Objects.requireNonNullElse(text.nextLine(), ""));
        }
        return row.toString();
    }

    /** Only a line with an odd number of quotes is worth parsing twice. */
    private static boolean endsInQuotes(String line) {
        return line.indexOf('"') >= 0 && line.chars().filter(one -> one == '"').count() % 2 == 1;
    }

    /** A shipper sends the header of each new file along, and files that were joined repeat it. A row without any text is no access either. */
    @Override
    public boolean isHeader(String line) {
        return (line.startsWith("#") && W3C_DIRECTIVES.stream().anyMatch(line::startsWith))
                || line.startsWith("sep=")
                || line.chars().allMatch(one -> one == separator || one == '"' || Character.isWhitespace(one))
                || namesColumns(line);
    }

    /** The mapping may spell the columns with other capitals, and leave out the last ones. Most rows are ruled out without being split. */
    private boolean namesColumns(String line) {
        if (columns.isEmpty()) {
            return false;
        }
        int start = 0;
        while (start < line.length() && (line.charAt(start) == '"' || line.charAt(start) == ' ')) {
            start++;
        }
        String first = LogText.printable(line.substring(
                start, Math.min(line.length(), start + columns.get(0).length())));
        if (!first.equalsIgnoreCase(columns.get(0))) {
            return false;
        }
        List<String> cells = cells(LogText.printable(line));
        return cells.size() >= columns.size()
                && IntStream.range(0, columns.size()).allMatch(i -> cells.get(i).equalsIgnoreCase(columns.get(i)));
    }
}
