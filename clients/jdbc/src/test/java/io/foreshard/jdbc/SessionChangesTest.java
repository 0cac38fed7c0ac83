package io.foreshard.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionChangesTest {

    /** If each call were searched for its end, this would take hours. */
    @Test
    void a_long_literal_is_read_once() {
        SessionChanges changes = new SessionChanges();
        changes.add("SELECT '" + "set_config(".repeat(300_000) + "'; SET ROLE a");

        assertEquals(Set.of("role"), changes.settings());
    }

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
            /** create; set role */ SET app.t = '--'; RESET ROLE              → app.t role
            RESET search_path; RESET ALL                                      → search_path
            SELECT set_config(cast(E'app.t' as text), ?, false)               → app.t
            SELECT 'Set ' || n FROM games WHERE a LIKE 'set %silver'          → ``
            BEGIN q := q || ' SET ' || c; EXECUTE q; END                      → ``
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
