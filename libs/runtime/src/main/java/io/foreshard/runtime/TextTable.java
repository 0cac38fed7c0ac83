package io.foreshard.runtime;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Aligns the columns of a table for people. The last column takes as much room as it needs. Not thread-safe. */
public final class TextTable {

    /** A longer cell shifts only the rest of its own line, so that one long key does not widen all lines. */
    private static final int MAX_WIDTH = 48;

    private final List<List<String>> rows = new ArrayList<>();

    public TextTable(String... header) {
        add(header);
    }

    /** Control characters in the cells are made visible, so that users' text cannot begin a line. */
    public void add(String... cells) {
        rows.add(Arrays.stream(cells).map(VisibleText::of).toList());
    }

    public void print(PrintWriter out) {
        int last = rows.get(0).size() - 1;
        int[] widths = IntStream.range(0, last)
                .map(column -> rows.stream()
                        .mapToInt(row -> row.get(column).length())
                        .filter(length -> length <= MAX_WIDTH)
                        .max()
                        .orElse(0))
                .toArray();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int column = 0; column < last; column++) {
                line.append(row.get(column))
                        .append(" "
                                .repeat(Math.max(
                                                0,
                                                widths[column] - row.get(column).length())
                                        + 2));
            }
            out.println(line.append(row.get(last)).toString().stripTrailing());
        }
    }
}
