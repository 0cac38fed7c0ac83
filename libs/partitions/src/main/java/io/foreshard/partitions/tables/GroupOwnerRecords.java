package io.foreshard.partitions.tables;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.ItemRecord;
import io.foreshard.core.recovery.StoreRecords;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.Role;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.OwnerRecords;
import io.foreshard.partitions.postgres.PostgresPool;
import io.foreshard.partitions.postgres.PostgresRows;
import io.foreshard.partitions.postgres.Statements;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The owner records of one table group. A customer who has rows and no record counts as a first version, as it does for a move. Thread-safe. */
record GroupOwnerRecords(PostgresPool pool, String group) implements OwnerRecords {

    /** The customers with a record come first. A cursor that begins with this belongs to the second pass, over those who only have rows. */
    private static final String BY_ROWS = "rows:";

    private static final String BY_RECORDS = "records:";
    private static final String STATES = "SELECT c.customer, s.*, " + CustomerRecords.STARTS_ELSEWHERE
            + " FROM unnest(?::text[]) c (customer), foreshard_tables.state(?, c.customer, 1) s";

    /** An empty manifest says that none of the rows is known to be elsewhere. They then count as away, and only an operator can have them deleted. */
    private static final String REPLACE = """
            UPDATE foreshard_tables.owner o
            SET role = a.role, epoch = a.epoch, version = a.version, fence_epoch = a.fence_epoch, fence_claim = a.fence_claim, closed = a.closed,
                inherited = false, successor = a.successor, log = NULL, arrived = CASE WHEN a.role = 'OWNER' THEN clock_timestamp() END,
                copied = CASE WHEN a.role <> 'OWNER' AND a.version > 0 THEN coalesce(o.copied, '{}') END
            FROM (VALUES (?::text, ?::bigint, ?::bigint, ?::bigint, ?::bigint, ?::boolean, ?::text)) a (role, epoch, version, fence_epoch, fence_claim, closed, successor)
            WHERE o.table_group = ? AND o.customer = ?""";

    private static final String BEGIN_DELETING = "SELECT foreshard_tables.begin_writing(?, ?, true)";
    private static final String BEGIN_ERASING =
            "SELECT foreshard_tables.begin_writing(" + GroupRevision.CHECKED_GROUP + ", ?, true, NULL)";
    private static final String DELETE_ROWS = "SELECT foreshard_tables.delete_old_copy(?, ?)";

    private static final String SET_MANIFEST = """
            INSERT INTO foreshard_tables.owner (table_group, customer, copied) VALUES (?, ?, ?::jsonb)
            ON CONFLICT (table_group, customer) DO UPDATE SET copied = excluded.copied""";

    private static final String LOCK = """
            INSERT INTO foreshard_tables.owner AS o (table_group, customer) VALUES (?, ?)
            ON CONFLICT (table_group, customer) DO UPDATE SET role = o.role""";

    @Override
    public AsyncPartitionStore.CustomerPage customers(String cursor, int limit) {
        boolean byRows = cursor.startsWith(BY_ROWS);
        String query = byRows
                ? "SELECT customer, role IS NULL FROM foreshard_tables.customers(?, ?, ?)"
                : "SELECT customer, true FROM foreshard_tables.owner WHERE table_group = ? AND customer > ? ORDER BY customer LIMIT ?";
        String after = cursor.substring(cursor.indexOf(':') + 1);
        var page = pool.read(connection -> Statements.list(
                connection, query, row -> Map.entry(row.getString(1), row.getBoolean(2)), group, after, limit));
        List<String> customers =
                page.stream().filter(Map.Entry::getValue).map(Map.Entry::getKey).toList();
        if (page.size() == limit) {
            return new AsyncPartitionStore.CustomerPage(
                    customers,
                    (byRows ? BY_ROWS : BY_RECORDS) + page.get(limit - 1).getKey());
        }
        return new AsyncPartitionStore.CustomerPage(customers, byRows ? PartitionStore.ItemPage.END : BY_ROWS);
    }

