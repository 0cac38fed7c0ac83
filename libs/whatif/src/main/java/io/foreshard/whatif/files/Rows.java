package io.foreshard.whatif.files;

import io.foreshard.logs.LineFormat;
import io.foreshard.logs.LogRecords;
import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.codec.RejectionReason;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Reads the rows of a file, a few lines at a time. */
interface Rows {

    /**
     * A row or an object. Which records it holds depends on the mapping, so it can be read again once that is known.
     *
     * @param line where it begins in the file
     * @param text or the reason why it cannot be read
     */
    record Row(long line, LineFormat format, Decoded<String> text) {

        Row(long line, LineFormat format, String text) {
            this(line, format, Decoded.of(text));
        }

        static Row oversize(long line, String what) {
            return new Row(
                    line,
                    text -> Optional.empty(),
                    Decoded.rejected(
                            RejectionReason.OVERSIZE,
                            "the " + what
                                    + " has more than 16 million characters, and the records in these are left out; write one record per line"));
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
     * Adds the next rows to a list; there may be none, or several.
     *
     * @return false when the file has ended
     */
    boolean readInto(List<Row> rows) throws IOException;
}
