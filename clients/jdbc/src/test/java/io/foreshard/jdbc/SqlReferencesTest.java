package io.foreshard.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.jdbc.SqlReferences.Reference;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqlReferencesTest {

    private static final Reference USERS = new Reference(null, "users", false);

    @ParameterizedTest
    @CsvSource(delimiter = '→', quoteCharacter = '`', textBlock = """
            select u1_0.id from Users u1_0 where u1_0.id=?                   → true
            SELECT 1 FROM a, (SELECT 1 WHERE true) b, ONLY "users"           → true
            SELECT 1 FROM a JOIN b USING (x) JOIN c ON f(x, y), users        → true
            SELECT 1 FROM a LEFT JOIN ((users u JOIN b ON true)) ON true     → true
            SELECT E'\\'', 'it''s', $a$'$a$ /* ' */ FROM users               → true
            WITH gone AS (DELETE FROM a USING users RETURNING 1) TABLE gone  → true
            INSERT INTO users(id) VALUES (1)                                 → true
            SELECT 1; UPDATE ONLY users SET a = 1                            → true
            MERGE INTO a USING users ON true WHEN MATCHED THEN DELETE        → true
            TABLE users                                                      → true
            COPY users TO STDOUT                                             → true
            DO $$BEGIN DELETE FROM users; END$$                              → true
            BEGIN q := 'SELECT ''a'' FROM users'; EXECUTE q; END             → true
            SELECT a, users, b AS users FROM plans users ORDER BY a, users   → false
            SELECT 1 FROM a JOIN b USING (users) WHERE f(a, users)           → false
            SELECT a IS DISTINCT FROM users, 'from users' -- from users      → false
            INSERT INTO plans (a, users) VALUES ('from users', $1)           → false
            UPDATE plans SET a = (SELECT 1 FROM b), users = 2                → false
            SELECT 1 FROM "Users", other.users                               → false
            ALTER TABLE users ADD b int REFERENCES users                     → false
            """)
    void a_name_counts_where_a_table_stands(String sql, boolean isUsed) {
        assertEquals(isUsed, SqlReferences.in(sql).contains(USERS));
    }

    @Test
    void a_call_names_a_function() {
        assertEquals(Set.of(new Reference("a b", "total", true)), SqlReferences.in("{? = call \"a b\" . Total}"));
    }

    @Test
    void a_long_literal_does_not_exhaust_the_stack() {
        assertEquals(Set.of(USERS), SqlReferences.in("SELECT '" + "a''".repeat(300_000) + "' FROM users"));
    }
}
