package io.foreshard.partitions.tables;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.foreshard.configuration.GroupedTable;
import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.partitions.postgres.PostgresFailures;
import io.foreshard.partitions.postgres.Statements;
import io.foreshard.partitions.tables.Finding.Severity;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What the tables of a group look like in one partition, whether or not the fence is installed there. Immutable.
 *
 * @param findings those that need no look at another partition
 * @param columns those that migrations copy
 */
record TableSurvey(List<Finding> findings, List<Column> columns, List<Sequence> sequences) {

    private static final int FIRST_VERSION_WITH_PARAMETER_RIGHTS = 15;

    /** The installation repairs GRANT by itself, and SILENCE is no obstacle. */
    private static final String OBSTACLES = """
            SELECT CASE effect WHEN 'UPDATE' THEN 'WARNING' ELSE 'BLOCKS' END, problem, remedy
            FROM (%s) o WHERE effect NOT IN ('GRANT', 'SILENCE')
            """;

    /** The tables that moves write: those of the group, and the shared ones. */
    private static final String GIVEN = """
            WITH given AS (
                SELECT name, to_regclass(name) AS id FROM (SELECT ?::jsonb) p (settings), LATERAL (
                    SELECT value ->> 'name' FROM jsonb_array_elements(settings -> 'tables')
                    UNION SELECT jsonb_array_elements_text(settings -> 'shared')) t (name))
            """;

    private static final String COLUMNS = GIVEN + """
            SELECT name, format('%I %s', a.attname, format_type(a.atttypid, a.atttypmod))
            FROM given JOIN pg_attribute a ON a.attrelid = id AND a.attnum > 0 AND NOT a.attisdropped AND a.attgenerated = ''
            """;

    /** Those that the tables own, and those in the defaults of their columns, each with a query for its position and the highest number in an index. */
    private static final String SEQUENCES = GIVEN + """
            , fed (sequence, relation, number) AS (
                SELECT objid, id, refobjsubid FROM pg_depend JOIN given ON refobjid = id WHERE classid = 'pg_class'::regclass
                UNION SELECT refobjid, id, adnum FROM pg_depend JOIN pg_attrdef a ON a.oid = objid JOIN given ON adrelid = id WHERE classid = 'pg_attrdef'::regclass)
            SELECT seqrelid::regclass::text, seqstart, seqincrement, seqmin, seqmax,
                format('SELECT last_value, is_called, greatest(last_value%s) FROM %s', (
                    SELECT string_agg(format(', (SELECT max(%I) FROM %s)', attname, relation), '')
                    FROM fed JOIN pg_attribute ON attrelid = relation AND attnum = number
                    WHERE sequence = seqrelid AND atttypid = ANY ('{int2, int4, int8}'::regtype[]) AND has_table_privilege(relation, 'SELECT')
                        AND NOT row_security_active(relation)
                        AND EXISTS (SELECT FROM pg_index WHERE indrelid = relation AND indkey[0] = number AND indisunique AND indisvalid AND indpred IS NULL)),
                    seqrelid::regclass)
            FROM pg_sequence WHERE has_table_privilege(seqrelid, 'SELECT') AND seqrelid IN (SELECT sequence FROM fed)
            """;

    /** Each comes with a query for a row that breaks it. From PostgreSQL 18 on, NOT NULL can be one, and a check may not be enforced at all. */
    private static final String UNVALIDATED = GIVEN + """
            SELECT id::text, quote_ident(conname), format('SELECT EXISTS (SELECT FROM %s WHERE NOT (%s))', id, coalesce(pg_get_expr(conbin, conrelid),
                (SELECT format('num_nulls(%I) = 0', attname) FROM pg_attribute WHERE attrelid = id AND attnum = conkey[1])))
            FROM given JOIN pg_constraint c ON conrelid = id
            WHERE contype IN ('c', 'n') AND NOT convalidated AND to_jsonb(c) ->> 'conenforced' IS DISTINCT FROM 'false'
            """;

    record Column(String table, String nameAndType) {}

    private record Unvalidated(String table, String constraint, String violationQuery) {}

