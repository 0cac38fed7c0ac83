package io.foreshard.jdbc;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the tables and views whose rows a text of SQL reads or writes, and the functions that it calls. A name counts by its place, so a column, an alias
 * or a literal may equal a table's name. A change of a table's definition does not count. Not thread-safe.
 */
final class SqlReferences {

    /** @param schema null if the text leaves it to the search path */
    record Reference(@Nullable String schema, String name, boolean isFunction) {}

    private static final Pattern IDENTIFIER = Pattern.compile("(?:\"[^\"]*+\")++|[\\p{L}_][\\p{L}\\w$]*+");
    private static final Pattern TOKEN = Pattern.compile(
            "--[^\\n]*+|/\\*.*?\\*/"
                    + "|[eE]'(?<escaped>(?:[^'\\\\]++|\\\\.|'')*+)'|'(?<plain>(?:[^']++|'')*+)'"
                    + "|\\$(?<tag>(?:[\\p{L}_]\\w*+)?)\\$(?<body>.*?)\\$\\k<tag>\\$"
                    + "|(?<name>(?:" + IDENTIFIER + ")(?:\\s*+\\.\\s*+(?:" + IDENTIFIER + "))*+)(?<call>(?=\\s*+\\())?"
                    + "|(?<sign>[(),;])",
            Pattern.DOTALL);

    private static final Set<String> AFTER_FROM_LIST =
            Set.of("select", "where", "group", "order", "window", "set", "returning", "values", "into", "loop");
    private static final Set<String> BEFORE_TABLE_QUERY = Set.of(";", "(", "union", "intersect", "except", "all", "as");

    private final Set<Reference> found = new LinkedHashSet<>();
    private final List<String> strings = new ArrayList<>();

    /** For each open parenthesis, it holds whether the text around it is in a list of tables. */
    private final Deque<Boolean> outer = new ArrayDeque<>();

    private String previous = ";";
    private boolean isInFromList;
    private boolean expectsTable;
    private boolean runsStrings;

    private SqlReferences() {}

    /** The strings of a text with {@code DO} or {@code EXECUTE} are read as SQL too. */
    static Set<Reference> in(String sql) {
        SqlReferences text = new SqlReferences();
        for (Matcher token = TOKEN.matcher(sql); token.find(); ) {
            text.read(token);
        }
        if (text.runsStrings) {
            text.strings.forEach(code -> text.found.addAll(in(code)));
        }
        return text.found;
    }

    private void read(Matcher token) {
        if (token.group("name") != null) {
            readName(token.group("name"), token.group("call") != null);
        } else if (token.group("sign") != null) {
            readSign(token.group("sign"));
        } else if (token.group("body") != null) {
            readString(token.group("body"));
        } else if (token.group("plain") != null) {
            readString(token.group("plain").replace("''", "'"));
        } else if (token.group("escaped") != null) {
            readString(token.group("escaped").replace("''", "'").replace("\\'", "'"));
        }
    }

    private void readString(String content) {
        strings.add(content);
        expectsTable = false;
    }

    private void readName(String name, boolean isCalled) {
        String word = name.toLowerCase(Locale.ROOT);
        if (isCalled || previous.equals("call")) {
            found.add(reference(name, true));
        }
        if (expectsTable && !word.equals("only")) {
            found.add(reference(name, false));
        }
        // The words FROM and USING also precede columns, in IS DISTINCT FROM and in a join's USING (...).
        boolean beginsList =
                (word.equals("from") && !previous.equals("distinct")) || (word.equals("using") && !isCalled);
        isInFromList = beginsList || (isInFromList && !AFTER_FROM_LIST.contains(word));
        expectsTable = switch (word) {
            case "join", "update", "into" -> true;
            case "copy", "truncate" -> previous.equals(";");
            case "table" -> expectsTable || BEFORE_TABLE_QUERY.contains(previous);
            case "only" -> expectsTable;
            default -> beginsList;
        };
        runsStrings |= word.equals("execute") || (word.equals("do") && previous.equals(";"));
        previous = word;
    }

    private void readSign(String sign) {
        switch (sign) {
            case "(" -> {
                outer.push(isInFromList);
                isInFromList = expectsTable;
            }
            case "," -> expectsTable = isInFromList;
            default -> {
                isInFromList = sign.equals(")") && Boolean.TRUE.equals(outer.poll());
                expectsTable = false;
            }
        }
        previous = sign;
    }

    private static Reference reference(String name, boolean isFunction) {
        List<String> parts = IDENTIFIER
                .matcher(name)
                .results()
                .map(part -> folded(part.group()))
                .toList();
        return new Reference(parts.size() > 1 ? parts.get(parts.size() - 2) : null, parts.getLast(), isFunction);
    }

    private static String folded(String identifier) {
        return identifier.startsWith("\"")
                ? identifier.substring(1, identifier.length() - 1).replace("\"\"", "\"")
                : identifier.toLowerCase(Locale.ROOT);
    }
}
