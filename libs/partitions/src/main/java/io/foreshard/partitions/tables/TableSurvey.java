package io.foreshard.partitions.tables;

import io.foreshard.partitions.postgres.PostgresFailures;
import io.foreshard.partitions.postgres.Statements;
import io.foreshard.partitions.tables.Finding.Severity;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What the tables of a group look like in one partition, whether or not the fence is installed there. Immutable.
 *
 * @param findings those that need no look at another partition
 * @param columns those that migrations copy
 */
record TableSurvey(List<Finding> findings, List<Column> columns) {

    /** The installation repairs GRANT by itself, and SILENCE is no obstacle. */
    private static final String OBSTACLES = """
            WITH o AS (%s)
            SELECT CASE effect WHEN 'UPDATE' THEN 'WARNING' ELSE 'BLOCKS' END, problem, remedy
            FROM o WHERE effect NOT IN ('GRANT', 'SILENCE', 'UNDECIDED')
            UNION ALL
            SELECT 'BLOCKS', 'these tables are in no list of the group, so they may hold rows of customers that would stay behind: '
                || string_agg(name, ', ' ORDER BY name), 'add each to tables:, shared: or stay:, and run foreshard tables install'
            FROM o, LATERAL (SELECT concat_ws('.', CASE WHEN NOT pg_table_is_visible(c.oid) THEN nspname END, relname) COLLATE "C"
                FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE c.oid = subject) t (name)
            WHERE effect = 'UNDECIDED' HAVING count(*) > 0
            """;

    private static final String DERIVED_VIEWS = """
            SELECT 'WARNING', 'the rows of the materialized view ' || id::text || ' do not move: until its next refresh, it lacks customers who have arrived, '
                'and keeps those who have left or were erased', 'make it an ordinary view, or run this regularly in every partition: REFRESH MATERIALIZED VIEW ' || id::text || ';'
            FROM (%s) v
            """;

    /** The tables that moves write: those of the group, and the shared ones. */
    private static final String GIVEN = """
            WITH given AS (
                SELECT name, to_regclass(name) AS id FROM (SELECT ?::jsonb) p (settings), LATERAL (
                    SELECT value ->> 'name' FROM jsonb_array_elements(settings -> 'tables')
                    UNION SELECT jsonb_array_elements_text(settings -> 'shared')) t (name))
            """;

    private static final String COLUMNS = GIVEN + """
            SELECT name, quote_ident(a.attname), format_type(a.atttypid, a.atttypmod)
            FROM given JOIN pg_attribute a ON a.attrelid = id AND a.attnum > 0 AND NOT a.attisdropped AND a.attgenerated = ''
            """;

    /**
     * Each comes with its owner and with a query for a row that breaks it. From PostgreSQL 18 on, NOT NULL can be one, and a check may not be enforced at all.
     * For a domain, the query reads each value again as a move does, and so fails at such a row.
     */
    private static final String UNVALIDATED = GIVEN + """
            SELECT 'TABLE', id::text, quote_ident(conname), format('SELECT EXISTS (SELECT FROM %s WHERE NOT (%s))', id, coalesce(pg_get_expr(conbin, conrelid),
                (SELECT format('num_nulls(%I) = 0', attname) FROM pg_attribute WHERE attrelid = id AND attnum = conkey[1])))
            FROM given JOIN pg_constraint c ON conrelid = id
            WHERE contype IN ('c', 'n') AND NOT convalidated AND to_jsonb(c) ->> 'conenforced' IS DISTINCT FROM 'false'
            UNION ALL (
                WITH RECURSIVE contained (id, name, declared, type) AS (
                    SELECT id, attname, format_type(atttypid, atttypmod), atttypid FROM given JOIN pg_attribute ON attrelid = id AND attnum > 0 AND NOT attisdropped
                    UNION
                    SELECT id, name, declared, unnest(ARRAY[typbasetype, typelem] || ARRAY(SELECT atttypid FROM pg_attribute WHERE attrelid = typrelid AND attnum > 0))
                    FROM contained JOIN pg_type ON oid = type)
                SELECT 'DOMAIN', type::regtype::text, quote_ident(conname), format('SELECT count(%I::text::%s) < 0 FROM %s', name, declared, id)
                FROM contained JOIN pg_constraint ON contypid = type WHERE NOT convalidated)
            """;

    private static final String CHECK_VIOLATION = "23514";

