package io.foreshard.partitions.postgres;

import io.foreshard.core.migration.DeletionGuard;
import io.foreshard.partitions.Standbys.Progress;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * Reads what a primary shows of its physical standbys. Every role sees the replication slots, also those of standbys that are disconnected, but only a member
 * of {@code pg_read_all_stats} sees the progress of a standby without a slot.
 */
final class PostgresStandbys {

    /**
     * Finds the receivers that only archive the log, and so cannot be promoted. They report what they have written, but never a replay. A role that may not
     * see positions still sees the names that pg_receivewal and Barman give themselves. The copy that pg_basebackup makes may become a standby.
     */
    private static final String ARCHIVERS = """
            SELECT pid FROM pg_stat_replication WHERE replay_lsn IS NULL
                AND (application_name IN ('pg_receivewal', 'barman_receive_wal')
                    OR state = 'streaming' AND write_lsn IS NOT NULL AND application_name <> 'pg_basebackup')""";

    /** Defines the slots and the connected receivers that count. A logical subscriber is connected to a database, and so is no standby. */
    private static final String COUNTED = """
            WITH archivers AS (%s),
            all_slots AS (SELECT *, temporary OR slot_name::text = ANY (string_to_array(?, ',')) AS ignored FROM pg_replication_slots),
            slots AS (
                SELECT * FROM all_slots WHERE slot_type = 'physical' AND NOT ignored AND restart_lsn IS NOT NULL
                    AND NOT EXISTS (SELECT FROM archivers WHERE pid = active_pid)),
            connected AS (
                SELECT r.*, EXISTS (SELECT FROM slots WHERE active_pid = r.pid) AS has_slot
                FROM pg_stat_replication r JOIN pg_stat_activity a USING (pid)
                WHERE a.datid IS NULL AND r.state IS DISTINCT FROM 'backup' AND r.pid NOT IN (SELECT pid FROM archivers)
                    AND NOT EXISTS (SELECT FROM all_slots WHERE active_pid = r.pid AND ignored))
            """.formatted(ARCHIVERS);

    /** What a standby has flushed counts, since it replays that before a promotion. A standby that delays its replay on purpose thus holds nothing up. */
    private static final String PROGRESS = COUNTED + """
            SELECT name, pg_wal_lsn_diff(received, '0/0')::bigint, pg_wal_lsn_diff(pg_current_wal_flush_lsn(), '0/0')::bigint FROM (
                SELECT '%s' || slot_name AS name, restart_lsn AS received FROM slots
                UNION ALL
                SELECT application_name || coalesce(' at ' || host(client_addr), ''), coalesce(flush_lsn, '0/0') FROM connected
                WHERE state IS NOT NULL AND NOT has_slot) standbys
            """.formatted(DeletionGuard.SLOT);

    private static final String WARNINGS = COUNTED + """
            SELECT 'has standbys whose progress its user may not see, so old copies are deleted without waiting for them; give each a replication slot,'
                || ' or run GRANT pg_read_all_stats TO ' || quote_ident(current_user)
            WHERE EXISTS (SELECT FROM connected WHERE state IS NULL AND NOT has_slot)
            UNION ALL
            SELECT 'has only asynchronous standbys, so a failover may lose acknowledged writes and moves; set synchronous_standby_names'
            WHERE current_setting('synchronous_standby_names') = '' AND EXISTS (SELECT FROM connected)
            """;

    private static final String FORBIDDEN =
            "does not let its user read pg_stat_activity, pg_stat_replication and pg_replication_slots, so old copies are deleted without waiting for its standbys";

    private PostgresStandbys() {}

    static List<Progress> progress(Connection connection, List<String> ignoredSlots) throws SQLException {
        return unlessForbidden(
                connection,
                PROGRESS,
                ignoredSlots,
                row -> new Progress(row.getString(1), row.getLong(2), row.getLong(3)),
                List.of());
    }

    static List<String> warnings(Connection connection, List<String> ignoredSlots) throws SQLException {
        return unlessForbidden(connection, WARNINGS, ignoredSlots, row -> row.getString(1), List.of(FORBIDDEN));
    }

    /** A server that hides these views must keep working as a partition, so its operator gets a warning instead of blocked clean-ups. */
    private static <T> List<T> unlessForbidden(
            Connection connection,
            String query,
            List<String> ignoredSlots,
            Statements.Reader<T> reader,
            List<T> otherwise)
            throws SQLException {
        try {
            return Statements.list(connection, query, reader, String.join(",", ignoredSlots));
        } catch (SQLException e) {
            if (!PostgresFailures.NO_PRIVILEGE.equals(e.getSQLState())) {
                throw e;
            }
            return otherwise;
        }
    }
}
