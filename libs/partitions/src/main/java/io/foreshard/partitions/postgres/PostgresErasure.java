package io.foreshard.partitions.postgres;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.partitions.ItemErasure;
import io.foreshard.partitions.PartitionOptions;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.OptionalLong;

/** Erases the items of a customer. The statements need no stored function of their own, so they work in the stores of all releases. Thread-safe. */
record PostgresErasure(PartitionOptions options, PostgresPool pool) implements ItemErasure {

    /** Each item takes a lock, and the server's table of locks is small. */
    private static final int ITEMS_PER_TRANSACTION = 200;

    private static final String SET_HOME = """
            INSERT INTO foreshard.customer_owner AS c VALUES (?, ?, ?)
            ON CONFLICT (customer) DO UPDATE SET home = excluded.home, epoch = excluded.epoch
            WHERE c.epoch < excluded.epoch OR (c.home, c.epoch) = (excluded.home, excluded.epoch)""";

    private static final String HAS_HOME =
            "SELECT EXISTS (SELECT FROM foreshard.customer_owner WHERE customer = ? AND home = ? AND epoch = ?)";

    private static final String PAGE =
            "SELECT item FROM foreshard.item WHERE customer = ? AND item > ? ORDER BY item LIMIT ?";

    private static final String ERASE_REPLIES =
            "UPDATE foreshard.batch_receipt SET answers = '', texts = NULL, customers = NULL"
                    + " WHERE ?::bytea = ANY (customers) AND (" + HAS_HOME + ")";

    /** It logs every item that was named, so that a repetition after a lost answer, which finds none of them, still returns the end of the erasure's entries. */
    private static final String ERASE = """
            WITH a AS MATERIALIZED (SELECT ?::bytea AS customer, ?::bigint AS epoch, ?::bytea[] AS items),
            held AS MATERIALIZED (
                SELECT i.customer, i.item, i.kind, i.fence_epoch > 0 AS has_fence
                FROM a, unnest(a.items) AS k(item),
                    LATERAL (SELECT * FROM foreshard.item i WHERE i.customer = a.customer AND i.item = k.item OFFSET 0) i),
            removed AS (
                DELETE FROM foreshard.item i WHERE i.customer = (SELECT customer FROM a) AND i.item = ANY (ARRAY(SELECT item FROM held WHERE NOT has_fence))),
            fenced AS (
                UPDATE foreshard.item i
                SET kind = NULL, value = NULL, fields = NULL, size = 0, version = 0, expires_at = NULL, role = 'INHERIT', epoch = 0,
                    fence_epoch = greatest(i.fence_epoch, a.epoch), fence_claim = 0, closed = true, inherited = false,
                    successor = NULL, shadow_as_of = 0, shadow_reads = 0
                FROM a WHERE i.customer = (SELECT customer FROM a) AND i.item = ANY (ARRAY(SELECT item FROM held WHERE has_fence))),
            logged AS (
                INSERT INTO foreshard.change_log
                SELECT (pg_current_xact_id()::text::bigint << 20) + row_number() OVER (), 'FREEZE', a.customer, k.item, a.epoch, 0,
                    foreshard.now_millis()
                FROM a, unnest(a.items) AS k(item) RETURNING sequence)
            SELECT count(kind), count(*) FILTER (WHERE NOT has_fence), count(*) FILTER (WHERE has_fence),
                (SELECT max(sequence) FROM logged)
            FROM held""";

    @Override
    public boolean setHome(String customerId, Home home, long knownHorizon) {
        return pool.write(connection -> PostgresPool.transaction(connection, _ -> {
            Statements.call(connection, "SELECT pg_advisory_xact_lock(?)", ItemKeys.customerLock(customerId));
            String partition = home.partition().name();
            boolean isDone = !PostgresRemoval.hasPassed(connection, knownHorizon)
                    && Statements.call(connection, SET_HOME, ItemKeys.bytes(customerId), partition, home.epoch()) == 1;
            if (isDone) {
                PostgresCustomerStore.removeTransfer(connection, customerId);
            }
            return isDone;
        }));
    }

    @Override
    public Erased eraseItems(String customerId, Home closed) {
        Erased erased = Erased.NOTHING;
        List<ItemId> page = page(customerId, "");
        while (!page.isEmpty()) {
            List<ItemId> items = page;
            erased = erased.plus(pool.write(connection ->
                    PostgresPool.transaction(connection, _ -> erase(connection, customerId, items, closed))));
            page = page(customerId, items.getLast().itemId());
        }
        byte[] customer = ItemKeys.bytes(customerId);
        long replies = pool.write(connection -> Statements.call(
                connection,
                ERASE_REPLIES,
                customer,
                customer,
                closed.partition().name(),
                closed.epoch()));
        return erased.plus(new Erased(0, replies, 0, 0, OptionalLong.empty()));
    }

    private List<ItemId> page(String customerId, String afterItemId) {
        return pool.read(connection -> Statements.list(
                connection,
                PAGE,
                row -> new ItemId(customerId, PostgresRows.text(row, "item")),
                ItemKeys.bytes(customerId),
                ItemKeys.bytes(afterItemId),
                ITEMS_PER_TRANSACTION));
    }

    /** The locks of the items wait for their writes and commands in flight, and that of the customer keeps it closed until the commit. */
    private Erased erase(Connection connection, String customerId, List<ItemId> items, Home closed)
            throws SQLException {
        long[] locks = items.stream()
                .mapToLong(item -> ItemKeys.of(item).itemLock())
                .sorted()
                .toArray();
        Statements.call(connection, "SELECT pg_advisory_xact_lock(l) FROM unnest(?::bigint[]) AS l", (Object) locks);
        Statements.call(connection, "SELECT pg_advisory_xact_lock_shared(?)", ItemKeys.customerLock(customerId));
        byte[] customer = ItemKeys.bytes(customerId);
        String partition = closed.partition().name();
        if (!Statements.one(connection, HAS_HOME, row -> row.getBoolean(1), customer, partition, closed.epoch())) {
            throw ItemErasure.overtaken(options);
        }
        byte[][] names =
                items.stream().map(item -> ItemKeys.bytes(item.itemId())).toArray(byte[][]::new);
        return Statements.one(
                connection,
                ERASE,
                PostgresErasure::erased,
                customer,
                closed.epoch(),
                connection.createArrayOf("bytea", names));
    }

    private static Erased erased(ResultSet row) throws SQLException {
        long lastChange = row.getLong(4);
        OptionalLong logged = row.wasNull() ? OptionalLong.empty() : OptionalLong.of(lastChange);
        return new Erased(row.getLong(1), 0, row.getLong(2), row.getLong(3), logged);
    }
}
