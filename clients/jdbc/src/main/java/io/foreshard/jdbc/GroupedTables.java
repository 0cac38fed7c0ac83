package io.foreshard.jdbc;

import io.foreshard.jdbc.SqlReferences.Reference;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;

/**
 * Knows which tables hold customers' rows in the database for work without a customer, and which views and functions lead to them. It reads the catalog at
 * most once per minute, and only for a statement that has no scope. Thread-safe.
 */
final class GroupedTables {

    private static final Duration MAX_AGE = Duration.ofMinutes(1);

    /**
     * Returns the tables that have the fence's trigger, which have no code, and the application's views and functions. Printing a view would lock its
     * tables, so its code is made from its dependencies. A relation is hidden if the search path finds another one of its name.
     */
    private static final String CATALOG = """
            WITH uses (class, id, code) AS (
                SELECT d.classid, coalesce(r.ev_class, d.objid), string_agg(DISTINCT CASE WHEN c.oid IS NULL
                    THEN format('CALL %s.%I;', p.pronamespace::regnamespace, p.proname) ELSE format('TABLE %s.%I;', c.relnamespace::regnamespace, c.relname) END, '')
                FROM pg_catalog.pg_depend d LEFT JOIN pg_catalog.pg_rewrite r ON (r.tableoid, r.oid) = (d.classid, d.objid)
                LEFT JOIN pg_catalog.pg_class c ON (c.tableoid, c.oid) = (d.refclassid, d.refobjid)
                LEFT JOIN pg_catalog.pg_proc p ON (p.tableoid, p.oid) = (d.refclassid, d.refobjid)
                WHERE d.classid IN ('pg_rewrite'::regclass, 'pg_proc'::regclass) AND d.objid >= 16384 AND coalesce(c.oid, p.oid) IS NOT NULL GROUP BY 1, 2
            ), relations (id, code) AS (
                SELECT t.tgrelid, NULL FROM pg_catalog.pg_trigger t JOIN pg_catalog.pg_proc p ON p.oid = t.tgfoid
                WHERE t.tgname = 'zz_foreshard_row' AND p.proname ~ '^guard_.+_[0-9]+$'
                UNION ALL SELECT id, code FROM uses WHERE class = 'pg_rewrite'::regclass
            )
            SELECT n.nspname, c.relname, false, r.code, NOT pg_catalog.pg_table_is_visible(c.oid) AND pg_catalog.to_regclass(quote_ident(c.relname)) IS NOT NULL
            FROM relations r JOIN pg_catalog.pg_class c ON c.oid = r.id JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
            UNION ALL
            SELECT n.nspname, p.proname, true, concat(u.code, p.prosrc), false
            FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_namespace n ON n.oid = p.pronamespace LEFT JOIN uses u ON (u.class, u.id) = (p.tableoid, p.oid)
            WHERE p.oid >= 16384 AND p.probin IS NULL AND p.prorettype <> 'trigger'::regtype AND n.nspname NOT IN ('foreshard', 'foreshard_tables')
                AND NOT EXISTS (SELECT FROM pg_catalog.pg_depend e WHERE (e.classid, e.objid) = (p.tableoid, p.oid) AND e.deptype = 'e')""";

    /** @param tables the table to which each name leads */
    private record Reading(Map<Reference, String> tables, long atNanos) {}

    /** A view or a function, with the names that it has and those that it uses. */
    private record Code(List<Reference> names, Set<Reference> uses) {}

    private volatile @Nullable Reading last;

    /** Returns one of the tables that the statements use, directly or through views and functions. */
    Optional<String> usedBy(List<String> sql, Connection connection) throws SQLException {
        Map<Reference, String> tables = tables(connection);
        return sql.stream()
                .flatMap(text -> firstOf(SqlReferences.in(text), tables).stream())
                .findFirst();
    }

    private static Optional<String> firstOf(Set<Reference> uses, Map<Reference, String> tables) {
        return uses.stream().filter(tables::containsKey).findFirst().map(tables::get);
    }

    /** A reading is renewed between transactions, where it cannot disturb one. */
    private Map<Reference, String> tables(Connection connection) throws SQLException {
        Reading reading = last;
        if (reading != null && System.nanoTime() - reading.atNanos() < MAX_AGE.toNanos()) {
            return reading.tables();
        }
        boolean isIdle = connection.unwrap(BaseConnection.class).getTransactionState() == TransactionState.IDLE;
        if (reading == null || isIdle) {
            reading = new Reading(read(connection), System.nanoTime());
            last = reading;
            if (isIdle && !connection.getAutoCommit()) {
                connection.rollback();
            }
        }
        return reading.tables();
    }

    private static Map<Reference, String> read(Connection connection) throws SQLException {
        Map<Reference, String> tables = new HashMap<>();
        List<Code> undecided = new ArrayList<>();
        try (PreparedStatement query = connection.prepareStatement(CATALOG);
                ResultSet rows = query.executeQuery()) {
            while (rows.next()) {
                Reference full = new Reference(rows.getString(1), rows.getString(2), rows.getBoolean(3));
                List<Reference> names = rows.getBoolean(5)
                        ? List.of(full)
                        : List.of(full, new Reference(null, full.name(), full.isFunction()));
                String code = rows.getString(4);
                if (code != null) {
                    undecided.add(new Code(names, SqlReferences.in(code)));
                } else {
                    names.forEach(name -> tables.put(name, full.schema() + "." + full.name()));
                }
            }
        }
        for (boolean hasGrown = true; hasGrown; ) {
            hasGrown = undecided.removeIf(code -> addIfLeadsToTable(code, tables));
        }
        return Map.copyOf(tables);
    }

    private static boolean addIfLeadsToTable(Code code, Map<Reference, String> tables) {
        Optional<String> table = firstOf(code.uses(), tables);
        table.ifPresent(used -> code.names().forEach(name -> tables.putIfAbsent(name, used)));
        return table.isPresent();
    }
}
