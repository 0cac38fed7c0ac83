package io.foreshard.partitions.tables;

import io.foreshard.partitions.postgres.SearchPath;
import io.foreshard.partitions.postgres.Statements;
import io.foreshard.partitions.postgres.VersionedSql;
import java.sql.Connection;
import java.sql.SQLException;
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

    private static final String RESTRICT_PATH = """
            CREATE OR REPLACE FUNCTION foreshard_tables.restrict_path() RETURNS void LANGUAGE plpgsql SET enable_seqscan = off SET jit = off AS $$
            %s$$;
            """.formatted(SearchPath.LOCAL_BLOCK);

    private Scripts() {}

    /** Whether the database has this function of the fence. A partition may have no fence at all. */
    static boolean hasFunction(Connection connection, String name) throws SQLException {
        return Statements.one(
                connection, "SELECT to_regproc(?) IS NOT NULL", row -> row.getBoolean(1), "foreshard_tables." + name);
    }

    /** Creates or replaces all functions of the schema {@code foreshard_tables}. */
    static String functions() {
        return Stream.of(
                        "policies",
                        "fence",
                        "holds",
                        "guarded-names",
                        "catalog",
                        "meaning",
                        "rules",
                        "batches",
                        "aside",
                        "aside-rights",
                        "proof",
                        "shared",
                        "copies",
                        "personal",
                        "sequences",
                        "rows",
                        "migration",
                        "shadow",
                        "guards",
                        "install",
                        "customers",
                        "remnants",
                        "large-objects",
                        "rolling-upgrade")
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
                + QUERY_FUNCTION.formatted("word_search", "statement text", resource("word-search.sql"))
                + TIME_ZONE.formatted(resource("time-zone.sql"))
                + RESTRICT_PATH;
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
