package io.foreshard.logs;

import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.dataformat.csv.CsvMapper;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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

    /** A line break inside quotes ends no row. If the quotes never close, they mean nothing, and each line is a row. */
    @Override
    public List<String> rows(String text) {
        List<String> rows = new ArrayList<>();
        List<String> open = new ArrayList<>();
        for (String line : text.lines().toList()) {
            boolean ends = open.isEmpty() != endsInQuotes(line);
            open.add(line);
            if (ends) {
                String whole = String.join("\n", open);
                rows.addAll(open.size() == 1 || unquoted(whole).isPresent() ? List.of(whole) : open);
                open.clear();
            }
        }
        rows.addAll(open);
        return rows;
    }

    /** Whether a line has an odd number of quotes, so that it opens or closes a cell that has a line break. */
    public static boolean endsInQuotes(String line) {
        return line.indexOf('"') >= 0 && line.chars().filter(one -> one == '"').count() % 2 == 1;
    }

    /** A shipper sends the header of each new file along, and files that were joined repeat it. */
    @Override
    public boolean isHeader(String line) {
        return (line.startsWith("#") && W3C_DIRECTIVES.stream().anyMatch(line::startsWith))
                || line.startsWith("sep=")
                || (!columns.isEmpty()
                        && line.contains(columns.get(columns.size() - 1))
                        && cells(line).equals(columns));
    }
}
