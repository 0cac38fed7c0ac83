package io.foreshard.jdbc;

import java.util.Arrays;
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

    static final String SET_CONFIG = "set_config";
    static final String CURRENT_SETTING = "current_setting";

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

    /** Its group 1 is a key of {@link #OWN_SYNTAX}, or its group 2 a name. */
    private static final Pattern SET = Pattern.compile("\\b(?:re)?set\\s++(?:session\\s++)?(?!all\\b)(?:"
            + "(role|schema|time(?=\\s+zone)|xml(?=\\s+option)|authorization|characteristics)(?![\\w.])"
            + "|(" + NAME + ")\\s*+(?:=|to\\b|$))");

    /** A string for EXECUTE, in which the name is put together at run time. */
    private static final Pattern COMPUTED_SET =
            Pattern.compile("['$]set\\s++(?:session\\s++)?[\\w.]*+(?:%[is\\d]|'\\s*+\\|\\|)");

    /** In these statements, SET begins a clause. */
    private static final Pattern HAS_SET_CLAUSE = Pattern.compile("\\b(?:update|alter|insert|create)\\s");

    /** A literal may have parentheses and a type around it, as it has where the driver shows a parameter. */
    private static final String LITERAL = "[\\s(]*+(?:cast[\\s(]++)?(?:%s)(?:[\\s)]++|(?:::|as\\s++)\\w++){0,8}";

    private static final Pattern LITERAL_NAME = Pattern.compile(LITERAL.formatted("e?'++(" + NAME + ")'++") + ",");
    private static final Pattern NAME_THAT_IS_READ = Pattern.compile(LITERAL.formatted("e?'++(" + NAME + ")'++"));
    private static final Pattern IS_LOCAL =
            Pattern.compile("(?:,|=>)" + LITERAL.formatted("true|'(?:t|true|on)'") + "$");
    private static final Pattern TEMPORARY = Pattern.compile(
            "\\b(?:create|replace|into|local|global)\\s++temp(?:orary)?\\s++(?!\\(|values)|\\bpg_temp\\.");
    private static final Pattern SESSION_LOCK = Pattern.compile("pg_(?:try_)?advisory_lock(?:_shared)?");
    private static final Pattern DROPPED_AT_COMMIT = Pattern.compile("on\\s++commit\\s++drop");

    private final Set<String> settings = new HashSet<>();
    private final Set<String> calls = new HashSet<>();
    private final Set<String> settingsThatAreRead = new HashSet<>();
    private boolean hasUnknownSettings;
    private boolean hasUnreadableCode;
    private boolean hasTemporaryTables;

    /** Whether the parameters of a prepared statement may decide what it changes. */
    static boolean dependsOnParameters(String sql) {
        return sql.contains("?") && sql.toLowerCase(Locale.ROOT).contains(SET_CONFIG);
    }

    /** Reads statements of the application, or the body of a function. */
    void add(String sql) {
        String text = withoutComments(sql.toLowerCase(Locale.ROOT));
        boolean runsStrings = text.contains("execute");
        addCalls(text);
        for (String statement : text.split(";", -1)) {
            if (statement.contains("set")) {
                addSets(statement, runsStrings);
            }
            hasTemporaryTables |= statement.contains("temp")
                    && TEMPORARY.matcher(statement).find()
                    && !DROPPED_AT_COMMIT.matcher(statement).find();
        }
    }

    /** Notes that code may have run whose text is not known, such as a function in C. */
    void addUnreadableCode() {
        hasUnreadableCode = true;
    }

    /** Text in dollar quotes is taken for code. */
    private static String withoutComments(String text) {
        char[] sql = text.toCharArray();
        for (int at = 0; at < sql.length; at++) {
            if (sql[at] == '\'') {
                at = Parser.parseSingleQuotes(sql, at, true);
            } else if (sql[at] == '-' || sql[at] == '/') {
                int last = sql[at] == '-' ? Parser.parseLineComment(sql, at) : Parser.parseBlockComment(sql, at);
                if (last > at) {
                    Arrays.fill(sql, at, Math.min(last + 1, sql.length), ' ');
                }
            }
        }
        return new String(sql);
    }

    private void addSets(String statement, boolean runsStrings) {
        Matcher clause = HAS_SET_CLAUSE.matcher(statement);
        String text = clause.find() ? statement.substring(0, clause.start()) : statement;
        for (Matcher set = SET.matcher(text); set.find(); ) {
            if (set.group(1) != null) {
                settings.addAll(OWN_SYNTAX.getOrDefault(set.group(1), List.of()));
            } else {
                addSetting(set.group(2).replace("\"", ""));
            }
        }
        hasUnknownSettings |= runsStrings && COMPUTED_SET.matcher(text).find();
    }

    private void addCalls(String text) {
        int close = 0;
        for (int open = text.indexOf('('); open >= 0; open = text.indexOf('(', open + 1)) {
            String name = nameBefore(text, open);
            if (name.equals(SET_CONFIG)) {
                // A nested call counts as one for the session, so that no text is searched twice for its end.
                boolean isNested = open < close;
                close = isNested ? close : closing(text, open);
                if (isNested || !IS_LOCAL.matcher(text).region(open, close).find()) {
                    addFirstArgument(LITERAL_NAME.matcher(text).region(open, close));
                }
            } else if (name.equals(CURRENT_SETTING)) {
                addRead(NAME_THAT_IS_READ.matcher(text).region(open, text.length()));
            } else if (!name.isEmpty() && calls.size() < MAX_NAMES) {
                calls.add(name);
            }
        }
    }

    private void addFirstArgument(Matcher literal) {
        if (literal.lookingAt()) {
            addSetting(literal.group(1));
        } else {
            hasUnknownSettings = true;
        }
    }

    private void addRead(Matcher literal) {
        if (literal.lookingAt() && settingsThatAreRead.size() < MAX_NAMES) {
            settingsThatAreRead.add(literal.group(1));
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

    boolean hasUnreadableCode() {
        return hasUnreadableCode;
    }

    /** The names that {@code current_setting} was given. */
    Set<String> settingsThatAreRead() {
        return Set.copyOf(settingsThatAreRead);
    }

    boolean hasTemporaryTables() {
        return hasTemporaryTables;
    }

    /** Whether an advisory lock was asked for that outlasts its transaction. */
    boolean hasSessionLocks() {
        return calls.stream().anyMatch(SESSION_LOCK.asMatchPredicate());
    }

    /** The words before a parenthesis, in lower case. Any of them may be a function that changes the session. */
    Set<String> calls() {
        return Set.copyOf(calls);
    }
}
