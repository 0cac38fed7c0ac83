package io.foreshard.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqlWritesTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            /* a; b */ update t set a = ';delete';                      | 1 | true  | false
            DELETE FROM t RETURNING id -- ; update                      | 1 | true  | false
            MERGE INTO t USING s ON (a) WHEN MATCHED THEN UPDATE SET b  | 1 | true  | false
            INSERT INTO t (a) SELECT a FROM s                           | 1 | true  | false
            INSERT INTO t VALUES ((SELECT 1)) ON CONFLICT DO NOTHING    | 0 | false | false
            WITH x AS (DELETE FROM t RETURNING 1) SELECT count(*)       | 1 | false | false
            WITH x AS (SELECT 1 FOR UPDATE) UPDATE t SET a = $1         | 1 | false | false
            UPDATE t SET a = 1; UPDATE t SET a = 2                      | 2 | false | false
            UPDATE t SET a = 1; COMMIT                                  | 1 | false | true
            SELECT "update", $x$; delete$x$, E'\\'; delete' FOR UPDATE  | 0 | false | false
            CREATE TABLE t (a int REFERENCES s (a) ON DELETE CASCADE)   | 0 | false | false
            ;'unfinished                                                | 0 | false | false
            """)
    void writes_that_look_for_rows_are_found(String sql, int count, boolean isInResult, boolean isCommittedUnseen) {
        assertEquals(new SqlWrites(count, isInResult, isCommittedUnseen), SqlWrites.of(sql, true));
    }
}
