package io.foreshard.partitions.tables;

import io.foreshard.partitions.postgres.VersionedSql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The SQL of table groups, from the class path. */
final class Scripts {

    /** The same query checks the tables before anything is installed, and in every move. Its settings keep it from reading whole catalogs. */
    private static final String OBSTACLES = """
            CREATE OR REPLACE FUNCTION foreshard_tables.obstacles(jsonb) RETURNS TABLE (effect text, subject oid, problem text, remedy text)
            LANGUAGE plpgsql STABLE SET enable_seqscan = off SET enable_hashjoin = off SET enable_mergejoin = off
            SET jit = off SET plan_cache_mode = force_generic_plan AS $$
            #variable_conflict use_column
            BEGIN
            RETURN QUERY
            %s;
            END
            $$;
            """;

    /** Makes a function of a query that also runs before anything is installed, from its name, its columns and its text. */
    private static final String QUERY_FUNCTION = """
            CREATE OR REPLACE FUNCTION foreshard_tables.%s(jsonb) RETURNS TABLE (%s)
            LANGUAGE plpgsql STABLE SET jit = off SET plan_cache_mode = force_generic_plan AS $$
            #variable_conflict use_column
            BEGIN
            RETURN QUERY
            %s;
            END
            $$;
            """;

    private static final String TIME_ZONE = """
            CREATE OR REPLACE FUNCTION foreshard_tables.time_zone() RETURNS text LANGUAGE sql STABLE AS $$
            %s
            $$;
            """;

    /** Runs a script, and revokes what default privileges have granted on those objects of a query that it has created. Earlier objects keep their rights. */
    private static final String WITHOUT_DEFAULT_PRIVILEGES = """
            DO $private$
            DECLARE
                v_earlier oid[] := ARRAY(SELECT oid FROM (%1$s) o);
                v_revoke text;
            BEGIN
            EXECUTE $creation$
            %2$s
            $creation$;
            FOR v_revoke IN SELECT DISTINCT format('REVOKE ALL ON %%s FROM %%s', name, coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC'))
                FROM (%1$s) o (oid, name, owner, acl), aclexplode(acl) WHERE oid <> ALL (v_earlier) AND grantee <> owner
            LOOP
                EXECUTE v_revoke;
            END LOOP;
            END $private$;
            """;

    /** The tables of the steps that hold customers' rows or their keys. {@code batches.sql} protects the relations that it creates. */
    private static final String TABLES_WITH_ROWS = """
            SELECT oid, oid::regclass AS name, relowner, relacl FROM pg_class
            WHERE relnamespace = to_regnamespace('foreshard_tables') AND relname IN ('old_row', 'old_batch', 'staged', 'touched')""";

    private static final String FUNCTIONS_WITH_OWNER_RIGHTS = """
            SELECT oid, 'ROUTINE ' || oid::regprocedure, proowner, proacl FROM pg_proc
            WHERE pronamespace = to_regnamespace('foreshard_tables') AND prosecdef""";

    /** Raise this with every change of a function. */
    private static final int REVISION = 5;

    /** The first revision that sets old copies aside, advances sequences and records the options of a group. */
    private static final int KEEPS_MEANING = 3;

    /** The first revision under which a group keeps the rules of the release that first installed it. */
    private static final int KNOWS_LENIENCE = 4;

    /** The first revision that finds what an erasure leaves, and can erase without the mark of a move. */
    private static final int KNOWS_ERASURES = 4;

    /** The first revision that names the columns which have changed since rows were set aside. */
    private static final int KNOWS_COLUMN_CHANGES = 5;

    /** The first step only adds what is missing, so it also completes the tables of the releases that have recorded no steps. */
    static final VersionedSql SQL = new VersionedSql(
            new VersionedSql.Schema("foreshard_tables", "table_group", 0, "close_group"),
            List.of(resource("step-1.sql"), resource("step-2.sql"), resource("step-3.sql"), resource("step-4.sql")),
            REVISION,
            functions());

    private Scripts() {}

    static String stepsScript() {
        return WITHOUT_DEFAULT_PRIVILEGES.formatted(TABLES_WITH_ROWS, SQL.stepsScript());
    }

    static String functionsScript() {
        return WITHOUT_DEFAULT_PRIVILEGES.formatted(FUNCTIONS_WITH_OWNER_RIGHTS, SQL.functionsScript());
    }

    /** Executors are upgraded before the installation is, so they ask this before they call a function of that revision. */
    static boolean keepsMeaning(Connection connection) throws SQLException {
        return SQL.hasRevision(connection, KEEPS_MEANING);
    }

    /** The check runs before the installation is upgraded. */
    static boolean knowsLenience(Connection connection) throws SQLException {
        return SQL.hasRevision(connection, KNOWS_LENIENCE);
    }

    static boolean knowsErasures(Connection connection) throws SQLException {
        return SQL.hasRevision(connection, KNOWS_ERASURES);
    }

    static boolean knowsColumnChanges(Connection connection) throws SQLException {
        return SQL.hasRevision(connection, KNOWS_COLUMN_CHANGES);
    }

    /** Creates or replaces all functions of the schema {@code foreshard_tables}. */
    private static String functions() {
        return Stream.of(
                        "policies",
                        "fence",
                        "holds",
                        "catalog",
                        "meaning",
                        "lenience",
                        "batches",
                        "aside",
                        "proof",
                        "shared",
                        "sequences",
                        "rows",
                        "migration",
                        "shadow",
                        "guards",
                        "install",
                        "customers",
                        "remnants",
                        "previous")
                .map(name -> resource(name + ".sql"))
                .collect(Collectors.joining("\n", queryFunctions(), "\n"));
    }

    private static String queryFunctions() {
        return OBSTACLES.formatted(resource("obstacles.sql"))
                + QUERY_FUNCTION.formatted(
                        "counters", "sequence oid, relation oid, number integer", resource("counters.sql"))
                + QUERY_FUNCTION.formatted(
                        "sequence_definitions",
                        "name text, definition jsonb, position_query text",
                        onCounters("sequence-definitions.sql"))
                + QUERY_FUNCTION.formatted(
                        "sequence_verdicts",
                        "name text, partner text, verdict text, block_use text, is_copy boolean, follows boolean, boundary bigint",
                        resource("sequence-rule.sql"))
                + QUERY_FUNCTION.formatted("derived_views", "id regclass", resource("derived-views.sql"))
                + TIME_ZONE.formatted(resource("time-zone.sql"));
    }

    /** A query whose one parameter is a JSON object, with that object in its place. */
    static String query(String name, String json) {
        return withParameter(resource(name), json);
    }

    /** The same for a query that reads the result of {@code counters.sql} under the name {@code fed}. */
    static String queryOnCounters(String name, String json) {
        return withParameter(onCounters(name), json);
    }

    private static String onCounters(String name) {
        return "WITH RECURSIVE fed AS MATERIALIZED (" + resource("counters.sql") + ")\n" + resource(name);
    }

    private static String withParameter(String query, String json) {
        return query.replace("$1", literal(json) + "::jsonb");
    }

    static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    static String resource(String name) {
        return VersionedSql.resource(Scripts.class, name);
    }
}
