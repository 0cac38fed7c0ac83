package io.foreshard.whatif.files;

import io.foreshard.logs.JsonSplitter;
import io.foreshard.logs.LineFormat;
import io.foreshard.whatif.files.Rows.Row;
import java.io.IOException;
import java.util.List;

/** Reads JSON in any layout. Other lines are read in the log's format, since a copy of {@code access-logs} has both. Not thread-safe. */
final class JsonRows implements Rows {

    private final Lines lines;
    private final LineFormat format;
    private final JsonSplitter splitter = new JsonSplitter();

    JsonRows(Lines lines, LineFormat format) {
        this.lines = lines;
        this.format = format;
    }

    @Override
    public boolean readInto(List<Row> rows) throws IOException {
        JsonSplitter.Output out = (line, part) -> rows.add(
                part.length() > BoundedLines.MAX_LENGTH ? Row.oversize(line, "object") : new Row(line, format, part));
        String text = lines.next();
        if (text == null) {
            splitter.finish(out);
        } else {
            splitter.accept(lines.number(), text, out);
        }
        return text != null;
    }
}
