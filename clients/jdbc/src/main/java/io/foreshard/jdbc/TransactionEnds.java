package io.foreshard.jdbc;

import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.core.Parser;

/** Refuses SQL that ends its transaction and continues in another one. That one would not have entered, so it could read at a home that the customer has left. */
final class TransactionEnds {

    private static final Pattern END = Pattern.compile(
            "(?:\\s++|--[^\\n]*+|/\\*.*?\\*/)*+(?:commit|end|rollback|abort)\\b(?:\\s++(?:work|transaction)\\b)?+"
                    + "(?!\\s++to\\b)(?<chain>\\s++and\\s++chain\\b)?",
            Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
    private static final Pattern ONLY_COMMENTS = Pattern.compile("(?:\\s++|--[^\\n]*+|/\\*.*?\\*/)*+", Pattern.DOTALL);

    private TransactionEnds() {}

    /** @param sql the texts of one execution */
    static void check(List<String> sql) throws SQLException {
        boolean hasEnded = false;
        for (String text : sql) {
            for (String statement : statementsOf(text)) {
                Matcher end = END.matcher(statement);
                boolean ends = end.lookingAt();
                if ((ends && end.group("chain") != null)
                        || (hasEnded && !ONLY_COMMENTS.matcher(statement).matches())) {
                    throw new SQLFeatureNotSupportedException(
                            "the customer could move between two transactions of one execution:"
                                    + " send what follows a COMMIT or a ROLLBACK separately, and leave out AND CHAIN",
                            "0A000");
                }
                hasEnded |= ends;
            }
        }
    }

    private static List<String> statementsOf(String text) throws SQLException {
        return text.indexOf(';') < 0
                ? List.of(text)
                : Parser.parseJdbcSql(text, true, false, true, false, false).stream()
                        .map(query -> query.nativeSql)
                        .toList();
    }
}
