package io.foreshard.logs;

import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.dataformat.csv.CsvMapper;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import io.foreshard.schemas.codec.Decoded;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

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

    /** A quoted cell that does not end within so many lines is taken as it is. */
    public static final int MAX_LINES_PER_ROW = 200;

    /** IIS writes these lines of the W3C's extended log format again whenever it restarts. */
    private static final List<String> W3C_DIRECTIVES =
            List.of("#Version:", "#Fields:", "#Software:", "#Date:", "#Start-Date:", "#End-Date:", "#Remark:");

    private static final CsvMapper MAPPER = new CsvMapper();

    private final char separator;
    private final List<String> columns;
    private final ObjectReader quoted;

    public CsvFormat(char separator, List<String> columns) {
        this.separator = separator;
        this.columns = List.copyOf(columns);
        this.quoted = MAPPER.readerFor(String[].class)
                .with(CsvSchema.emptySchema().withColumnSeparator(separator))
                .with(CsvParser.Feature.WRAP_AS_ARRAY)
                .with(CsvParser.Feature.TRIM_SPACES);
    }

    public char separator() {
        return separator;
    }

    public List<String> columns() {
        return columns;
    }

    /** Returns the cells without the white space around them. A row whose quotes make no sense is split as if it had none. */
    public List<String> cells(String row) {
        return row.indexOf('"') < 0 ? split(row) : unquoted(row).orElseGet(() -> split(row));
    }

    /** Returns the cells, or nothing unless the text is exactly one well-formed row. */
    public Optional<List<String>> unquoted(String text) {
        try (MappingIterator<String[]> rows = quoted.readValues(text)) {
            List<String[]> all = rows.readAll();
            return all.size() == 1 ? Optional.of(List.of(all.get(0))) : Optional.empty();
        } catch (IOException malformed) {
            return Optional.empty();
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
        Map<String, String> fields = new LinkedHashMap<>();
        for (int i = 0; i < Math.max(cells.size(), columns.size()); i++) {
            boolean named = i < columns.size() && !columns.get(i).isEmpty();
            fields.putIfAbsent(named ? columns.get(i) : Integer.toString(i + 1), i < cells.size() ? cells.get(i) : "");
        }
        return Optional.of(fields);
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
        List<String> lines = text.lines().toList();
        List<String> rows = new ArrayList<>();
        int next = 0;
        while (next < lines.size()) {
            String first = lines.get(next++);
            List<String> rest = endsInQuotes(first) ? restOfRow(first, lines.subList(next, lines.size())) : List.of();
            rows.add(joined(first, rest));
            next += rest.size();
        }
        return rows;
    }

    /** Returns the lines that complete a row whose first line {@link #endsInQuotes}. If the quotes make no sense there are none, and each line is a row. */
    public List<String> restOfRow(String first, List<String> following) {
        for (int count = 1; count <= Math.min(following.size(), MAX_LINES_PER_ROW); count++) {
            if (endsInQuotes(following.get(count - 1))) {
                List<String> rest = following.subList(0, count);
                return unquoted(joined(first, rest)).isPresent() ? rest : List.of();
            }
        }
        return List.of();
    }

    /** Returns the text of a row. */
    public static String joined(String first, List<String> rest) {
        return rest.isEmpty() ? first : first + '\n' + String.join("\n", rest);
    }

    /** Whether a line has an odd number of quotes, so that it opens or closes a cell that has a line break. */
    public static boolean endsInQuotes(String line) {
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
        if (!line.regionMatches(true, start, columns.get(0), 0, columns.get(0).length())) {
            return false;
        }
        List<String> cells = cells(line);
        return cells.size() >= columns.size()
                && IntStream.range(0, columns.size()).allMatch(i -> cells.get(i).equalsIgnoreCase(columns.get(i)));
    }
}
