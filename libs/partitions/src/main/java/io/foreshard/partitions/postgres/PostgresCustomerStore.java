package io.foreshard.partitions.postgres;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.customers.CustomerRecord;
import io.foreshard.core.customers.CustomerStore;
import io.foreshard.core.customers.KeyCopy;
import io.foreshard.core.customers.KeyPosition;
import io.foreshard.core.customers.Transfer;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.Horizon;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.RecordRemoval;
import io.foreshard.core.store.Role;
import io.foreshard.partitions.codec.FlatWork;
import io.foreshard.partitions.codec.RuleText;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Serves the migrations of customers, each call in one round trip. The pool may repeat a swap, which then finds another record. Thread-safe. */
record PostgresCustomerStore(PostgresPool pool, RecordRemoval removal) implements CustomerStore {
    private static final String NEWEST = """
            SELECT max((SELECT i.version FROM foreshard.item i WHERE i.customer = k.customer AND i.item = k.item AND i.role = 'INHERIT'))
            FROM (SELECT ?::bytea AS customer, unnest(?::bytea[]) AS item) k""";

    private static final String RECORD = "SELECT * FROM foreshard.customer_record(?)";

    private static final String SWAP = """
            SELECT foreshard.swap_customer(?, ?, ?, ?, ?::text, ?::bigint, ?::bytea, ?, ?, ?::text, ?::bigint, ?::bytea, ?, ?, ?, ?, ?::bytea[], ?::bigint[],
                ?::bigint[], ?::text[], ?::bytea[], ?::text[], ?::bigint[], ?::bigint[], ?::boolean[]);""" + RECORD;

    /** A collection counts fourfold, as in a read. The entries of the log are for pass 0, see {@link #read}. */
    private static final String PAGE =
            """
            WITH given AS MATERIALIZED (SELECT ?::bytea AS customer, ?::bytea AS after, ?::bigint AS pass), page AS MATERIALIZED (
                SELECT * FROM (
                    SELECT k.*, count(*) OVER () AS found, row_number() OVER keys AS place,
                        coalesce(sum(k.size * CASE WHEN k.role <> 'INHERIT' THEN 0 WHEN k.kind = 'STRING' THEN 1 ELSE 4 END)
                            OVER (keys ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING), 0) AS bytes_before
                    FROM given g, LATERAL (%%s LIMIT %1$d + 1) k WINDOW keys AS (ORDER BY k.item)) numbered
                WHERE place <= %1$d AND bytes_before <= %2$d
            ), logged AS (
                INSERT INTO foreshard.change_log
                SELECT (pg_current_xact_id()::text::bigint << 20) + p.place, 'FREEZE', g.customer, p.item,
                    greatest(c.epoch, CASE c.home WHEN 'copying-by-rule' THEN (SELECT rule_epoch FROM foreshard.partition) END), p.version, foreshard.now_millis()
                FROM given g JOIN foreshard.customer_owner c USING (customer), page p
                WHERE g.pass = 0 AND c.pass > 0 AND p.role = 'INHERIT' AND p.version > 0 AND p.tracked > 0
            )
            SELECT item, role, version, fence_epoch, expires_at, place < found AS has_next, CASE role WHEN 'INHERIT' THEN kind END AS kind,
                CASE role WHEN 'INHERIT' THEN value END AS value, CASE role WHEN 'INHERIT' THEN fields END AS fields,
                size, CASE role WHEN 'INHERIT' THEN %3$s END AS elements
            FROM page ORDER BY place""".formatted(MAX_KEYS, MAX_BYTES, PostgresStatements.elementsOf("page", "NULL"));

    private static final String COLUMNS =
            "i.role, i.version, i.fence_epoch, i.tracked, i.kind, i.value, i.fields, i.size, i.expires_at";

    private static final String ALL_KEYS = PAGE.formatted("SELECT i.item, " + COLUMNS
            + " FROM foreshard.item i WHERE i.customer = g.customer AND i.item > g.after ORDER BY i.item");

    private static final String WRITTEN_KEYS =
            PAGE.formatted("SELECT w.item, " + COLUMNS + " FROM foreshard.written_key w,"
                    + " LATERAL (SELECT * FROM foreshard.item h WHERE h.customer = w.customer AND h.item = w.item OFFSET 0) i"
                    + " WHERE w.customer = g.customer AND w.pass = g.pass AND w.item > g.after ORDER BY w.item");

    /** The epoch of the new home stops late steps, so the fence goes too. */
    private static final String REMOVE_TRANSFER = """
            UPDATE foreshard.customer_owner SET transfer = NULL, pass = 0 WHERE customer = ?;
            DELETE FROM foreshard.written_key WHERE customer = ?;
            DELETE FROM foreshard.customer_fence f USING foreshard.customer_owner c WHERE f.customer = ? AND c.customer = f.customer AND f.epoch <= c.epoch""";

    /** Commands also work on a store that no process of this release has initialized. */
    static boolean isInstalled(Connection connection) throws SQLException {
        return Statements.one(
                connection, "SELECT to_regclass('foreshard.written_key') IS NOT NULL", row -> row.getBoolean(1));
    }

    /** Removes what a migration has left beside a home that was replaced, which includes names of keys. The caller holds the customer's lock. */
    static void removeTransfer(Connection connection, String customerId) throws SQLException {
        if (isInstalled(connection)) {
            byte[] customer = ItemKeys.bytes(customerId);
            Statements.call(connection, REMOVE_TRANSFER, customer, customer, customer);
        }
    }

