package io.foreshard.partitions.postgres;

/** The SQL that keeps a user's functions and operators from taking the place of built-in ones in Foreshard's statements, see {@code search-path.sql}. */
public final class SearchPath {

    private static final String BLOCK = VersionedSql.resource(SearchPath.class, "search-path.sql");

    /** The body of a function that restricts the path for the rest of the transaction. */
    public static final String LOCAL_BLOCK = BLOCK.replace(":is_local", "true");

    public static final String RESTRICT_TRANSACTION = "DO $$\n" + LOCAL_BLOCK + "$$";

    static final String RESTRICT_SESSION = "DO $$\n" + BLOCK.replace(":is_local", "false") + "$$";

    /** Gives the user's own statements the path of the role and the database again, for the rest of the transaction. */
    public static final String WIDEN_TRANSACTION = "SET LOCAL search_path TO DEFAULT";

    /** A query for the names of tables, each with the schema in which the unrestricted path finds it. It is empty unless the path is restricted. */
    public static final String TABLES_ON_FULL_PATH = """
            SELECT DISTINCT ON (c.relname) c.relname, n.nspname
            FROM unnest(nullif(current_setting('foreshard.full_path', true), '')::name[]) WITH ORDINALITY s (home, place)
            JOIN pg_namespace n ON n.nspname = s.home JOIN pg_class c ON c.relnamespace = n.oid
            WHERE c.relkind IN ('r', 'p', 'v', 'm', 'f', 'S') ORDER BY c.relname, s.place""";

    private SearchPath() {}
}
