package io.foreshard.partitions.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.postgres.PostgresFailures;
import io.foreshard.partitions.postgres.Statements;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.postgresql.PGConnection;
import org.postgresql.copy.PGCopyOutputStream;

/**
 * Inserts one customer's rows at its home, within the caller's transaction. As in a move, all tables are written in one statement and the application's
 * triggers stay silent. Nothing from the file is run as SQL.
 */
record RowImport(PartitionOptions options, Connection connection, String group, String customer) {

    private static final Set<String> NOT_NOW = Set.of("FS001", "FS002", "55P03");

    private static final String COLUMNS = """
            SELECT m.name, ARRAY(SELECT quote_ident(c.name) FROM foreshard_tables.table_columns(m.name) c WHERE c.place > 0)
            FROM foreshard_tables.member m WHERE m.table_group = ?""";

    private record Target(String table, String columns) {}

    OptionalLong run(RowFile file, boolean overwrites) throws SQLException {
        enter(overwrites);
        boolean hasRows = count(1) > 0;
        if (hasRows && !overwrites) {
            return OptionalLong.empty();
        }
        Statements.call(connection, "SELECT foreshard_tables.begin_writing(?, ?, false)", group, customer);
        if (hasRows) {
            GroupOwnerRecords.discardRows(connection, group, customer);
        }
        long rows = insert(file);
        if (count(Integer.MAX_VALUE) != rows) {
            throw refused(
                    "would not count exactly these rows as the customer's; the application has written meanwhile, or the group has changed");
        }
        requireReferences();
        return OptionalLong.of(rows);
    }

    /** The fence checks the home and the policies. A move that is copying would not notice these rows, since they go past its triggers. */
    private void enter(boolean alone) throws SQLException {
        try {
            if (alone) {
                Statements.call(connection, "SELECT foreshard_tables.drain(?)", customer);
            }
            if (Statements.one(
                    connection, "SELECT foreshard_tables.admit(?, ?)", row -> row.getBoolean(1), group, customer)) {
                throw options.failure(StoreException.Code.OVERLOADED, "is moving the customer", null);
            }
        } catch (SQLException e) {
            if (NOT_NOW.contains(String.valueOf(e.getSQLState()))) {
                throw options.failure(StoreException.Code.OVERLOADED, "refuses: " + PostgresFailures.reason(e), e);
            }
            throw e;
        }
    }

    private long insert(RowFile file) throws SQLException {
        var tables = Statements.list(
                connection,
                COLUMNS,
                row -> Map.entry(
                        row.getString(1), Set.of((String[]) row.getArray(2).getArray())),
                group);
        List<String> inserts = new ArrayList<>();
        long rows = 0;
        for (Optional<String> copy = file.nextTable(); copy.isPresent(); copy = file.nextTable()) {
            Target target = target(copy.get(), tables);
            String stage = "pg_temp.foreshard_import_" + inserts.size();
            Statements.run(
                    connection,
                    "CREATE TEMP TABLE %s ON COMMIT DROP AS SELECT %s FROM %s WITH NO DATA"
                            .formatted(stage, target.columns(), target.table()));
            rows += stage(file, stage);
            inserts.add("INSERT INTO %s (%s) OVERRIDING SYSTEM VALUE TABLE %s"
                    .formatted(target.table(), target.columns(), stage));
        }
        Statements.call(connection, "SELECT foreshard_tables.run_together(?::text[], NULL)", (Object)
                inserts.toArray(String[]::new));
        return rows;
    }

    /** A column that was added since the export gets its default. */
    private Target target(String copy, List<Map.Entry<String, Set<String>>> tables) {
        for (Map.Entry<String, Set<String>> table : tables) {
            int begin = ("COPY " + table.getKey() + " (").length();
            String columns = begin < copy.lastIndexOf(')') ? copy.substring(begin, copy.lastIndexOf(')')) : "";
            // A comma separates two names if an even number of quotes follows it.
            List<String> names = List.of(columns.split(", (?=(?:[^\"]*+\"[^\"]*+\")*+[^\"]*+$)", -1));
            if (copy.equals(RowFile.copy(table.getKey(), columns))
                    && table.getValue().containsAll(names)) {
                return new Target(table.getKey(), columns);
            }
        }
        throw refused("lacks the table or a column of: " + copy);
    }

    private long stage(RowFile file, String table) throws SQLException {
        try (PGCopyOutputStream out =
                new PGCopyOutputStream(connection.unwrap(PGConnection.class), "COPY " + table + " FROM STDIN")) {
            for (Optional<String> row = file.nextRow(); row.isPresent(); row = file.nextRow()) {
                out.write((row.get() + "\n").getBytes(UTF_8));
            }
            return out.endCopy();
        } catch (IOException e) {
            throw new SQLException(e.getMessage(), e.getCause());
        }
    }

    private void requireReferences() throws SQLException {
        Optional<String> key =
                Statements.text(connection, "SELECT foreshard_tables.dangling_key(?, ?)", group, customer);
        if (key.isPresent()) {
            throw refused("lacks a row that the foreign key " + key.get()
                    + " needs; load the tables outside the group first");
        }
    }

    private long count(int limit) throws SQLException {
        return Statements.one(
                connection,
                "SELECT held_rows FROM foreshard_tables.state(?, ?, ?)",
                row -> row.getLong(1),
                group,
                customer,
                limit);
    }

    private StoreException refused(String why) {
        return options.failure(StoreException.Code.BROKEN, why, null);
    }
}
