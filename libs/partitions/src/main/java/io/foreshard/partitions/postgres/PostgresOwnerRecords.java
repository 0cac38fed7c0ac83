package io.foreshard.partitions.postgres;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.ItemRecord;
import io.foreshard.core.recovery.StoreRecords;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.Role;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.OwnerRecords;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The owner records of the keys. The statements need no stored function of their own, so they work in the stores of all releases. Thread-safe. */
record PostgresOwnerRecords(PostgresPool pool) implements OwnerRecords {

    private static final String COLUMNS =
            "SELECT customer, item, version, role, epoch, fence_epoch, fence_claim, closed, inherited, successor FROM foreshard.item";

    private static final String NAMED = "SELECT i.* FROM unnest(?::bytea[], ?::bytea[]) AS k(customer, item), LATERAL ("
            + COLUMNS + " WHERE customer = k.customer AND item = k.item OFFSET 0) i";
    private static final String REPLACE = """
            INSERT INTO foreshard.item AS i (customer, item, version, role, epoch, fence_epoch, fence_claim, closed, successor) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)
            ON CONFLICT (customer, item) DO UPDATE SET version = greatest(i.version, excluded.version), role = excluded.role, epoch = excluded.epoch,
                fence_epoch = excluded.fence_epoch, fence_claim = excluded.fence_claim, closed = excluded.closed, inherited = false, successor = excluded.successor""";

    private static final String DELETE = "DELETE FROM foreshard.item WHERE customer = ? AND item = ?";

    private static final String LOG_FREEZE =
            "INSERT INTO foreshard.change_log VALUES (pg_current_xact_id()::text::bigint << 20, 'FREEZE', ?, ?, ?, 0, foreshard.now_millis())";

    @Override
    public AsyncPartitionStore.CustomerPage customers(String cursor, int limit) {
        return pool.read(connection -> PostgresCustomerHomes.page(connection, cursor, limit));
    }

    @Override
    public Map<String, StoreRecords> read(Map<String, Set<ItemId>> customers) {
        Object ids = bytes(customers.keySet().stream());
        return read(ids, COLUMNS + " WHERE customer = ANY (?::bytea[])", ids);
    }

    @Override
    public Map<String, StoreRecords> readNamed(Map<String, Set<ItemId>> customers) {
        List<ItemId> items = customers.values().stream().flatMap(Set::stream).toList();
        return read(
                bytes(customers.keySet().stream()),
                NAMED,
                bytes(items.stream().map(ItemId::customerId)),
                bytes(items.stream().map(ItemId::itemId)));
    }

    private static Object bytes(Stream<String> names) {
        return names.map(ItemKeys::bytes).toArray(byte[][]::new);
    }

    private Map<String, StoreRecords> read(Object ids, String items, Object... arguments) {
        return pool.read(connection -> {
            Map<String, StoreRecords> found = new HashMap<>();
            PostgresCustomerHomes.homes(connection, ids)
                    .forEach((customer, home) ->
                            found.put(customer, new StoreRecords(Optional.of(home), new HashMap<>())));
            for (var one : Statements.list(
                    connection, items, row -> Map.entry(PostgresRows.item(row), record(row)), arguments)) {
                found.computeIfAbsent(
                                one.getKey().customerId(),
                                customer -> new StoreRecords(Optional.empty(), new HashMap<>()))
                        .items()
                        .put(one.getKey(), one.getValue());
            }
            return found;
        });
    }

    private static ItemRecord record(ResultSet row) throws SQLException {
        return new ItemRecord(PostgresRows.owner(row), row.getLong("version"));
    }

    @Override
    public boolean replace(ItemId item, ItemRecord seen, OwnerRecord next, Data data) {
        return replace(item, seen, next, data, Long.MAX_VALUE);
    }

    @Override
    public boolean replace(ItemId item, ItemRecord seen, OwnerRecord next, Data data, long knownHorizon) {
        byte[] customer = ItemKeys.bytes(item.customerId());
        byte[] name = ItemKeys.bytes(item.itemId());
        return pool.write(connection -> PostgresPool.transaction(connection, _ -> {
            Statements.call(
                    connection,
                    "SELECT pg_advisory_xact_lock(?)",
                    ItemKeys.of(item).itemLock());
            ItemRecord held = Statements.list(
                            connection,
                            COLUMNS + " WHERE customer = ? AND item = ?",
                            PostgresOwnerRecords::record,
                            customer,
                            name)
                    .stream()
                    .findAny()
                    .orElse(ItemRecord.NONE);
            if (!held.own().equals(seen.own()) || PostgresRemoval.hasPassed(connection, knownHorizon)) {
                return false;
            }
            if (data != Data.KEEP) {
                Statements.call(connection, DELETE, customer, name);
            }
            Statements.call(
                    connection,
                    REPLACE,
                    customer,
                    name,
                    next.role() == Role.OWNER ? 1 : 0,
                    next.role().name(),
                    next.epoch(),
                    next.fence().epoch(),
                    next.fence().claim(),
                    next.closed(),
                    next.successor().map(PartitionId::name).orElse(null));

            Statements.call(connection, LOG_FREEZE, customer, name, OwnerRecords.lastOutdatedEpoch(next));
            return true;
        }));
    }
}
