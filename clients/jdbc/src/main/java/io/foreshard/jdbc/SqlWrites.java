package io.foreshard.jdbc;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.postgresql.core.Parser;

/**
 * The writes in a text of SQL that look for rows, and so succeed where there are none: UPDATE, DELETE, MERGE, and INSERT from a query. Only words are
 * read, so writes inside functions and procedures are not found.
 *
 * @param tables the table of each write, as SQL spells it
 * @param isInResult whether the text is one such write, whose count or returned rows show what it has changed
 * @param isCommittedUnseen whether the text goes on to end the transaction after such a write
 */
record SqlWrites(List<String> tables, boolean isInResult, boolean isCommittedUnseen) {

    private static final Set<String> WRITES = Set.of("UPDATE", "DELETE", "MERGE", "INSERT");
    private static final Set<String> ENDS = Set.of("COMMIT", "END", "ROLLBACK", "ABORT");
    private static final Set<String> BEFORE_TABLE = Set.of("FROM", "INTO", "ONLY", "(");

    static SqlWrites of(String sql, boolean standardConformingStrings) {
        List<List<String>> statements = statements(sql.toCharArray(), standardConformingStrings);
        List<String> tables = new ArrayList<>();
        boolean isCommittedUnseen = false;
        for (List<String> words : statements) {
            isCommittedUnseen |= !tables.isEmpty() && ENDS.contains(words.get(0));
            tables.addAll(writtenTables(words));
        }
        boolean isInResult = tables.size() == 1
                && statements.size() == 1
                && WRITES.contains(statements.get(0).get(0));
        return new SqlWrites(List.copyOf(tables), isInResult, isCommittedUnseen);
    }

    /** A write begins its statement, or follows a parenthesis of WITH. That leaves out FOR UPDATE, DO UPDATE and the actions of MERGE. */
    private static List<String> writtenTables(List<String> words) {
        int candidates = words.get(0).equals("WITH") ? words.size() : 1;
        List<String> tables = new ArrayList<>();
        for (int i = 0; i < candidates; i++) {
            boolean begins =
                    i == 0 || words.get(i - 1).equals("(") || words.get(i - 1).equals(")");
            if (begins && WRITES.contains(words.get(i)) && (!words.get(i).equals("INSERT") || hasQuery(words, i))) {
                tables.add(tableAfter(words, i));
            }
        }
        return tables;
    }

    private static String tableAfter(List<String> words, int write) {
        return words.stream()
                .skip(write + 1L)
                .filter(word -> !BEFORE_TABLE.contains(word))
                .findFirst()
                .orElse("");
    }

    /** An INSERT of values that changes nothing has met a conflict, and has therefore found its row. */
    private static boolean hasQuery(List<String> words, int insert) {
        return words.subList(insert, words.size()).stream()
                .filter(word -> word.equals("SELECT") || word.equals("VALUES"))
                .findFirst()
                .filter("SELECT"::equals)
                .isPresent();
    }

    /** The words and the parentheses of each statement, without comments and strings. A qualified name is one word. */
    private static List<List<String>> statements(char[] sql, boolean standardConformingStrings) {
        List<List<String>> statements = new ArrayList<>();
        List<String> words = new ArrayList<>();
        statements.add(words);
        for (int at = 0; at < sql.length; at++) {
            switch (sql[at]) {
                case '\'' -> at = Parser.parseSingleQuotes(sql, at, standardConformingStrings);
                case '$' -> at = Parser.parseDollarQuotes(sql, at);
                case '-' -> at = Parser.parseLineComment(sql, at);
                case '/' -> at = Parser.parseBlockComment(sql, at);
                case '(', ')' -> words.add(String.valueOf(sql[at]));
                case ';' -> {
                    words = new ArrayList<>();
                    statements.add(words);
                }
                default -> at = addWord(sql, at, words);
            }
        }
        statements.removeIf(List::isEmpty);
        return statements;
    }

    /** Returns the position of the last character that it has read, as the driver's methods do. */
    private static int addWord(char[] sql, int start, List<String> words) {
        if (!Parser.isIdentifierStartChar(sql[start]) && sql[start] != '"') {
            return start;
        }
        int end = start;
        while (end < sql.length && (Parser.isIdentifierContChar(sql[end]) || sql[end] == '.' || sql[end] == '"')) {
            end = Math.min(sql.length, (sql[end] == '"' ? Parser.parseDoubleQuotes(sql, end) : end) + 1);
        }
        String word = new String(sql, start, end - start);
        // PostgreSQL ignores the case only of ASCII letters outside of quotes.
        boolean ignoresCase = word.chars().allMatch(letter -> letter < 128 && letter != '"');
        words.add(ignoresCase ? word.toUpperCase(Locale.ROOT) : word);
        return end - 1;
    }
}
