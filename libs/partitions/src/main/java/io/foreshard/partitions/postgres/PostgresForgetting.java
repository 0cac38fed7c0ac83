package io.foreshard.partitions.postgres;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.ForgettingRules;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Removes the records of ended keys, by {@link ForgettingRules}. The version floor is a column of the stamp's row, see {@link PostgresStamps}. The pool may
 * repeat a call, since each record is judged again under its locks.
 */
final class PostgresForgetting {

    /** This is {@link ForgettingRules#hasEnded} for the row {@code i}. A record with a version and without a customer's home is at home by the rule. */
    static final String HAS_ENDED = """
            i.kind IS NULL AND i.version > 0 AND i.role = 'INHERIT' AND i.fence_epoch = 0
            AND (SELECT c.home = (SELECT p.partition_id FROM foreshard.partition p) FROM foreshard.customer_owner c WHERE c.customer = i.customer) IS NOT FALSE""";

    private static final String FLOOR =
            "SELECT coalesce(max(fence_epoch), 0) FROM foreshard.item WHERE customer = '' AND item = ''";

    /** The change counts as a renewal of the stamp, so that it is no change of the items. */
    private static final String RAISE_FLOOR = """
            INSERT INTO foreshard.item AS i (customer, item, fence_epoch) VALUES ('', '', ?)
            ON CONFLICT (customer, item) DO UPDATE SET fence_epoch = greatest(i.fence_epoch, excluded.fence_epoch), fence_claim = i.fence_claim + 1""";

    private static final String LOCK_NOT_AVAILABLE = "55P03";

    /** It never waits. The customer's lock keeps an assignment or a handover from going by a record that is being removed. */
    private static final String LOCK = """
            SELECT pg_try_advisory_xact_lock(k.item_lock) AND pg_try_advisory_xact_lock_shared(k.customer_lock)
            FROM unnest(?::bigint[], ?::bigint[]) WITH ORDINALITY AS k(item_lock, customer_lock, position) ORDER BY k.position""";

    /** This statement takes its snapshot after the locks. */
    private static final String FORGET = """
            WITH gone AS (
                DELETE FROM foreshard.item e WHERE e.ctid = ANY (ARRAY(
                    SELECT (SELECT i.ctid FROM foreshard.item i WHERE i.customer = k.customer AND i.item = k.item AND %s
                        AND i.version < (%s)
                        AND i.expires_at <= foreshard.now_millis() - k.after)
                    FROM (SELECT *, ?::bigint AS after FROM unnest(?::bytea[], ?::bytea[]) AS given(customer, item)) k))
                RETURNING e.customer, e.item, e.version
            )
            INSERT INTO foreshard.change_log
            SELECT (pg_current_xact_id()::text::bigint << 20) + row_number() OVER (), 'FREEZE', g.customer, g.item,
                coalesce((SELECT c.epoch FROM foreshard.customer_owner c WHERE c.customer = g.customer), (SELECT p.rule_epoch FROM foreshard.partition p)),
                g.version, foreshard.now_millis()
            FROM gone g""".formatted(HAS_ENDED, FLOOR);

    private PostgresForgetting() {}

    /**
     * Raises the floor above a version, unless writes keep that from happening quickly. It waits for the first writes that have read the floor, each of which
     * shares the lock of the rule. A client could otherwise read the new floor, and then see such a write arrive with a lower version.
     */
    static void raiseFloor(Connection connection, long version) throws SQLException {
        long floor = Statements.one(connection, FLOOR, row -> row.getLong(1));
        if (version < floor) {
            return;
        }
        try {
            var _ = PostgresPool.transaction(connection, same -> {
                Statements.run(connection, "SET LOCAL lock_timeout = '200ms'");
                Statements.call(connection, "SELECT pg_advisory_xact_lock(?)", PostgresSchema.RULE_LOCK);
                return Statements.call(connection, RAISE_FLOOR, ForgettingRules.floorAfter(floor, version));
            });
        } catch (SQLException e) {
            if (!LOCK_NOT_AVAILABLE.equals(e.getSQLState())) {
                throw e;
            }
        }
    }

    /** Returns how many of these records were due and below the floor, and are gone. */
    static int forget(Connection connection, List<ItemId> items, Duration after) throws SQLException {
        return PostgresPool.transaction(connection, _ -> {
            List<ItemId> locked = lock(connection, items);
            try (PreparedStatement statement = connection.prepareStatement(FORGET)) {
                Parameters set = new Parameters(statement);
                set.add(after.toMillis());
                set.items(locked, item -> item);
                return statement.executeUpdate();
            }
        });
    }

    private static List<ItemId> lock(Connection connection, List<ItemId> items) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(LOCK)) {
            Parameters set = new Parameters(statement);
            set.numbers(items, item -> ItemKeys.of(item).itemLock());
            set.numbers(items, item -> ItemKeys.customerLock(item.customerId()));
            List<ItemId> locked = new ArrayList<>();
            try (ResultSet answers = statement.executeQuery()) {
                for (ItemId item : items) {
                    if (answers.next() && answers.getBoolean(1)) {
                        locked.add(item);
                    }
                }
            }
            return locked;
        }
    }
}
