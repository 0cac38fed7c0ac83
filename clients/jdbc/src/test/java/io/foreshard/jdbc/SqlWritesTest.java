package io.foreshard.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqlWritesTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            /* a; b */ update t set a = ';delete';                      | T   | true  | false
            DELETE FROM t RETURNING id -- ; update                      | T   | true  | false
            MERGE INTO t USING s ON (a) WHEN MATCHED THEN UPDATE SET b  | T   | true  | false
            INSERT INTO t (a) SELECT a FROM s                           | T   | true  | false
            INSERT INTO t VALUES ((SELECT 1)) ON CONFLICT DO NOTHING    | ``  | false | false
            WITH x AS (DELETE FROM t RETURNING 1) SELECT count(*)       | T   | false | false
            WITH x AS (SELECT 1 FOR UPDATE) UPDATE t SET a = $1         | T   | false | false
            UPDATE t SET a = 1; UPDATE t SET a = 2                      | T T | false | false
            UPDATE t SET a = 1; COMMIT                                  | T   | false | true
            SELECT "update", $x$; delete$x$, E'\\'; delete' FOR UPDATE  | ``  | false | false
            CREATE TABLE t (a int REFERENCES s (a) ON DELETE CASCADE)   | ``  | false | false
            DELETE FROM ONLY (s."a;B")                                  | s."a;B" | true | false
            ;'unfinished                                                | ``  | false | false
            """)
    void writes_that_look_for_rows_are_found(String sql, String tables, boolean isInResult, boolean isCommittedUnseen) {
        List<String> names = tables.isEmpty() ? List.of() : List.of(tables.split(" ", -1));
        assertEquals(new SqlWrites(names, isInResult, isCommittedUnseen), SqlWrites.of(sql, true));
    }
}
