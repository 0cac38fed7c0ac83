package io.foreshard.partitions.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.io.Resources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The SQL of one schema, and how it reaches a database that another release has set up. Tables change by numbered steps, which run once each. Functions
 * are replaced together, unless the database has a later revision of them. Immutable.
 *
 * <p>A database records what it has in the comment of one table, such as {@code Foreshard: step=1 revision=1 source=9f2c catalog=07be}. A table for that
 * would need a new grant for the services' role, would stop the subscribers of a publication of all tables, and would be empty in a dump of the schema.
 * The first checksum is that of the functions' script. The second is that of the functions in the catalog, and shows that something has replaced them
 * without a record.
 *
 * <p>The scripts decide in the database what to do, so that one that was printed for psql is also right later and elsewhere. The caller runs them in a
 * transaction, under a lock that keeps other installations out.
 *
 * @param steps the scripts of the steps from 1 on
 * @param revision of the functions; it grows with every change of them
 * @param functions the script that creates or replaces all functions
 */
public record VersionedSql(Schema schema, List<String> steps, int revision, String functions) {

    private static final int CHECKSUM_DIGITS = 16;
    private static final Pattern FUNCTION = Pattern.compile("(?m)^CREATE OR REPLACE FUNCTION \\w+\\.(\\w+)");

    private static final String CONDITIONAL = """
            DO $versioned$ BEGIN IF %s THEN
            EXECUTE $script$
            %s
            $script$;
            EXECUTE format('COMMENT ON TABLE %s IS %%L', concat('Foreshard: step=', %s,
                ' revision=', %s,
                ' source=', %s,
                ' catalog=', %s));
            END IF; END $versioned$;
            """;

    /**
     * Where the record is, and what a database without one has.
     *
     * @param table its comment is the record; the first step creates it
     * @param unrecordedSteps the number of steps that are certainly done if that table exists
     */
    public record Schema(String name, String table, int unrecordedSteps) {}

    /** What a database has, compared with this release. */
    public enum State {
        /** It lacks a step, or has earlier functions, or no record of them. */
        EARLIER,
        /** Its functions have this revision, but one of them differs or is missing. */
        CHANGED,

        CURRENT,
        /** Its functions are those of a later release, which serve this one too. */
        LATER
    }

    public VersionedSql {
        steps = List.copyOf(steps);
    }

    /** Reads a script that lies beside a class. */
    public static String resource(Class<?> neighbour, String name) {
        try {
            return Resources.toString(Resources.getResource(neighbour, name), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The checksum of the functions' script. */
    public String checksum() {
        return Hashing.sha256().hashString(functions, UTF_8).toString().substring(0, CHECKSUM_DIGITS);
    }

    /** The script that takes the steps which a database lacks. */
    public String stepsScript() {
        return IntStream.rangeClosed(1, steps.size())
                .mapToObj(step -> CONDITIONAL.formatted(
                        stepExpression() + " < " + step,
                        steps.get(step - 1),
                        qualifiedTable(),
                        step,
                        revisionExpression(),
                        recorded("source"),
                        recorded("catalog")))
                .collect(Collectors.joining());
    }

    /** The script that replaces the functions, unless a database has later ones. It follows {@link #stepsScript}. */
    public String functionsScript() {
        return CONDITIONAL.formatted(
                revisionExpression() + " <= " + revision,
                functions,
                qualifiedTable(),
                stepExpression(),
                revision,
                "'" + checksum() + "'",
                catalogChecksum());
    }

    /** Reads the catalog only, which every role may do. */
    public State state(Connection connection) throws SQLException {
        String query = "SELECT %s AS step, %s AS revision, %s AS source, %s = %s AS is_intact"
                .formatted(
                        stepExpression(),
                        revisionExpression(),
                        recorded("source"),
                        recorded("catalog"),
                        catalogChecksum());
        return Statements.one(connection, query, row -> {
            int installed = row.getInt("revision");
            if (installed < revision || row.getInt("step") < steps.size()) {
                return State.EARLIER;
            }
            if (installed > revision) {
                return State.LATER;
            }
            return checksum().equals(row.getString("source")) && row.getBoolean("is_intact")
                    ? State.CURRENT
                    : State.CHANGED;
        });
    }

    /** Whether this session may run the scripts in a schema that exists. */
    boolean mayUpdate(Connection connection) throws SQLException {
        String query = """
                SELECT current_setting('transaction_read_only') = 'off' AND has_schema_privilege('%s', 'CREATE') AND bool_and(pg_has_role(owner, 'USAGE'))
                FROM (SELECT relowner FROM %s UNION SELECT proowner FROM %s) owners (owner)
                """.formatted(schema.name(), tableRow(), functionRows(functionNames()));
        return Statements.one(connection, query, row -> row.getBoolean(1));
    }

    /** An SQL expression for the revision of the functions that a database has, which is 0 without a record. */
    public String revisionExpression() {
        return "coalesce(%s::integer, 0)".formatted(recorded("revision"));
    }

    private String stepExpression() {
        return "coalesce(%s::integer, (SELECT %s FROM %s), 0)"
                .formatted(recorded("step"), schema.unrecordedSteps(), tableRow());
    }

    private String recorded(String field) {
        return "(SELECT substring(obj_description(oid, 'pg_class') FROM '^Foreshard:.* %s=([0-9a-f]+)') FROM %s)"
                .formatted(field, tableRow());
    }

    /** It uses nothing that a dump or an upgrade of PostgreSQL changes. */
    private String catalogChecksum() {
        return """
                (SELECT left(encode(sha256(convert_to(string_agg(definition, '' ORDER BY definition COLLATE "C"), 'UTF8')), 'hex'), %s)
                    FROM (SELECT concat_ws(' ', proname, provolatile, prosecdef, prosrc) FROM %s) functions (definition))""".formatted(CHECKSUM_DIGITS, functionRows(functionNames()));
    }

    /** A schema may also hold generated functions and the user's own, which do not count. */
    private String functionNames() {
        return FUNCTION.matcher(functions)
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.joining(","));
    }

    private String functionRows(String names) {
        return "pg_proc WHERE proname = ANY ('{%s}') AND pronamespace = to_regnamespace('%s')"
                .formatted(names, schema.name());
    }

    private String tableRow() {
        return "pg_class WHERE relname = '%s' AND relnamespace = to_regnamespace('%s')"
                .formatted(schema.table(), schema.name());
    }

    private String qualifiedTable() {
        return schema.name() + "." + schema.table();
    }
}
