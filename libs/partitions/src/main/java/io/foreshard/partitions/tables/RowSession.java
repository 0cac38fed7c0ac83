package io.foreshard.partitions.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.Durability;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.postgres.PostgresFailures;
import io.foreshard.partitions.postgres.PostgresPool;
import io.foreshard.partitions.postgres.PostgresRows;
import io.foreshard.partitions.postgres.Statements;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/** One connection to a partition for whole customers' rows, which is opened when it is first needed. For one thread; calls block. */
public final class RowSession implements AutoCloseable {

    private static final String OCCUPIED = """
            SELECT m.name, f.names, format('SELECT %s FROM %s t WHERE %s', f.names, m.name, s.value)
            FROM jsonb_each_text(foreshard_tables.occupied(foreshard_tables.all_rows(?, ?))) s
            JOIN foreshard_tables.member m ON m.table_group = ? AND m.name = s.key, foreshard_tables.row_format(m.name) f ORDER BY m.position""";

    private static final String SET_ASIDE = """
            SELECT name, string_agg(quote_ident(key), ', ' ORDER BY key),
                format('SELECT %s FROM foreshard_tables.old_row WHERE (table_group, customer, name) = (%L, %L, %L)',
                    string_agg(format('content ->> %L', key), ', ' ORDER BY key), table_group, customer, name)
            FROM (SELECT table_group, customer, name, min(number) FROM foreshard_tables.old_row WHERE table_group = ? AND customer = ? GROUP BY 1, 2, 3) first_row
            LEFT JOIN (SELECT table_group, name, position FROM foreshard_tables.member) m USING (table_group, name),
                jsonb_object_keys((SELECT content FROM foreshard_tables.old_row r WHERE (r.table_group, r.customer, r.name, r.number) = ROW(first_row.*))) key
            GROUP BY table_group, customer, name, position ORDER BY position""";

    private final PartitionOptions options;
    private final PostgresPool pool;
    private @Nullable Connection connection;

    private record Table(String name, String columns, String query) {}

    public RowSession(PartitionOptions options) {
        this.options = options;
        this.pool = new PostgresPool(options.withMaximumConnections(1));
    }

    /**
     * Appends a customer's rows to a {@link RowFile}, all from one snapshot. The application is not held up.
     *
     * @param isWanted judges the customer's own record in that snapshot
     * @return the number of rows, or empty if the record is not wanted
     */
    public OptionalLong export(ItemId rows, Predicate<OwnerRecord> isWanted, OutputStream out) {
        return inTransaction(open -> {
            Statements.run(
                    open, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT foreshard_tables.fix_settings()");
            String state = "SELECT s.* FROM foreshard_tables.state(?, ?, 0) s, foreshard_tables.require_visible(?)";
            if (!isWanted.test(Statements.one(
                    open, state, PostgresRows::owner, rows.itemId(), rows.customerId(), rows.itemId()))) {
                return OptionalLong.empty();
            }
            try {
                return OptionalLong.of(copyOut(open, rows, out));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static long copyOut(Connection open, ItemId rows, OutputStream out) throws SQLException, IOException {
        Statements.Reader<Table> reader = row -> new Table(row.getString(1), row.getString(2), row.getString(3));
        List<Table> tables = Statements.list(open, OCCUPIED, reader, rows.itemId(), rows.customerId(), rows.itemId());
        if (tables.isEmpty() && OldCopies.exists(open, rows)) {
            tables = Statements.list(open, SET_ASIDE, reader, rows.itemId(), rows.customerId());
        }
        if (!tables.isEmpty()) {
            out.write((RowFile.heading(rows.customerId()) + "\n").getBytes(UTF_8));
        }
        long count = 0;
        for (Table table : tables) {
            out.write((RowFile.copy(table.name(), table.columns()) + "\n").getBytes(UTF_8));
            String copy = "COPY (" + table.query() + ") TO STDOUT";
            count += open.unwrap(PGConnection.class).getCopyAPI().copyOut(copy, out);
            out.write((RowFile.END_OF_ROWS + "\n").getBytes(UTF_8));
        }
        return count;
    }

    /**
     * Inserts the rows of the file's present customer, all or none.
     *
     * @return the number of rows, or empty if the customer has rows that are to be kept
     * @throws StoreException OVERLOADED if the customer is elsewhere or moving; nothing of the file was read then
     */
    public OptionalLong load(ItemId rows, RowFile file, boolean overwrites) {
        return inTransaction(open -> {
            Optional<StoreException> refusal = Durability.refusalOf(options);
            if (refusal.isPresent()) {
                throw refusal.get();
            }
            return new RowImport(options, open, rows.itemId(), rows.customerId()).run(file, overwrites);
        });
    }

    /** A file has been read or written in part after a failure, so none is worth repeating. */
    private <T> T inTransaction(PostgresPool.Work<T> work) {
        try {
            if (connection == null || connection.isClosed()) {
                connection = pool.bulkConnection();
            }
            return PostgresPool.transaction(connection, work);
        } catch (SQLException e) {
            throw options.failure(StoreException.Code.BROKEN, "failed: " + PostgresFailures.reason(e), e);
        }
    }

    @Override
    public void close() throws SQLException {
        try (pool) {
            if (connection != null) {
                connection.close();
            }
        }
    }
}
