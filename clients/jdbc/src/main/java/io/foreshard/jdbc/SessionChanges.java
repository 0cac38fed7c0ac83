package io.foreshard.jdbc;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.core.Parser;

/**
 * Collects what texts of SQL may have changed in their session. PostgreSQL cannot list settings with names such as {@code app.tenant}, so the names
 * have to come from the texts. Quoted text is read too, since it may be the body of a {@code DO} or an {@code EXECUTE}. A name that is found in error is
 * harmless, because the values are read from the server. Not thread-safe.
 */
final class SessionChanges {

    /** The limit for the names of settings, and that for the names of functions. */
    static final int MAX_NAMES = 10_000;

    private static final String NAME = "[\\p{L}\\w.\"]++";
    private static final Map<String, List<String>> OWN_SYNTAX = Map.of(
            "role", List.of("role"),
            "schema", List.of("search_path"),
            "time", List.of("timezone"),
            "xml", List.of("xmloption"),
            "authorization", List.of("session_authorization"),
            "characteristics",
                    List.of(
                            "default_transaction_isolation",
                            "default_transaction_read_only",
                            "default_transaction_deferrable"));

    /** Its group 1 is a key of {@link #OWN_SYNTAX}, and group 2 a name. With neither, the name is put together at run time. */
    private static final Pattern SET = Pattern.compile("\\bset\\s++(?:session\\s++)?(?:"
            + "(role|schema|time(?=\\s+zone)|xml(?=\\s+option)|authorization|characteristics)(?![\\w.])"
            + "|(" + NAME + ")\\s*+(?:=|to\\b)"
            + "|[\\w.]*+(?:%[is\\d]|'\\s*+\\|\\|))");

    /** In these statements, SET begins a clause. */
    private static final Pattern HAS_SET_CLAUSE = Pattern.compile("\\b(?:update|alter|insert|create)\\s");

    private static final Pattern COMMENT = Pattern.compile("/\\*[^*]*+\\*/|--.*+");
    private static final Pattern LITERAL_NAME = Pattern.compile("\\(\\s*+'++(" + NAME + ")'++(?:::\\w++)?\\s*+,");
    private static final Pattern IS_LOCAL = Pattern.compile("(?:,|=>)\\s*+(?:true|'(?:t|true|on)')\\s*+$");
    private static final Pattern TEMPORARY = Pattern.compile(
            "\\b(?:create|replace|into|local|global)\\s++temp(?:orary)?\\s++(?!\\(|values)|\\bpg_temp\\.");
    private static final Pattern DROPPED_AT_COMMIT = Pattern.compile("on\\s++commit\\s++drop");

    private final Set<String> settings = new HashSet<>();
    private final Set<String> calls = new HashSet<>();
    private boolean hasUnknownSettings;
    private boolean hasTemporaryTables;

    /** Reads statements of the application, or the body of a function. */
    void add(String sql) {
        String text = sql.toLowerCase(Locale.ROOT);
        addCalls(text);
        for (String statement : text.split(";", -1)) {
            if (statement.contains("set")) {
                addSet(statement);
            }
            hasTemporaryTables |= statement.contains("temp")
                    && TEMPORARY.matcher(statement).find()
                    && !DROPPED_AT_COMMIT.matcher(statement).find();
        }
    }

    private void addSet(String statement) {
        Matcher set = SET.matcher(statement);
        if (!set.find() || isClause(statement.substring(0, set.start()))) {
            return;
        }
        if (set.group(1) != null) {
            settings.addAll(OWN_SYNTAX.getOrDefault(set.group(1), List.of()));
        } else if (set.group(2) != null) {
            addSetting(set.group(2).replace("\"", ""));
        } else {
            hasUnknownSettings = true;
        }
    }

    private static boolean isClause(String before) {
        return HAS_SET_CLAUSE.matcher(COMMENT.matcher(before).replaceAll(" ")).find();
    }

    private void addCalls(String text) {
        for (int open = text.indexOf('('); open >= 0; open = text.indexOf('(', open + 1)) {
            String name = nameBefore(text, open);
            if (name.equals("set_config")) {
                addSetConfig(text.substring(open, closing(text, open)));
            } else if (!name.isEmpty() && calls.size() < MAX_NAMES) {
                calls.add(name);
            }
        }
    }

    private void addSetConfig(String arguments) {
        if (IS_LOCAL.matcher(arguments).find()) {
            return;
        }
        Matcher literal = LITERAL_NAME.matcher(arguments);
        if (literal.lookingAt()) {
            addSetting(literal.group(1));
        } else {
            hasUnknownSettings = true;
        }
    }

    private void addSetting(String name) {
        if (settings.size() < MAX_NAMES) {
            settings.add(name);
        } else {
            hasUnknownSettings = true;
        }
    }

    private static String nameBefore(String text, int open) {
        int end = open;
        while (end > 0 && (Parser.isSpace(text.charAt(end - 1)) || text.charAt(end - 1) == '"')) {
            end--;
        }
        int start = end;
        while (start > 0 && Parser.isIdentifierContChar(text.charAt(start - 1))) {
            start--;
        }
        return text.substring(start, end);
    }

    /** Returns the position of the parenthesis that closes this one, or the end of the text. */
    private static int closing(String text, int open) {
        int depth = 0;
        boolean isQuoted = false;
        for (int at = open; at < text.length(); at++) {
            char next = text.charAt(at);
            if (next == '\'') {
                isQuoted = !isQuoted;
            } else if (!isQuoted && next == '(') {
                depth++;
            } else if (!isQuoted && next == ')' && --depth == 0) {
                return at;
            }
        }
        return text.length();
    }

    /** The settings that were changed for the session, and not just for a transaction. */
    Set<String> settings() {
        return Set.copyOf(settings);
    }

    /** Whether a setting was changed whose name is not in the text. */
    boolean hasUnknownSettings() {
        return hasUnknownSettings;
    }

    boolean hasTemporaryTables() {
        return hasTemporaryTables;
    }

    /** The words before a parenthesis, in lower case. Any of them may be a function that changes the session. */
    Set<String> calls() {
        return Set.copyOf(calls);
    }
}
