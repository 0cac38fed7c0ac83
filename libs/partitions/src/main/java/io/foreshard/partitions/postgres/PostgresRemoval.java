package io.foreshard.partitions.postgres;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.Horizon;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.RecordRemoval;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.PartitionOptions;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/**
 * Serves retirements. The horizon is in the stamp's row, see {@link PostgresStamps}. The pool may repeat each call, since its epoch is compared under the locks.
 * Thread-safe.
 */
record PostgresRemoval(PartitionOptions options, PostgresPool pool) implements RecordRemoval {
    static final String MOVES =
            "coalesce((SELECT h.size FROM foreshard.item h WHERE h.customer = '' AND h.item = ''), 0)";
    static final String HOMES =
            "coalesce((SELECT h.expires_at FROM foreshard.item h WHERE h.customer = '' AND h.item = ''), 0)";

    private static final String HORIZON =
            "SELECT size, expires_at, fence_epoch FROM foreshard.item WHERE customer = '' AND item = ''";

    /** The change counts as a renewal of the stamp, so that it is no change of the items. */
    private static final String RAISE = """
            INSERT INTO foreshard.item AS i (customer, item, size, expires_at) VALUES ('', '', ?, ?)
            ON CONFLICT (customer, item) DO UPDATE
            SET size = greatest(i.size, excluded.size), expires_at = greatest(i.expires_at, excluded.expires_at), fence_claim = i.fence_claim + 1""";

    private static final String FORGET_ITEMS = PostgresCustomers.LOCK_ITEMS + """
            UPDATE foreshard.item e
            SET kind = NULL, value = NULL, fields = NULL, size = 0, version = 0, expires_at = NULL, role = 'INHERIT', epoch = 0,
                fence_epoch = ?, fence_claim = 1, closed = true, inherited = false, successor = NULL, shadow_as_of = 0, shadow_reads = 0
            WHERE e.ctid = ANY (ARRAY(
                SELECT (SELECT i.ctid FROM foreshard.item i WHERE i.customer = k.customer AND i.item = k.item
                    AND (i.fence_epoch < k.epoch OR (i.fence_epoch = k.epoch AND NOT i.closed)))
                FROM (SELECT *, ?::bigint AS epoch FROM unnest(?::bytea[], ?::bytea[]) AS given(customer, item)) k WHERE k.epoch > %s))""".formatted(HOMES);

    /** A batch of writes takes the locks of its customers in any order, so a transaction waits only if it needs no other lock. */
    private static final String LOCK_CUSTOMERS = """
            SELECT k.customer FROM unnest(?::bytea[], ?::bigint[]) AS k(customer, customer_lock)
            WHERE CASE WHEN ? THEN pg_advisory_xact_lock(k.customer_lock) IS NOT NULL ELSE pg_try_advisory_xact_lock(k.customer_lock) END""";

    private static final String FORGET_CUSTOMERS = """
            WITH gone AS (
                DELETE FROM foreshard.customer_owner c WHERE c.customer = ANY (?::bytea[]) AND c.epoch <= ? AND ? > %s RETURNING c.customer, c.epoch)
            INSERT INTO foreshard.change_log
            SELECT (pg_current_xact_id()::text::bigint << 20) + row_number() OVER (), 'FREEZE', g.customer, i.item, g.epoch, i.version, foreshard.now_millis()
            FROM gone g, LATERAL (SELECT item, version FROM foreshard.item WHERE customer = g.customer AND version > 0 OFFSET 0) i""".formatted(HOMES);

    @Override
    public Horizon raiseHorizon(Horizon atLeast) {
        Horizon before = pool.read(connection -> horizon(connection, HORIZON));
        if (before.atLeast(atLeast).equals(before)) {
            return before;
        }
        Horizon after = pool.write(connection -> {
            PostgresForgetting.raiseFloor(connection, atLeast.versionFloor() - 1);
            Statements.call(connection, RAISE, atLeast.moves(), atLeast.homes());
            if (PostgresCustomerStore.isInstalled(connection)) {
                Statements.call(connection, "DELETE FROM foreshard.customer_fence WHERE epoch <= ?", atLeast.moves());
            }
            return horizon(connection, HORIZON);
        });
        if (after.versionFloor() < atLeast.versionFloor()) {
            throw new StoreException(
                    StoreException.Code.OVERLOADED,
                    "partition " + options.id() + " cannot raise its version floor while a write takes long",
                    null);
        }
        return after;
    }

    /** The caller must hold the lock of the record that it is about to write. */
    static boolean hasPassed(Connection connection, long knownHorizon) throws SQLException {
        return knownHorizon < Long.MAX_VALUE && horizon(connection, HORIZON).homes() > knownHorizon;
    }

    /** Keeps the horizon as it is until the transaction ends. */
    static Horizon lockedHorizon(Connection connection) throws SQLException {
        return horizon(connection, HORIZON + " FOR SHARE");
    }

    private static Horizon horizon(Connection connection, String sql) throws SQLException {
        return Statements.list(connection, sql, row -> new Horizon(row.getLong(1), row.getLong(2), row.getLong(3)))
                .stream()
                .findAny()
                .orElse(Horizon.NONE);
    }

    @Override
    public Page search(String cursor, int limit, Duration forgetAfter) {
        PartitionStore.requirePage(limit);
        return pool.write(connection -> PostgresEndedSearch.page(connection, cursor, limit, forgetAfter));
    }

    @Override
    public void forgetItems(List<ItemId> items, long epoch) {
        var _ = pool.write(connection -> {
            try (PreparedStatement statement = connection.prepareStatement(FORGET_ITEMS)) {
                Parameters set = PostgresCustomers.locking(statement, items);
                set.add(epoch, epoch);
                set.items(items, item -> item);
                return statement.execute();
            }
        });
    }

    @Override
    public void forgetCustomers(List<String> customerIds, long epoch) {
        List<String> done = tryForget(customerIds, epoch);
        customerIds.stream()
                .filter(customerId -> !done.contains(customerId))
                .forEach(customerId -> tryForget(List.of(customerId), epoch));
    }

    /** Returns the customers for which it is done. Among several, those that are being written to are left out. */
    private List<String> tryForget(List<String> customerIds, long epoch) {
        return pool.write(connection -> PostgresPool.transaction(connection, _ -> {
            List<String> locked = Statements.list(
                    connection,
                    LOCK_CUSTOMERS,
                    row -> PostgresRows.text(row, "customer"),
                    bytes(customerIds),
                    customerIds.stream().mapToLong(ItemKeys::customerLock).toArray(),
                    customerIds.size() == 1);
            Statements.call(connection, FORGET_CUSTOMERS, bytes(locked), epoch, epoch);
            return locked;
        }));
    }

    private static Object bytes(List<String> customerIds) {
        return customerIds.stream().map(ItemKeys::bytes).toArray(byte[][]::new);
    }
}
