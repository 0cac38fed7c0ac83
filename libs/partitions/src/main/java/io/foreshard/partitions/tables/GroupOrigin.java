package io.foreshard.partitions.tables;

import io.foreshard.partitions.postgres.Statements;
import java.sql.Connection;
import java.sql.SQLException;

/** The releases that have installed a group, which decide what its moves refuse; see {@code lenience.sql}. The oldest origin comes first. */
enum GroupOrigin {
    /** Release 0.3 or an earlier one has installed it first, and release 0.4 never has. */
    PREDATES_MEANING,
    /** Release 0.4 has upgraded it. */
    UPGRADED,
    /** Release 0.4 or a later one has installed it first, or nothing shows an earlier one. */
    RECENT;

    private static final String RECORDED = """
            SELECT coalesce((
                SELECT CASE WHEN options @> '{"predates_meaning": true}' THEN 'PREDATES_MEANING' WHEN options @> '{"is_upgraded": true}' THEN 'UPGRADED'
                    ELSE 'RECENT' END
                FROM foreshard_tables.group_options WHERE table_group = ?), 'PREDATES_MEANING')""";

    /** The origin as one partition knows it. */
    static GroupOrigin of(Connection connection, String group) throws SQLException {
        if (!GroupSettings.isInstalled(connection, group)) {
            return RECENT;
        }
        if (GroupSettings.isReadable(connection, "foreshard_tables.group_options")) {
            return Statements.one(connection, RECORDED, row -> valueOf(row.getString(1)), group);
        }
        return Scripts.keepsMeaning(connection) ? RECENT : PREDATES_MEANING;
    }

    GroupOrigin older(GroupOrigin other) {
        return compareTo(other) <= 0 ? this : other;
    }
}
