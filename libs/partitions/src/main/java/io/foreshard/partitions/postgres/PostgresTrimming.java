package io.foreshard.partitions.postgres;

import io.foreshard.partitions.Trimming;
import java.time.Duration;

/** Removes old entries of the change log, and the receipts of senders that have gone. Thread-safe. */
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

    /** There is one row for each sender, so the table needs no index for this. */
    private static final String TRIM_RECEIPTS =
            "DELETE FROM foreshard.batch_receipt WHERE ctid = ANY (ARRAY(SELECT r.ctid"
                    + " FROM foreshard.batch_receipt r WHERE r.kept_until <= (SELECT foreshard.now_millis()) LIMIT ? FOR UPDATE SKIP LOCKED))";

    /** The turn is the receipt of a sender that cannot exist. It needs no table of its own, and is forgotten like any other receipt. */
    private static final String TAKE_TURN = """
            INSERT INTO foreshard.batch_receipt AS r (sender, number, answers, kept_until)
            VALUES ('00000000-0000-0000-0000-000000000000', 0, ?, foreshard.now_millis() + ?)
            ON CONFLICT (sender) DO UPDATE SET kept_until = excluded.kept_until, answers = excluded.answers
            WHERE r.answers = excluded.answers OR abs(excluded.kept_until - r.kept_until) > ?""";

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

    private final PostgresPool pool;

    PostgresTrimming(PostgresPool pool) {
        this.pool = pool;
    }

    void trim(long belowSequence) {
        update(RAISE_FLOOR, belowSequence);
        update(DELETE_FUTURE);
        deleteInBatches(TRIM_LOG, TRIM_BATCH);
        deleteInBatches(TRIM_RECEIPTS, TRIM_BATCH);
    }

    @Override
    public boolean takeTurn(String holder, Duration length) {
        return update(TAKE_TURN, holder, length.toMillis(), length.toMillis()) == 1;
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
