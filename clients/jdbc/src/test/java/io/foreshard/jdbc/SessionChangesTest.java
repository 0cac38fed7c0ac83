package io.foreshard.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionChangesTest {

    @ParameterizedTest
    @CsvSource(delimiter = '→', quoteCharacter = '`', textBlock = """
            /* update it */ SET SESSION "App".tenant=5                        → app.tenant
            UPDATE t SET a = 1; set role.name to x; SET ROLE "a b"            → role role.name
            SET SESSION AUTHORIZATION ann; SET TIME ZONE 'UTC'                → session_authorization timezone
            SELECT pg_catalog.set_config ('app.tenant', f(')', true), false)  → app.tenant
            SELECT set_config('app.tenant', ?, ?)                             → app.tenant
            BEGIN EXECUTE format('SET search_path TO %I', s); END             → search_path
            BEGIN EXECUTE format('SET app.%I TO 1', s); END                   → unknown
            BEGIN EXECUTE 'SET ' || s; END                                    → unknown
            SELECT set_config(?, ?, false)                                    → unknown
            SELECT set_config('app.' || k, v, false)                          → unknown
            SELECT 1 INTO TEMP t                                              → tables
            CREATE TABLE pg_temp.t ()                                         → tables
            SELECT set_config(?, f(?), TRUE); SET LOCAL ROLE a                → ``
            SET LOCAL a = 1; SET CONSTRAINTS ALL DEFERRED                     → ``
            UPDATE users SET role = 'a'; ALTER TABLE t SET SCHEMA s           → ``
            INSERT INTO temp (a) VALUES ('set it to 1')                       → ``
            CREATE TEMPORARY TABLE t () ON COMMIT DROP                        → ``
            """)
    void only_changes_that_outlast_their_transaction_are_found(String sql, String expected) {
        SessionChanges changes = new SessionChanges();
        changes.add(sql);

        Set<String> found = new TreeSet<>(changes.settings());
        if (changes.hasUnknownSettings()) {
            found.add("unknown");
        }
        if (changes.hasTemporaryTables()) {
            found.add("tables");
        }
        assertEquals(expected, String.join(" ", found));
    }
}