    @Override
    public CustomerRecord record(String customerId) {
        return pool.read(connection -> Statements.one(
                connection, RECORD, PostgresCustomerStore::recordOf, (Object) ItemKeys.bytes(customerId)));
    }

    @Override
    public Swap swap(String customerId, CustomerRecord seen, CustomerRecord next, Work work) {
        Optional<KeyPosition> from = work instanceof Work.Read read ? Optional.of(read.from()) : Optional.empty();
        String sql = SWAP + from.map(position -> ";" + pageOf(position)).orElse("");
        byte[] customer = ItemKeys.bytes(customerId);
        if (work instanceof Work.Delete delete && delete.raisesFloor()) {
            raiseFloorAbove(customer, delete.itemIds());
        }
        return pool.writeDirectly(connection -> {
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                Parameters set = new Parameters(statement);
                set.add(
                        customer,
                        ItemKeys.customerLock(customerId),
                        PostgresSchema.RULE_LOCK,
                        seen.rule().epoch());
                setRecord(set, seen);
                setRecord(set, next);
                setWork(set, customerId, FlatWork.of(work));
                set.add((Object) customer);
                if (from.isPresent()) {
                    setPage(set, customerId, from.get());
                }
                statement.execute();
                return answer(statement, from.isPresent());
            }
        });
    }

    /** That takes a transaction of its own, and is harmless whether or not the swap follows. */
    private void raiseFloorAbove(byte[] customer, List<String> itemIds) {
        byte[][] items = itemIds.stream().map(ItemKeys::bytes).toArray(byte[][]::new);
        long newest =
                pool.read(connection -> Statements.one(connection, NEWEST, row -> row.getLong(1), customer, items));
        if (newest > 0) {
            var _ = removal.raiseHorizon(new Horizon(0, 0, ForgettingRules.floorAfter(0, newest)));
        }
    }

    private static Swap answer(PreparedStatement statement, boolean reads) throws SQLException {
        ResultSet row = statement.getResultSet();
        row.next();
        Status status = Status.valueOf(row.getString(1));
        var _ = statement.getMoreResults();
        row = statement.getResultSet();
        row.next();
        CustomerRecord record = recordOf(row);
        boolean hasRead = reads && status == Status.DONE && statement.getMoreResults();
        return new Swap(status, record, hasRead ? Optional.of(keys(statement.getResultSet())) : Optional.empty());
    }

    @Override
    public Keys read(String customerId, KeyPosition from) {
        return pool.writeDirectly(connection -> {
            try (PreparedStatement statement = connection.prepareStatement(pageOf(from))) {
                setPage(new Parameters(statement), customerId, from);
                return keys(statement.executeQuery());
            }
        });
    }

    @Override
    public List<ItemId> listKnown(String customerId, Optional<String> afterItemId, int limit) {
        return pool.read(connection -> PostgresCustomers.listKnown(connection, customerId, afterItemId, limit));
    }

    private static String pageOf(KeyPosition from) {
        return from.pass() == 0 ? ALL_KEYS : WRITTEN_KEYS;
    }

    private static void setPage(Parameters set, String customerId, KeyPosition from) throws SQLException {
        set.add(ItemKeys.bytes(customerId), ItemKeys.bytes(from.after()), from.pass());
    }

    private static void setRecord(Parameters set, CustomerRecord record) throws SQLException {
        set.add(
                record.home().map(home -> home.partition().name()).orElse(null),
                record.home().map(Home::epoch).orElse(null),
                record.transfer()
                        .map(transfer -> ItemKeys.bytes(transfer.encode()))
                        .orElse(null),
                record.pass(),
                record.fence());
    }

    private static void setWork(Parameters set, String customerId, FlatWork work) throws SQLException {
        List<KeyCopy> keys = work.keys();
        set.add(work.name(), work.attempt());
        set.bytes(keys, key -> ItemKeys.bytes(key.itemId()));
        set.numbers(
                keys, key -> ItemKeys.of(new ItemId(customerId, key.itemId())).itemLock());
        set.numbers(keys, key -> key.snapshot().map(ItemSnapshot::version).orElse(0L));
        set.values(keys, key -> key.snapshot().flatMap(ItemSnapshot::value));
        set.numbers(keys, KeyCopy::bytes);
        set.numbers(keys, key -> FlatWork.expiryOf(key).orElse(null));
        set.flags(keys, KeyCopy::isPinned);
    }

    private static CustomerRecord recordOf(ResultSet row) throws SQLException {
        return new CustomerRecord(
                PostgresReads.customerHome(row),
                row.getBytes("transfer") == null
                        ? Optional.empty()
                        : Optional.of(Transfer.decode(PostgresRows.text(row, "transfer"))),
                row.getLong("pass"),
                row.getLong("fence"),
                RuleText.parse(row.getLong("rule_epoch"), row.getString("rule_partitions")));
    }

    private static Keys keys(ResultSet row) throws SQLException {
        List<KeyCopy> keys = new ArrayList<>();
        Optional<String> continuesAfter = Optional.empty();
        while (row.next()) {
            String itemId = PostgresRows.text(row, "item");
            KeyCopy.of(
                            itemId,
                            Role.valueOf(row.getString("role")),
                            row.getLong("fence_epoch") > 0,
                            PostgresRows.snapshot(row))
                    .ifPresent(keys::add);
            continuesAfter = row.getBoolean("has_next") ? Optional.of(itemId) : Optional.empty();
        }
        return new Keys(keys, continuesAfter);
    }
}