    @Override
    public Map<String, StoreRecords> read(Map<String, Set<ItemId>> customers) {
        return pool.read(connection -> states(connection, customers.keySet())).stream()
                .filter(one -> !one.getValue().equals(ItemRecord.NONE))
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        one -> new StoreRecords(
                                Optional.empty(), Map.of(new ItemId(one.getKey(), group), one.getValue()))));
    }

    private List<Map.Entry<String, ItemRecord>> states(Connection connection, Set<String> customers)
            throws SQLException {
        return Statements.list(
                connection,
                STATES,
                row -> Map.entry(row.getString("customer"), record(row)),
                group,
                customers.toArray(String[]::new),
                group);
    }

    /** A shadow has the version of its source, but its rehearsal has left no rows. */
    private static ItemRecord record(ResultSet row) throws SQLException {
        OwnerRecord own = PostgresRows.owner(row);
        long version = own.role() == Role.SHADOW || CustomerRecords.isLeftOver(own, row) ? 0 : row.getLong("version");
        return new ItemRecord(own, row.getLong("held_rows") > 0 ? Math.max(1, version) : version);
    }

    @Override
    public boolean replace(ItemId item, ItemRecord seen, OwnerRecord next, Data data) {
        PostgresPool.Work<Boolean> work = connection -> replace(connection, item.customerId(), seen, next, data);
        boolean bringsBack = next.role() == Role.OWNER && pool.read(connection -> OldCopies.exists(connection, item));
        boolean isShort = data == Data.KEEP && !bringsBack;
        return isShort
                ? pool.write(connection -> PostgresPool.transaction(connection, work))
                : pool.inLongTransaction(work);
    }

    private boolean replace(Connection connection, String customer, ItemRecord seen, OwnerRecord next, Data data)
            throws SQLException {
        Statements.run(connection, "SET LOCAL lock_timeout = '1s'");
        if (seen.own().role() != Role.RELEASED) {
            Statements.call(connection, "SELECT foreshard_tables.drain(?)", customer);
        }
        Statements.call(connection, LOCK, group, customer);
        ItemRecord held = states(connection, Set.of(customer)).get(0).getValue();
        if (!held.own().equals(seen.own())) {
            return false;
        }
        if (data != Data.KEEP) {
            // A repair keeps the record when it deletes a surplus copy, and replaces it when it repeats an erasure.
            boolean erases = data == Data.DISCARD && !next.equals(seen.own());
            Statements.call(connection, erases ? BEGIN_ERASING : BEGIN_DELETING, group, customer);
            deleteRows(connection, customer, data);
        } else if (next.role() == Role.OWNER) {
            OldCopies.bringBack(connection, new ItemId(customer, group));
        }
        long version = Math.max(data == Data.KEEP ? held.version() : 0, next.role() == Role.OWNER ? 1 : 0);
        Statements.call(
                connection,
                REPLACE,
                next.role().name(),
                next.epoch(),
                version,
                next.fence().epoch(),
                next.fence().claim(),
                next.closed(),
                next.successor().map(PartitionId::name).orElse(null),
                group,
                customer);
        return true;
    }

    private void deleteRows(Connection connection, String customer, Data data) throws SQLException {
        if (data == Data.DISCARD) {
            discardRows(connection, group, customer);
        } else {
            Statements.call(connection, DELETE_ROWS, group, customer);
        }
    }

    /** Deletes the rows with the checks of an old copy's deletion, but without comparing them. It needs {@code begin_writing}. */
    static void discardRows(Connection connection, String group, String customer) throws SQLException {
        Statements.call(connection, SET_MANIFEST, group, customer, "\"discarded\"");
        Statements.call(connection, DELETE_ROWS, group, customer);
        Statements.call(connection, SET_MANIFEST, group, customer, null);
    }
}
