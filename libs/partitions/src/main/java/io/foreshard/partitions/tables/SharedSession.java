package io.foreshard.partitions.tables;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.foreshard.core.PartitionId;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.postgres.PostgresFailures;
import io.foreshard.partitions.postgres.PostgresPool.Work;
import io.foreshard.partitions.postgres.Statements;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * A transaction of the tables' owner on the shared tables of one partition, with the functions of {@code copies.sql}. Closing it rolls back what was not
 * committed. Each call throws a {@link io.foreshard.core.store.StoreException} if the partition fails or refuses. For one thread.
 */
record SharedSession(PartitionOptions options, Connection connection, String group) implements AutoCloseable {

    private static final int ROWS_PER_FETCH = 10_000;

    /** One partition's transaction idles while the others work. */
    private static final String SETTINGS =
            "SET lock_timeout = '5s'; SET statement_timeout = '30min'; SET idle_in_transaction_session_timeout = '30min'";

    private static final String STATES = "SELECT * FROM foreshard_tables.copy_states(?, ?, ?::jsonb)";
    private static final String IDS = "SELECT value::text[] FROM jsonb_array_elements_text(?::jsonb)";

    /**
     * A shared row as one partition has it.
     *
     * @param hash of the id
     * @param id the values of the primary key, as the text of an array
     * @param checksum empty for the tombstone of a row that a schema migration has deleted
     */
    record Copy(PartitionId at, long hash, String id, Optional<Long> checksum, boolean isMarked) {

        boolean isDeleted() {
            return checksum.isEmpty();
        }
    }

    /** Reads all rows of a table in the order of their hashes. */
    interface Cursor {
        Optional<Copy> next();
    }

    SharedSession begin() {
        return run(_ -> {
            Statements.run(connection, SETTINGS);
            connection.setAutoCommit(false);
            return this;
        });
    }

    PartitionId id() {
        return options.id();
    }

    <T> T run(Work<T> work) {
        try {
            return work.on(connection);
        } catch (SQLException e) {
            throw PostgresFailures.answering(options, false, e);
        }
    }

    List<String> tables() {
        return run(_ -> Statements.list(
                connection,
                "SELECT unnest(foreshard_tables.shared_tables(" + GroupRevision.CHECKED_GROUP + "))",
                row -> row.getString(1),
                group));
    }

    /** The cursor ends with the transaction. */
    Cursor all(String table) {
        ResultSet rows = run(_ -> {
            PreparedStatement query = connection.prepareStatement(STATES);
            query.setFetchSize(ROWS_PER_FETCH);
            query.setString(1, group);
            query.setString(2, table);
            query.setString(3, null);
            return query.executeQuery();
        });
        return () -> run(_ -> rows.next() ? Optional.of(copy(rows)) : Optional.empty());
    }

    List<Copy> read(String table, Collection<String> ids) {
        return run(_ -> Statements.list(connection, STATES, this::copy, group, table, json(ids)));
    }

    private Copy copy(ResultSet row) throws SQLException {
        return new Copy(
                id(),
                row.getLong(1),
                row.getString(2),
                Optional.ofNullable(row.getObject(3, Long.class)),
                row.getBoolean(4));
    }

    void mark(String table, Collection<String> ids) {
        call(
                "INSERT INTO foreshard_tables.copied_row SELECT ?, * FROM (" + IDS + ") i ON CONFLICT DO NOTHING",
                table,
                json(ids));
    }

    void unmark(String table, Collection<String> ids) {
        call("DELETE FROM foreshard_tables.copied_row WHERE name = ? AND id IN (" + IDS + ")", table, json(ids));
    }

    void dropTombstones(String table, Collection<String> ids) {
        call("DELETE FROM foreshard_tables.deleted_row WHERE name = ? AND id IN (" + IDS + ")", table, json(ids));
    }

    void call(String sql, Object... arguments) {
        run(_ -> Statements.call(connection, sql, arguments));
    }

    void commit() {
        run(_ -> {
            connection.commit();
            return true;
        });
    }

    private static String json(Collection<String> ids) {
        ArrayNode array = JsonNodeFactory.instance.arrayNode();
        ids.forEach(array::add);
        return array.toString();
    }

    @Override
    public void close() {
        run(_ -> {
            connection.close();
            return true;
        });
    }
}
