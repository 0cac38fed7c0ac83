package io.foreshard.configuration;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A column by whose value a customer is found, as the file names it: {@code checks.code}, or {@code lower(users.email)} to ignore the case. Immutable.
 */
public record LookUpColumn(String table, String column, boolean ignoresCase) {
    private static final Pattern FORM = Pattern.compile("(.+)\\.([^.]+)");
    private static final String LOWER = "lower(";

    public static Optional<LookUpColumn> parse(String text) {
        boolean ignoresCase = text.startsWith(LOWER) && text.endsWith(")");
        Matcher form = FORM.matcher(ignoresCase ? text.substring(LOWER.length(), text.length() - 1) : text);
        return form.matches() && GroupedTable.isName(form.group(1)) && GroupedTable.isName(form.group(2))
                ? Optional.of(new LookUpColumn(form.group(1), form.group(2), ignoresCase))
                : Optional.empty();
    }

    /** Returns the name by which proxies and applications ask for it. */
    public String name() {
        return table + "." + column;
    }
}
