package io.foreshard.partitions.tables;

import io.foreshard.partitions.postgres.SearchPath;
import io.foreshard.partitions.postgres.Statements;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * The application's tables in one database, and the foreign keys between them. Partitions count as their table. Tables are named as in
 * {@code foreshard.yaml}: without quotes, and with their schema only if the search path does not lead to them. Immutable.
 */
record Catalog(List<Table> tables, List<ForeignKey> foreignKeys) {

    /** A role named foreshard creates its tables in the schema of that name, so only the store's own are left out there. */
    private static final String NAMED = """
            WITH found AS (%s), named AS (
                SELECT c.oid, concat_ws('.', CASE WHEN NOT coalesce(f.nspname = n.nspname, pg_table_is_visible(c.oid)) THEN n.nspname END, c.relname) AS name
                FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace LEFT JOIN found f ON f.relname = c.relname
                WHERE c.relkind IN ('r', 'p') AND NOT c.relispartition AND n.nspname !~ '^(pg_|(information_schema|foreshard_tables)$)'
                    AND NOT (n.nspname = 'foreshard'
                        AND c.relname IN ('change_log', 'change_log_floor', 'customer_owner', 'customer_fence', 'element', 'written_key', 'item', 'operation', 'partition', 'batch_receipt', 'schema_version'))
                    AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e'))
            """.formatted(SearchPath.TABLES_ON_FULL_PATH);

    private static final String TABLES = NAMED + """
            SELECT name, ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = t.oid AND attnum > 0 AND NOT attisdropped),
                ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = t.oid AND attnum > 0 AND attnotnull),
                ARRAY(SELECT attname::text FROM pg_constraint JOIN pg_attribute ON attrelid = conrelid AND attnum = ANY (conkey)
                    WHERE conrelid = t.oid AND contype = 'p'),
                ARRAY(SELECT DISTINCT attname::text FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY (indkey)
                    WHERE indrelid = t.oid AND indisunique AND NOT indisprimary AND atttypid <> 'uuid'::regtype ORDER BY 1)
            FROM named t ORDER BY name COLLATE "C"
            """;

    private static final String FOREIGN_KEYS = NAMED + """
            SELECT DISTINCT c.name COLLATE "C", ARRAY(SELECT attname::text FROM unnest(conkey) WITH ORDINALITY k (number, place)
                    JOIN pg_attribute ON attrelid = conrelid AND attnum = number ORDER BY place),
                p.name COLLATE "C", ARRAY(SELECT attname::text FROM unnest(confkey) WITH ORDINALITY k (number, place)
                    JOIN pg_attribute ON attrelid = confrelid AND attnum = number ORDER BY place), confdeltype = 'c',
                EXISTS (SELECT FROM pg_index WHERE indrelid = conrelid AND indisunique AND indpred IS NULL AND indkey::smallint[] OPERATOR(pg_catalog.<@) conkey)
            FROM pg_constraint JOIN named c ON c.oid = coalesce(pg_partition_root(conrelid), conrelid)
            JOIN named p ON p.oid = coalesce(pg_partition_root(confrelid), confrelid)
            WHERE contype = 'f' AND conparentid = 0 ORDER BY 1, 2, 3
            """;

    /**
     * @param required the columns that are NOT NULL
     * @param unique the columns of its other unique indexes, unless they are of type uuid
     */
    record Table(
            String name, List<String> columns, List<String> required, List<String> primaryKey, List<String> unique) {}

    /**
     * @param cascades whether the child is deleted with its parent
     * @param unique whether a parent row has at most one child
     */
    record ForeignKey(
            String child,
            List<String> columns,
            String parent,
            List<String> parentColumns,
            boolean cascades,
            boolean unique) {}

    static Catalog read(Connection connection) throws SQLException {
        return new Catalog(
                Statements.list(
                        connection,
                        TABLES,
                        row -> new Table(row.getString(1), texts(row, 2), texts(row, 3), texts(row, 4), texts(row, 5))),
                Statements.list(
                        connection,
                        FOREIGN_KEYS,
                        row -> new ForeignKey(
                                row.getString(1),
                                texts(row, 2),
                                row.getString(3),
                                texts(row, 4),
                                row.getBoolean(5),
                                row.getBoolean(6))));
    }

    private static List<String> texts(ResultSet row, int column) throws SQLException {
        return List.of((String[]) row.getArray(column).getArray());
    }

    Optional<Table> table(String name) {
        return tables.stream().filter(table -> table.name().equals(name)).findFirst();
    }

    List<ForeignKey> keysTo(String parent) {
        return foreignKeys.stream().filter(key -> key.parent().equals(parent)).toList();
    }

    List<ForeignKey> keysFrom(String child) {
        return foreignKeys.stream().filter(key -> key.child().equals(child)).toList();
    }
}