    /** @param settings see {@link #settings} */
    static TableSurvey of(Connection connection, String settings) throws SQLException {
        List<Finding> findings = new ArrayList<>();
        for (String query : List.of(
                OBSTACLES.formatted(Scripts.query("obstacles.sql", settings)), Scripts.query("advice.sql", settings))) {
            findings.addAll(Statements.list(
                    connection,
                    query,
                    row -> new Finding(Severity.valueOf(row.getString(1)), row.getString(2), row.getString(3))));
        }
        for (Unvalidated check : Statements.list(
                connection,
                UNVALIDATED,
                row -> new Unvalidated(row.getString(1), row.getString(2), row.getString(3)),
                settings)) {
            findings.addAll(violations(connection, check));
        }
        return new TableSurvey(
                findings,
                Statements.list(connection, COLUMNS, row -> new Column(row.getString(1), row.getString(2)), settings),
                sequences(connection, settings));
    }

    static List<Sequence> sequences(Connection connection, String settings) throws SQLException {
        return Statements.list(connection, SEQUENCES, row -> sequence(connection, row), settings);
    }

    /** The group as JSON, in the form that {@code obstacles.sql} describes. */
    static String settings(Connection connection, TableGroupConfiguration group, String mover) throws SQLException {
        ObjectNode settings = new ObjectMapper().createObjectNode();
        settings.put("key", group.key()).put("mover", mover).put("may_silence", maySilence(connection, mover));
        ArrayNode tables = settings.putArray("tables");
        for (GroupedTable table : group.tables()) {
            ObjectNode one = tables.addObject().put("name", quoted(table.name()));
            if (table.throughOrNull() != null) {
                one.put("through", quoted(table.throughOrNull()));
            } else {
                one.put("key", table.keyOrNull() == null ? group.key() : table.keyOrNull());
            }
        }
        ArrayNode stay = settings.putArray("stay");
        group.stay().forEach(table -> stay.add(quoted(table)));
        ArrayNode shared = settings.putArray("shared");
        group.shared().forEach(table -> shared.add(quoted(table)));
        return settings.toString();
    }

    private static boolean maySilence(Connection connection, String mover) throws SQLException {
        String right = connection.getMetaData().getDatabaseMajorVersion() >= FIRST_VERSION_WITH_PARAMETER_RIGHTS
                ? "has_parameter_privilege(oid, 'session_replication_role', 'SET')"
                : "rolsuper";
        return Statements.one(
                connection,
                "SELECT EXISTS (SELECT FROM pg_roles WHERE rolname = ? AND " + right + ")",
                row -> row.getBoolean(1),
                mover);
    }

    private static String quoted(String table) {
        return Arrays.stream(table.split("\\."))
                .map(part -> '"' + part.replace("\"", "\"\"") + '"')
                .collect(Collectors.joining("."));
    }

    /** A row that was there before a constraint was added NOT VALID cannot be inserted anywhere. */
    private static List<Finding> violations(Connection connection, Unvalidated check) throws SQLException {
        String what = "the constraint " + check.constraint() + " of " + check.table() + ", which is NOT VALID";
        String remedy = "correct the rows, then: ALTER TABLE %s VALIDATE CONSTRAINT %s;"
                .formatted(check.table(), check.constraint());
        try (var statement = connection.createStatement();
                ResultSet row = statement.executeQuery(check.violationQuery())) {
            return row.next() && row.getBoolean(1)
                    ? List.of(new Finding(Severity.BLOCKS, "rows break " + what + ", and could not arrive", remedy))
                    : List.of();
        } catch (SQLException e) {
            if (PostgresFailures.isConnectionFailure(e)) {
                throw e;
            }
            return List.of(new Finding(
                    Severity.WARNING,
                    "a customer cannot move if its rows break " + what + "; the search for such rows did not finish",
                    remedy));
        }
    }

    private static Sequence sequence(Connection connection, ResultSet row) throws SQLException {
        return Statements.one(
                connection,
                row.getString(6),
                position -> new Sequence(
                        row.getString(1),
                        row.getLong(2),
                        row.getLong(3),
                        row.getLong(4),
                        row.getLong(5),
                        position.getLong(1),
                        position.getBoolean(2),
                        position.getLong(3)));
    }
}
