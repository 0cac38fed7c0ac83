package io.foreshard.whatif.files;

import io.foreshard.logs.CsvFormat;
import io.foreshard.logs.TextCursor;
import java.util.List;

/** Reads the rows of a table below its header. A quoted cell may hold line breaks, and a row without any text is no row. Not thread-safe. */
final class CsvRows implements Rows {

    private final TextCursor text;
    private CsvFormat format;

    CsvRows(TextCursor text, CsvFormat format) {
        this.text = text;
        this.format = format;
    }

    @Override
    public boolean readInto(List<Row> rows) {
        long line = text.line();
        String row = format.nextRow(text);
        if (row == null) {
            return false;
        }
        List<String> columns = TableLayout.w3cColumns(row);
        if (!columns.isEmpty()) {
            format = new CsvFormat(format.separator(), columns); // a server that restarts may log other fields
        } else if (!format.isHeader(row)) {
            rows.add(new Row(line, format, row));
        }
        return true;
    }
}
