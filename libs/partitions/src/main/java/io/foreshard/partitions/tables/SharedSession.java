package io.foreshard.partitions.tables;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.foreshard.core.PartitionId;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.postgres.PostgresFailures;
import io.foreshard.partitions.postgres.PostgresPool.Work;
import io.foreshard.partitions.postgres.Statements;
import io.foreshard.runtime.CurrentTask;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/**
 * A transaction of the tables' owner on the shared tables of one partition, with the functions of {@code copies.sql}. Closing it rolls back what was not
 * committed. Each call throws a {@link io.foreshard.core.store.StoreException} if the partition fails or refuses. For one thread.
 */
record SharedSession(PartitionOptions options, Connection connection, String group) implements AutoCloseable {

    /** One statement on this many rows keeps a change of the table waiting only briefly. */
    private static final int ROWS_PER_PAGE = 2_000;

    /** One partition's transaction idles while the others work. */
    private static final String SETTINGS =
            "SET lock_timeout = '5s'; SET statement_timeout = '30min'; SET idle_in_transaction_session_timeout = '30min'";

    private static final String STATES = "SELECT * FROM foreshard_tables.copies_of(?, ?, ?::jsonb)";
    private static final String IDS = "SELECT value::text[] FROM jsonb_array_elements_text(?::jsonb)";
    private static final String OF_IDS = " WHERE name = ? AND id IN (" + IDS + ")";

    /**
     * A shared row as one partition has it.
     *
     * @param id the values of the primary key, as the text of an array
     */
    record Copy(PartitionId at, String id, long checksum, boolean isMarked) {}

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
        return texts("SELECT unnest(foreshard_tables.shared_tables(" + GroupRevision.CHECKED_GROUP + "))", group);
    }

    /** Commits, and passes on the ids of a table's rows in pages. The table is not locked meanwhile. */
    void forEachPageOfRows(String table, Consumer<List<String>> pages) {
        forEachPage(pages, "SELECT foreshard_tables.shared_ids(?, ?)", group, table);
    }

    void forEachPageOfTombstones(String table, Consumer<List<String>> pages) {
        forEachPage(pages, "SELECT id::text FROM foreshard_tables.deleted_row WHERE name = ?", table);
    }

    private void forEachPage(Consumer<List<String>> pages, String query, Object... arguments) {
        call("DECLARE ids NO SCROLL CURSOR WITH HOLD FOR " + query, arguments);
        commit();
        for (List<String> page = nextPage(); !page.isEmpty(); page = nextPage()) {
            pages.accept(page);
            CurrentTask.reportProgress();
        }
        call("CLOSE ids");
    }

    private List<String> nextPage() {
        return texts("FETCH " + ROWS_PER_PAGE + " FROM ids");
    }

    private List<String> texts(String query, Object... arguments) {
        return run(_ -> Statements.list(connection, query, row -> row.getString(1), arguments));
    }

    /** Returns those of the ids that are marked as copied. */
    List<String> marked(String table, Collection<String> ids) {
        return texts("SELECT id::text FROM foreshard_tables.copied_row" + OF_IDS, table, json(ids));
    }

    /** Returns those of the ids whose rows a schema migration has deleted, and that have not been copied here again. */
    List<String> deleted(String table, Collection<String> ids) {
        return texts(
                "SELECT id::text FROM foreshard_tables.deleted_row" + OF_IDS
                        + " AND NOT foreshard_tables.is_marked(name, id)",
                table,
                json(ids));
    }

    List<Copy> read(String table, Collection<String> ids) {
        return run(_ -> Statements.list(connection, STATES, this::copy, group, table, json(ids)));
    }

    private Copy copy(ResultSet row) throws SQLException {
        return new Copy(id(), row.getString(1), row.getLong(2), row.getBoolean(3));
    }

    void mark(String table, Collection<String> ids) {
        call(
                "INSERT INTO foreshard_tables.copied_row SELECT ?, * FROM (" + IDS + ") i ON CONFLICT DO NOTHING",
                table,
                json(ids));
    }

    void unmark(String table, Collection<String> ids) {
        call("DELETE FROM foreshard_tables.copied_row" + OF_IDS, table, json(ids));
    }

    void dropTombstones(String table, Collection<String> ids) {
        call("DELETE FROM foreshard_tables.deleted_row" + OF_IDS, table, json(ids));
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
