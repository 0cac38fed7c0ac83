package io.foreshard.whatif.files;

import io.foreshard.logs.CsvFormat;
import io.foreshard.logs.JsonFields;
import io.foreshard.logs.LogText;
import io.foreshard.logs.LogTime;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * How a table is laid out, as its first lines show. Immutable.
 *
 * @param columns empty if it has no header
 * @param linesAbove how many lines of titles, comments and header precede the first row
 */
record TableLayout(char separator, List<String> columns, int linesAbove) {

    private static final String W3C_HEADER = "#Fields:";
    private static final Pattern EXCEL_SEPARATOR = Pattern.compile("\"?sep=(.)\"?[,;\t]*");

    private static final Pattern CLOUDFRONT_ROW =
            Pattern.compile("[0-9-]{10}\t[0-9:]{8}\t[A-Z]{3}[0-9A-Z-]*\t[0-9]+\t[^\t]+\t[A-Z]+\t");
    private static final Pattern CLOCK = Pattern.compile("[0-9]:[0-9]{2}:[0-9]{2}");

    /** No way of writing a time takes more words than this. */
    private static final int MAX_WORDS_OF_TIME = 7;

    /** The most frequent of some numbers above 1, and how often it occurs. */
    private record Usual(int value, long count) {

        static final Comparator<Usual> ORDER =
                Comparator.comparingLong(Usual::count).thenComparingInt(Usual::value);

        static Usual of(IntStream numbers) {
            Map<Integer, Long> counts = numbers.filter(number -> number > 1)
                    .boxed()
                    .collect(Collectors.groupingBy(number -> number, Collectors.counting()));
            return counts.entrySet().stream()
                    .map(entry -> new Usual(entry.getKey(), entry.getValue()))
                    .max(ORDER)
                    .orElse(new Usual(0, 0));
        }
    }

    /** The columns are printed in a mapping that the user pastes into a file. */
    TableLayout {
        columns = columns.stream().map(LogText::printable).toList();
    }

    /** Returns the layout, or nothing if no separator divides the lines. */
    static Optional<TableLayout> of(List<String> lines) {
        for (int i = 0; i < lines.size(); i++) {
            List<String> columns = w3cColumns(lines.get(i));
            if (!columns.isEmpty()) {
                return Optional.of(new TableLayout(w3cSeparator(lines), columns, i + 1));
            }
        }
        if (isOneColumnOfJson(lines)) {
            return Optional.of(new TableLayout(',', new CsvFormat(',', List.of()).cells(lines.get(0)), 1));
        }
        return belowTitles(lines, new CsvFormat(separator(lines), List.of()));
    }

    private static boolean isOneColumnOfJson(List<String> lines) {
        if (lines.size() < 2 || !lines.get(0).matches("[^,;|\t{]+")) {
            return false;
        }
        List<String> cells = new CsvFormat(',', List.of()).cells(lines.get(1));
        return cells.size() == 1 && JsonFields.isJson(cells.get(0));
    }

    /** Whether lines that begin as JSON does are the rows of a table below its header. */
    static boolean hasJsonInFirstColumn(List<String> lines) {
        return lines.size() > 1 && new CsvFormat(separator(lines), List.of()).beginsWithJsonCell(lines.get(1));
    }

    /** Returns the columns that a line such as {@code #Fields: date time} names, and none for any other line. */
    static List<String> w3cColumns(String line) {
        return line.startsWith(W3C_HEADER)
                ? List.of(line.substring(W3C_HEADER.length()).strip().split("[\\s,;]+"))
                : List.of();
    }

    /** Whether the lines are CloudFront's standard log without its header, as it is left by a shipper or by grep. */
    static boolean isBareCloudFront(List<String> lines) {
        return lines.stream()
                .filter(line -> !line.isBlank())
                .findFirst()
                .filter(line -> CLOUDFRONT_ROW.matcher(line).lookingAt())
                .isPresent();
    }

    /** CloudFront separates by tabs and IIS by spaces, and a spreadsheet may have saved the file with yet another separator. */
    private static char w3cSeparator(List<String> lines) {
        String row = lines.stream()
                .filter(line -> line.matches("[0-9].*"))
                .findFirst()
                .orElse("");
        return (char)
                row.chars().filter(one -> "\t,; ".indexOf(one) >= 0).findFirst().orElse('\t');
    }

    /** The separator is the one that gives the most lines the same number of cells. */
    private static char separator(List<String> lines) {
        Matcher declared = EXCEL_SEPARATOR.matcher(lines.get(0));
        if (declared.matches()) {
            return declared.group(1).charAt(0);
        }
        return Stream.of(',', ';', '\t', '|')
                .map(candidate -> new CsvFormat(candidate, List.of()))
                .max(Comparator.comparing(
                        format -> Usual.of(lines.stream()
                                .mapToInt(line -> format.cells(line).size())),
                        Usual.ORDER))
                .orElseThrow()
                .separator();
    }

    /** The table begins at the first line that is about as full as the usual row. That line is a header unless it holds a time. */
    private static Optional<TableLayout> belowTitles(List<String> lines, CsvFormat format) {
        List<List<String>> rows = lines.stream().map(format::cells).toList();
        int usual = Usual.of(rows.stream().mapToInt(TableLayout::filled)).value();
        int needed = Math.max(Math.min(usual, 3), usual * 2 / 3);
        for (int i = 0; usual > 0 && i < rows.size(); i++) {
            if (filled(rows.get(i)) < needed || isText(rows.get(i))) {
                continue;
            }
            if (hasTime(rows.get(i)) && !lines.get(i).startsWith("#")) {
                return Optional.of(new TableLayout(format.separator(), List.of(), i));
            }
            if (!lines.get(i).startsWith("#") || isHeaderAsComment(rows, i)) {
                List<String> columns = format.cells(lines.get(i).replaceFirst("^# +", ""));
                return Optional.of(new TableLayout(format.separator(), columns, i + 1));
            }
        }
        return Optional.empty();
    }

    /** A line whose only time stands among many other words is the text of some server, even if it has commas or semicolons. */
    private static boolean isText(List<String> cells) {
        Map<Boolean, List<String>> wordy =
                cells.stream().collect(Collectors.partitioningBy(cell -> cell.split(" +").length > MAX_WORDS_OF_TIME));
        return wordy.getOrDefault(true, List.of()).stream().anyMatch(CLOCK.asPredicate())
                && !hasTime(wordy.getOrDefault(false, List.of()));
    }

    /** NumPy and others write the header as a comment, directly above the first row. */
    private static boolean isHeaderAsComment(List<List<String>> rows, int index) {
        return index + 1 < rows.size()
                && rows.get(index + 1).size() == rows.get(index).size()
                && hasTime(rows.get(index + 1));
    }

    private static boolean hasTime(List<String> cells) {
        LogTime times = new LogTime("auto", ZoneOffset.UTC);
        return cells.stream()
                .anyMatch(cell -> times.parse(cell).isPresent() || cell.matches("[0-9]+[-/.][0-9]+[-/.][0-9]+\\b.*"));
    }

    private static int filled(List<String> cells) {
        return (int) cells.stream().filter(cell -> !cell.isEmpty()).count();
    }
}
