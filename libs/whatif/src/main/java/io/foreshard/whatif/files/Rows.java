package io.foreshard.whatif.files;

import io.foreshard.logs.LineFormat;
import io.foreshard.logs.LogRecords;
import io.foreshard.logs.LogText;
import io.foreshard.schemas.codec.Decoded;
import java.util.List;

/** Reads the rows of a file, one at a time. */
interface Rows {

    /**
     * A row or an object. Which records it holds depends on the mapping, so it can be read again once that is known.
     *
     * @param line where it begins in the file
     * @param text or the reason why it cannot be read
     */
    record Row(long line, LineFormat format, Decoded<String> text) {

        Row(long line, LineFormat format, String text) {
            this(line, format, LogText.bounded("line", text));
        }

        int length() {
            return text instanceof Decoded.Value<String> value ? value.value().length() : 0;
        }

        /** Passes on the records, and returns whether more are wanted. */
        boolean read(LogRecords records, LogRecords.Sink out) {
            return text instanceof Decoded.Rejected<String> rejected
                    ? out.offer(Decoded.rejected(rejected.reason(), rejected.detail()))
                    : records.read(format, text.orElseThrow(), out);
        }
    }

    /**
     * Adds the next row to a list, unless it is empty or a header.
     *
     * @return false when the file has ended
     */
    boolean readInto(List<Row> rows);
}
