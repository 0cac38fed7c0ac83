package io.foreshard.whatif.files;

import io.foreshard.logs.CsvFormat;
import io.foreshard.whatif.files.Rows.Row;
import java.io.IOException;
import java.util.List;

/** Reads the rows of a table below its header. A quoted cell may hold line breaks, and a row without any text is no row. Not thread-safe. */
final class CsvRows implements Rows {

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
        } else {
            List<String> rest = CsvFormat.endsInQuotes(text)
                    ? format.restOfRow(text, lines.peek(CsvFormat.MAX_LINES_PER_ROW))
                    : List.of();
            lines.skip(rest.size());
            String row = CsvFormat.joined(text, rest);
            if (!format.isHeader(row)) {
                rows.add(new Row(line, format, row));
            }
        }
        return true;
    }
}
