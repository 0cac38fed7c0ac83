package io.foreshard.partitions.tables;

import static java.util.stream.Collectors.groupingBy;

import io.foreshard.core.PartitionId;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.postgres.PostgresFailures;
import io.foreshard.partitions.postgres.SearchPath;
import io.foreshard.partitions.postgres.Statements;
import io.foreshard.partitions.tables.SharedSession.Copy;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Runs a statement on the shared tables of all partitions, and commits it only if the copies of every row that it has written are equal afterwards. All
 * partitions do their work before the first one commits. PostgreSQL has prepared transactions off by default, so a failure between the commits is reported
 * instead of prevented. For one thread; blocks.
 */
public final class SharedChange {

    private static final int MAX_ROWS = 100_000;

    private static final String TAKE_WRITTEN = """
            WITH taken AS (DELETE FROM foreshard_tables.touched WHERE log = 0 RETURNING id)
            SELECT DISTINCT id[1], id[2] FROM taken LIMIT %d""".formatted(MAX_ROWS + 1);

    private static final String IS_OPEN = "SELECT (current_setting('foreshard.everywhere') = 'command')::text";

    private record Row(String table, String id) {}

    private final List<SharedSession> sessions;
    private final Optional<PartitionId> only;
    private final Map<PartitionId, Set<Row>> written = new TreeMap<>();

    private SharedChange(List<SharedSession> sessions, Optional<PartitionId> only) {
        this.sessions = sessions;
        this.only = only;
    }

    /**
     * @param only the one partition that runs the statement, to correct or delete its copies
     * @return how many shared rows it has written in each partition that ran it
     * @throws StoreException saying why nothing was changed, or which partitions have committed
     */
    public static Map<PartitionId, Integer> run(
            Map<PartitionId, TableGroupInstallation> partitions, String sql, Optional<PartitionId> only) {
        return SharedCopies.withSessions(partitions, sessions -> new SharedChange(sessions, only).apply(sql));
    }

    private Map<PartitionId, Integer> apply(String sql) {
        List<String> tables = sessions.getFirst().tables();
        if (tables.isEmpty()) {
            throw refused("the group has no table under shared:");
        }
        sessions.forEach(session -> session.call("SELECT foreshard_tables.begin_change(?)", session.group()));
        sessions.stream()
                .filter(session -> only.map(session.id()::equals).orElse(true))
                .forEach(session -> written.put(session.id(), execute(session, sql)));
        tables.forEach(this::compare);
        commit();
        Map<PartitionId, Integer> counts = new TreeMap<>();
        written.forEach((partition, rows) -> counts.put(partition, rows.size()));
        return counts;
    }

    private static Set<Row> execute(SharedSession session, String sql) {
        try {
            Statements.run(session.connection(), SearchPath.WIDEN_TRANSACTION);
            Statements.run(session.connection(), sql);
            // Deferred triggers may write further rows, and a deferred check must not fail between the commits.
            Statements.run(session.connection(), "SET CONSTRAINTS ALL IMMEDIATE; " + SearchPath.RESTRICT_TRANSACTION);
        } catch (SQLException e) {
            throw new StoreException(
                    StoreException.Code.BROKEN,
                    "nothing was changed: " + session.id() + " says: " + PostgresFailures.reason(e),
                    e);
        }
        if (!session.run(on -> Statements.text(on, IS_OPEN)).equals(Optional.of("true"))) {
            throw new StoreException(
                    StoreException.Code.BROKEN,
                    "the statement has ended its transaction in " + session.id()
                            + "; run it again without COMMIT and ROLLBACK",
                    null);
        }
        List<Row> rows = session.run(
                on -> Statements.list(on, TAKE_WRITTEN, row -> new Row(row.getString(1), row.getString(2))));
        if (rows.size() > MAX_ROWS) {
            throw refused("the statement writes more than " + MAX_ROWS + " shared rows; split it");
        }
        return new HashSet<>(rows);
    }

    /** Also sets the marks of the written rows, so a row that is left in one partition belongs to the application again. */
    private void compare(String table) {
        List<String> ids = written.values().stream()
                .flatMap(Set::stream)
                .filter(row -> row.table().equals(table))
                .map(Row::id)
                .distinct()
                .toList();
        if (only.isEmpty()) {
            requireNoMissedDeletion(table, ids);
        }
        Map<String, List<Copy>> rows = sessions.stream()
                .flatMap(session -> session.read(table, ids).stream())
                .collect(groupingBy(Copy::id));
        rows.values().forEach(copies -> requireEqual(table, copies));
        for (SharedSession session : sessions) {
            session.dropTombstones(table, ids);
            session.unmark(table, ids);
            session.mark(
                    table,
                    rows.values().stream()
                            .filter(copies -> copies.size() > 1 && isAt(copies, session.id()))
                            .map(copies -> copies.getFirst().id())
                            .toList());
        }
    }

    private void requireNoMissedDeletion(String table, List<String> ids) {
        SharedCopies.missedDeletions(sessions, table, ids).values().stream()
                .findFirst()
                .ifPresent(row -> {
                    throw refused("the statement writes the row " + row + "; delete it from " + table
                            + " everywhere, or keep it with --partition");
                });
    }

    private void requireEqual(String table, List<Copy> copies) {
        if (SharedCopies.differ(copies)) {
            throw refused(
                    "the copies of a row of " + table + " would differ: " + SharedCopies.describe(copies)
                            + (only.isPresent()
                                    ? "; write the values that the other copies have, or leave out --partition"
                                    : "; write values instead of calls such as now() or the default of an id, and select rows by their primary key"));
        }
        Row row = new Row(table, copies.getFirst().id());
        boolean isDeletedSomewhere =
                written.entrySet().stream().anyMatch(at -> at.getValue().contains(row) && !isAt(copies, at.getKey()));
        if (isDeletedSomewhere && only.isEmpty()) {
            throw refused("a deleted row of " + table + " would stay elsewhere: " + SharedCopies.describe(copies)
                    + "; select it by its primary key, or delete one copy with --partition");
        }
    }

    private static boolean isAt(List<Copy> copies, PartitionId partition) {
        return copies.stream().anyMatch(copy -> copy.at().equals(partition));
    }

    private void commit() {
        List<PartitionId> committed = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        for (SharedSession session : sessions) {
            try {
                session.commit();
                committed.add(session.id());
            } catch (StoreException e) {
                failures.add(Objects.requireNonNull(e.getMessage()));
            }
        }
        if (!failures.isEmpty()) {
            throw new StoreException(
                    StoreException.Code.BROKEN,
                    "the change is committed in " + committed + ", but " + String.join(", and ", failures)
                            + "; foreshard tables check names the rows that differ, and --partition repeats it in one partition",
                    null);
        }
    }

    private static StoreException refused(String why) {
        return new StoreException(StoreException.Code.BROKEN, "nothing was changed: " + why, null);
    }
}
