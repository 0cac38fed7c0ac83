package io.foreshard.partitions.postgres;

import io.foreshard.partitions.Standbys.Progress;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * Reads what a primary shows of its physical standbys. Every role sees the replication slots, also those of standbys that are disconnected, but only a member
 * of {@code pg_read_all_stats} sees the progress of a standby without a slot.
 */
final class PostgresStandbys {

    /** A logical subscriber is connected to a database, and so is no standby. */
    private static final String CONNECTED = """
            SELECT r.* FROM pg_stat_replication r JOIN pg_stat_activity a USING (pid)
            WHERE a.datid IS NULL AND r.state IS DISTINCT FROM 'backup'
                AND NOT EXISTS (SELECT FROM pg_replication_slots s WHERE s.active_pid = r.pid AND s.temporary)""";

    private static final String SLOTS = """
            SELECT * FROM pg_replication_slots WHERE slot_type = 'physical' AND NOT temporary AND restart_lsn IS NOT NULL""";

    /** What a standby has flushed counts, since it replays that before a promotion. A standby that delays its replay on purpose thus holds nothing up. */
    private static final String PROGRESS = """
            SELECT name, pg_wal_lsn_diff(received, '0/0')::bigint, pg_wal_lsn_diff(pg_current_wal_flush_lsn(), '0/0')::bigint FROM (
                SELECT 'slot ' || slot_name AS name, restart_lsn AS received FROM (%2$s) s
                UNION ALL
                SELECT application_name || coalesce(' at ' || host(client_addr), ''), coalesce(flush_lsn, '0/0') FROM (%1$s) r
                WHERE state IS NOT NULL AND NOT EXISTS (SELECT FROM (%2$s) s WHERE s.active_pid = r.pid)) standbys
            """.formatted(CONNECTED, SLOTS);

    private static final String WARNINGS = """
            SELECT 'has standbys whose progress its user may not see, so old copies are deleted without waiting for them; give each a replication slot,'
                || ' or run GRANT pg_read_all_stats TO ' || quote_ident(current_user)
            WHERE EXISTS (SELECT FROM (%1$s) r WHERE state IS NULL AND NOT EXISTS (SELECT FROM (%2$s) s WHERE s.active_pid = r.pid))
            UNION ALL
            SELECT 'has only asynchronous standbys, so a failover may lose acknowledged writes and moves; set synchronous_standby_names'
            WHERE current_setting('synchronous_standby_names') = '' AND EXISTS (%1$s)
            """.formatted(CONNECTED, SLOTS);

    private static final String FORBIDDEN =
            "does not let its user read pg_stat_activity, pg_stat_replication and pg_replication_slots, so old copies are deleted without waiting for its standbys";

    private PostgresStandbys() {}

    static List<Progress> progress(Connection connection) throws SQLException {
        return unlessForbidden(
                connection, PROGRESS, row -> new Progress(row.getString(1), row.getLong(2), row.getLong(3)), List.of());
    }

    static List<String> warnings(Connection connection) throws SQLException {
        return unlessForbidden(connection, WARNINGS, row -> row.getString(1), List.of(FORBIDDEN));
    }

    /** A server that hides these views must keep working as a partition, so its operator gets a warning instead of blocked clean-ups. */
    private static <T> List<T> unlessForbidden(
            Connection connection, String query, Statements.Reader<T> reader, List<T> otherwise) throws SQLException {
        try {
            return Statements.list(connection, query, reader);
        } catch (SQLException e) {
            if (!PostgresFailures.NO_PRIVILEGE.equals(e.getSQLState())) {
                throw e;
            }
            return otherwise;
        }
    }
}