    /** The tables that join an installed group, each with a query for a customer who has rows in it and is at home elsewhere. */
    private static final String JOINING = """
            SELECT to_regclass(t.name)::text, format($q$
                SELECT min(c.customer) FROM (SELECT DISTINCT %I::text COLLATE "default" FROM %s) c (customer)
                LEFT JOIN foreshard_tables.owner o ON o.table_group = %L AND o.customer = c.customer
                WHERE o.role = 'RELEASED' OR coalesce(o.role, 'INHERIT') = 'INHERIT' AND %L$q$, t.key, t.name, g.name, g.home <> g.partition)
            FROM (SELECT ?::jsonb) p (settings) JOIN foreshard_tables.table_group g ON g.name = settings ->> 'installed',
                jsonb_to_recordset(settings -> 'tables') t (name text, key text)
            WHERE EXISTS (SELECT FROM pg_attribute WHERE attrelid = to_regclass(t.name) AND attname = t.key)
                AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = to_regclass(t.name) AND tgname = 'zz_foreshard_row')
                AND NOT EXISTS (SELECT FROM foreshard_tables.member m WHERE to_regclass(m.name) = to_regclass(t.name))
            """;

    record Column(String table, String name, String type) {}

    private record Unvalidated(String kind, String owner, String constraint, String violationQuery) {}

    /** @param settings see {@link GroupSettings} */
    static TableSurvey of(Connection connection, String settings) throws SQLException {
        List<Finding> findings = new ArrayList<>();
        for (String query : List.of(
                OBSTACLES.formatted(Scripts.query("obstacles.sql", settings)),
                Scripts.query("advice.sql", settings),
                DERIVED_VIEWS.formatted(Scripts.query("derived-views.sql", settings)))) {
            findings.addAll(Statements.list(
                    connection,
                    query,
                    row -> new Finding(Severity.valueOf(row.getString(1)), row.getString(2), row.getString(3))));
        }
        for (Unvalidated check : Statements.list(
                connection,
                UNVALIDATED,
                row -> new Unvalidated(row.getString(1), row.getString(2), row.getString(3), row.getString(4)),
                settings)) {
            findings.addAll(violations(connection, check));
        }
        findings.addAll(strandedRows(connection, settings));
        return new TableSurvey(
                findings,
                Statements.list(
                        connection,
                        COLUMNS,
                        row -> new Column(row.getString(1), row.getString(2), row.getString(3)),
                        settings));
    }

    /** Listing a table brings none of its rows to the customers who have moved before. */
    private static List<Finding> strandedRows(Connection connection, String settings) throws SQLException {
        List<Finding> findings = new ArrayList<>();
        if (GroupSettings.isReadable(connection, "foreshard_tables.owner")) {
            for (var table : Statements.list(
                    connection, JOINING, row -> Map.entry(row.getString(1), row.getString(2)), settings)) {
                Statements.text(connection, table.getValue())
                        .ifPresent(
                                customer -> findings.add(
                                        new Finding(
                                                Severity.BLOCKS,
                                                "table " + table.getKey()
                                                        + " joins the group with rows of customers who are at home elsewhere, such as "
                                                        + customer,
                                                "run foreshard pause, insert those rows at their customers' homes, and delete them here")));
            }
        }
        return findings;
    }

    /** A row that was there before a constraint was added NOT VALID cannot be inserted anywhere. */
    private static List<Finding> violations(Connection connection, Unvalidated check) throws SQLException {
        String what = "the constraint " + check.constraint() + " of " + check.owner() + ", which is NOT VALID";
        String remedy = "correct the rows, then: ALTER %s %s VALIDATE CONSTRAINT %s;"
                .formatted(check.kind(), check.owner(), check.constraint());
        Finding broken = new Finding(Severity.BLOCKS, "rows break " + what + ", and could not arrive", remedy);
        try (var statement = connection.createStatement();
                ResultSet row = statement.executeQuery(check.violationQuery())) {
            return row.next() && row.getBoolean(1) ? List.of(broken) : List.of();
        } catch (SQLException e) {
            if (PostgresFailures.isConnectionFailure(e)) {
                throw e;
            }
            if (CHECK_VIOLATION.equals(e.getSQLState())) {
                return List.of(broken);
            }
            return List.of(new Finding(
                    Severity.WARNING,
                    "a customer cannot move if its rows break " + what + "; the search for such rows did not finish",
                    remedy));
        }
    }
}
