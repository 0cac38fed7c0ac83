package io.foreshard.partitions.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the rows of a table group from a script for psql: each customer has a comment with its id, and then a COPY for each table. For one thread. */
public final class RowFile implements AutoCloseable {

    /** The script begins with the settings under which its values were written. */
    public static final String PREAMBLE = """
            SET client_encoding = 'UTF8';
            SET datestyle = 'ISO';
            SET intervalstyle = 'postgres';
            SET lc_monetary = 'C';
            """;

    static final String END_OF_ROWS = "\\.";
    private static final String CUSTOMER = "-- customer ";

    private final BufferedReader in;
    private @Nullable String line;
    private boolean isInRows;

    public RowFile(Path file) throws IOException {
        this.in = Files.newBufferedReader(file);
        this.line = in.readLine();
    }

    /** The id is escaped, so that it cannot end the comment. */
    static String heading(String customer) {
        return CUSTOMER + URLEncoder.encode(customer, UTF_8);
    }

    static String copy(String table, String columns) {
        return "COPY " + table + " (" + columns + ") FROM stdin;";
    }

    /** Skips what is left of the present customer. */
    public Optional<String> nextCustomer() {
        while (line != null && (isInRows || !line.startsWith(CUSTOMER))) {
            var _ = take();
        }
        return take().map(heading -> URLDecoder.decode(heading.substring(CUSTOMER.length()), UTF_8));
    }

    /** Returns the present customer's next COPY statement. */
    Optional<String> nextTable() {
        return line == null || line.startsWith(CUSTOMER) ? Optional.empty() : take();
    }

    Optional<String> nextRow() {
        return take().filter(row -> !row.equals(END_OF_ROWS));
    }

    private Optional<String> take() {
        Optional<String> taken = Optional.ofNullable(line);
        taken.ifPresent(text -> isInRows = isInRows ? !text.equals(END_OF_ROWS) : text.startsWith("COPY "));
        try {
            line = in.readLine();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return taken;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
