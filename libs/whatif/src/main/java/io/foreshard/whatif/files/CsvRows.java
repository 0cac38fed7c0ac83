package io.foreshard.whatif.files;

import io.foreshard.logs.CsvFormat;
import java.io.IOException;
import java.util.List;

/** Reads the rows of a table below its header. A quoted cell may hold line breaks, and a row without any text is no row. Not thread-safe. */
final class CsvRows implements Rows {

    /** A quoted cell that does not end within so many lines is taken as it is. */
    private static final int MAX_LINES_PER_ROW = 200;

    private final Lines lines;
    private CsvFormat format;

    CsvRows(Lines lines, CsvFormat format) {
        this.lines = lines;
        this.format = format;
    }

    @Override
    public boolean readInto(List<Row> rows) throws IOException {
        String text = lines.next();
        if (text == null) {
            return false;
        }
        long line = lines.number();
        List<String> columns = TableLayout.w3cColumns(text);
        if (!columns.isEmpty()) {
            format = new CsvFormat(format.separator(), columns); // a server that restarts may log other fields
        } else if (!isEmpty(text)) {
            format.records(CsvFormat.endsInQuotes(text) ? withRestOfQuotes(text) : text)
                    .forEach(fields -> rows.add(new Row(line, fields)));
        }
        return true;
    }

    private boolean isEmpty(String text) {
        return text.chars().allMatch(one -> one == format.separator() || one == '"' || Character.isWhitespace(one));
    }

    /** A line whose quotes make no sense is taken as it is, and the lines after it are rows of their own. */
    private String withRestOfQuotes(String text) throws IOException {
        List<String> following = lines.peek(MAX_LINES_PER_ROW);
        for (int count = 1; count <= following.size(); count++) {
            if (CsvFormat.endsInQuotes(following.get(count - 1))) {
                String whole = text + '\n' + String.join("\n", following.subList(0, count));
                if (format.unquoted(whole).isEmpty()) {
                    return text;
                }
                lines.skip(count);
                return whole;
            }
        }
        return text;
    }
}
