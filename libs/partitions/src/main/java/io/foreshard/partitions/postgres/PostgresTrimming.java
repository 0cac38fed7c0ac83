package io.foreshard.partitions.postgres;

import io.foreshard.partitions.PartitionOptions;

/** Removes the records that every write leaves: its entry in the change log, and its operation. Thread-safe. */
final class PostgresTrimming {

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
    private static final String TRIM_OPERATIONS = "DELETE FROM foreshard.operation WHERE ctid = ANY (ARRAY(SELECT o.ctid"
            + " FROM foreshard.operation o WHERE o.applied_at < (SELECT foreshard.now_millis() - ?)"
            + " ORDER BY o.applied_at LIMIT ? FOR UPDATE SKIP LOCKED))";

    private final PartitionOptions options;
    private final PostgresPool pool;

    PostgresTrimming(PartitionOptions options, PostgresPool pool) {
        this.options = options;
        this.pool = pool;
    }

    void trim(long belowSequence) {
        update(RAISE_FLOOR, belowSequence);
        update(DELETE_FUTURE);
        long trimmed;
        do {
            trimmed = update(TRIM_LOG, TRIM_BATCH);
        } while (trimmed == TRIM_BATCH);
        long window = options.retryWindow().toMillis();
        do {
            trimmed = update(TRIM_OPERATIONS, window, TRIM_BATCH);
        } while (trimmed == TRIM_BATCH);
    }

    private long update(String sql, Object... arguments) {
        return pool.write(connection -> Statements.call(connection, sql, arguments));
    }
}
