package io.foreshard.partitions.postgres;

import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.Trimming;
import java.time.Duration;

/** Removes the records that every write leaves: its entry in the change log, and its operation. Thread-safe. */
final class PostgresTrimming implements Trimming {

    /** Rows deleted by one statement of a trim. */
    private static final long TRIM_BATCH = 10_000;

    /** Never beyond the end: what is still to come must not be missed. A floor that is there came with a logical copy, and counts for nothing. */
    private static final String RAISE_FLOOR = "UPDATE foreshard.change_log_floor f SET sequence = least(h.horizon,"
            + " greatest(?, CASE WHEN f.sequence > h.horizon THEN 0 ELSE f.sequence END))"
            + " FROM (SELECT pg_snapshot_xmin(pg_current_snapshot())::text::bigint << 20 AS horizon) h WHERE f.singleton";

    private static final String TRIM_LOG = "DELETE FROM foreshard.change_log WHERE ctid = ANY (ARRAY(SELECT l.ctid"
            + " FROM foreshard.change_log l WHERE l.sequence < (SELECT f.sequence FROM foreshard.change_log_floor f WHERE f.singleton)"
            + " ORDER BY l.sequence LIMIT ?))";

    /** Entries of transaction ids that are not given yet: they came with a logical copy, and writes would collide with them. */
    private static final String DELETE_FUTURE = "DELETE FROM foreshard.change_log"
            + " WHERE sequence >= pg_snapshot_xmax(pg_current_snapshot())::text::bigint << 20";

    /** Passes by what a move is about to delete or to take along. The time is a subquery, because a volatile function cannot bound the scan of an index. */
    private static final String TRIM_OPERATIONS =
            "DELETE FROM foreshard.operation WHERE ctid = ANY (ARRAY(SELECT o.ctid"
                    + " FROM foreshard.operation o WHERE o.applied_at < (SELECT foreshard.now_millis() - ?)"
                    + " ORDER BY o.applied_at LIMIT ? FOR UPDATE SKIP LOCKED))";

    /** The turn is an operation of an item that cannot exist. It needs no table of its own, and is forgotten like any other operation. */
    private static final String TAKE_TURN = """
            INSERT INTO foreshard.operation AS o (customer, item, operation, applied_at, version, reply)
            VALUES ('', '', '00000000-0000-0000-0000-000000000000', foreshard.now_millis(), 0, ?)
            ON CONFLICT (customer, item, operation) DO UPDATE SET applied_at = excluded.applied_at, reply = excluded.reply
            WHERE o.reply = excluded.reply OR abs(excluded.applied_at - o.applied_at) > ?""";

    private static final String BACKLOG = """
            SELECT f.sequence AS floor, oldest.sequence IS NOT NULL AS has_entries, CASE oldest.kind WHEN 'GAP' THEN oldest.sequence END AS gap
            FROM foreshard.change_log_floor f LEFT JOIN LATERAL (
                SELECT l.sequence, l.kind FROM foreshard.change_log l
                WHERE l.sequence >= f.sequence AND l.sequence < (SELECT pg_snapshot_xmin(pg_current_snapshot())::text::bigint << 20)
                ORDER BY l.sequence LIMIT 1) oldest ON true
            WHERE f.singleton""";

    /**
     * Raises the floor to the latest entry beyond the cap, and turns that entry into the gap. Every reader that has missed something meets it there. Entries
     * behind a running transaction stay, since that could still add one below the floor after the gap has been closed.
     */
    private static final String OPEN_GAP = """
            WITH last AS MATERIALIZED (
                SELECT l.sequence, l.kind FROM foreshard.change_log l
                WHERE l.sequence < (SELECT pg_snapshot_xmin(pg_current_snapshot())::text::bigint << 20)
                ORDER BY l.sequence DESC OFFSET ? LIMIT 1),
            raised AS (
                UPDATE foreshard.change_log_floor f SET sequence = last.sequence FROM last
                WHERE f.singleton AND f.sequence <= last.sequence AND last.kind <> 'GAP' RETURNING f.sequence)
            UPDATE foreshard.change_log SET kind = 'GAP', customer = '', item = '' WHERE sequence = (SELECT sequence FROM raised)""";

    private static final String CLOSE_GAP = "DELETE FROM foreshard.change_log WHERE sequence = ? AND kind = 'GAP'";

    private final PartitionOptions options;
    private final PostgresPool pool;

    PostgresTrimming(PartitionOptions options, PostgresPool pool) {
        this.options = options;
        this.pool = pool;
    }

    void trim(long belowSequence) {
        update(RAISE_FLOOR, belowSequence);
        update(DELETE_FUTURE);
        deleteInBatches(TRIM_LOG, TRIM_BATCH);
        deleteInBatches(TRIM_OPERATIONS, options.retryWindow().toMillis(), TRIM_BATCH);
    }

    @Override
    public boolean takeTurn(String holder, Duration length) {
        return update(TAKE_TURN, holder, length.toMillis()) == 1;
    }

    @Override
    public Backlog backlog() {
        return pool.read(connection -> Statements.one(
                connection,
                BACKLOG,
                row -> new Backlog(
                        row.getLong("floor"), row.getBoolean("has_entries"), PostgresRows.optionalLong(row, "gap"))));
    }

    @Override
    public long capLog(long maxEntries) {
        boolean hadGap = backlog().gap().isPresent();
        if (update(OPEN_GAP, maxEntries) == 0) {
            return 0;
        }
        // The new gap has replaced an entry, and an earlier gap is among the deleted rows.
        return deleteInBatches(TRIM_LOG, TRIM_BATCH) + (hadGap ? 0 : 1);
    }

    @Override
    public void closeGap(long sequence) {
        update(CLOSE_GAP, sequence);
    }

    private long deleteInBatches(String sql, Object... arguments) {
        long total = 0;
        long deleted;
        do {
            deleted = update(sql, arguments);
            total += deleted;
        } while (deleted == TRIM_BATCH);
        return total;
    }

    private long update(String sql, Object... arguments) {
        return pool.writeDirectly(connection -> Statements.call(connection, sql, arguments));
    }
}
