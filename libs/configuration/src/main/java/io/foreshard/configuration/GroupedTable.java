package io.foreshard.configuration;

import java.io.Serializable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A table of a group, as the file names it: {@code orders}, {@code customers(id)} or {@code {table: order_lines, through: orders}}. Immutable.
 *
 * @param name as SQL spells it, with its schema if the search path does not lead to it
 * @param keyOrNull the column that holds the customer, if it is not that of the group
 * @param throughOrNull the table of the group that a foreign key of this one references: a row belongs to the customer of its parent row
 */
public record GroupedTable(
        String name, @Nullable String keyOrNull, @Nullable String throughOrNull) implements Serializable {

    private static final String TABLE = "[\\p{L}_][\\p{L}\\d_$]*(?:\\.[\\p{L}_][\\p{L}\\d_$]*)?";

    /** The second alternative is a mapping, also as the file's parser writes it. */
    private static final Pattern FORM = Pattern.compile(
            "(" + TABLE + ")(?:\\(([\\p{L}_][\\p{L}\\d_$]*)\\))?|\\{table[=:] ?(" + TABLE + "), ?through[=:] ?(" + TABLE
                    + ")}|\\{through[=:] ?(" + TABLE + "), ?table[=:] ?(" + TABLE + ")}");

    /** Whether the file can name a table or a column like this. */
    public static boolean isName(String text) {
        return text.matches(TABLE);
    }

    public static GroupedTable parse(String text) {
        Matcher form = FORM.matcher(text.strip());
        if (!form.matches()) {
            throw new IllegalArgumentException("'" + text + "' names no table");
        }
        if (form.group(1) != null) {
            return new GroupedTable(form.group(1), form.group(2), null);
        }
        return form.group(3) != null
                ? new GroupedTable(form.group(3), null, form.group(4))
                : new GroupedTable(form.group(6), null, form.group(5));
    }
}
