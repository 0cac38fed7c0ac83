package io.foreshard.partitions.postgres;

import io.foreshard.core.store.StoreClock;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Notices changes of the items from the server's statistics, which cost a write nothing and cover the writes of all releases. It uses the rows that were
 * modified since the last analysis, because the other counters include the warming up of each new connection, which is rolled back. Thread-safe.
 *
 * <p>The statistics show a change up to ten seconds late, or about a minute before PostgreSQL 15.
 */
final class PostgresChangeMark {

    /** A server that keeps no statistics always counts as changed. */
    private static final String READ = """
            SELECT foreshard.now_millis() AS now, pg_stat_get_mod_since_analyze(t.item) AS modified,
                (SELECT fence_claim FROM foreshard.item WHERE customer = '' AND item = '') AS renewals,
                concat_ws(' ', pg_postmaster_start_time(), pg_relation_filenode(t.item), pg_stat_get_analyze_count(t.item), pg_stat_get_autoanalyze_count(t.item),
                    CASE WHEN NOT current_setting('track_counts')::boolean THEN now() END) AS series
            FROM (SELECT 'foreshard.item'::regclass) t (item)""";

    private final StoreClock clock;
    private String series = "";
    private long modified;
    private long maxItemChanges;
    private long mark;

    PostgresChangeMark(StoreClock clock) {
        this.clock = clock;
    }

    /** Also reads the store's clock. */
    String read(Connection connection) throws SQLException {
        long sentNanos = System.nanoTime();
        return Statements.one(connection, READ, row -> {
            clock.answered(row.getLong("now"), sentNanos, System.nanoTime());
            return advance(row.getString("series"), row.getLong("modified"), row.getLong("renewals"));
        });
    }

    /** The stamp is a row of the same table. Its renewals are known before the statistics show them, so the difference may dip, and only a new maximum is a change. */
    private synchronized String advance(String presentSeries, long presentModified, long renewals) {
        long itemChanges = presentModified - renewals;
        if (!presentSeries.equals(series) || presentModified < modified || itemChanges > maxItemChanges) {
            maxItemChanges = itemChanges;
            mark++;
        }
        series = presentSeries;
        modified = presentModified;
        return Long.toString(mark);
    }
}
