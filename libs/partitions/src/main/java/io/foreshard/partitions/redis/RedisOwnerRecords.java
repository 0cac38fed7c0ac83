package io.foreshard.partitions.redis;

import com.google.common.collect.Maps;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.ItemRecord;
import io.foreshard.core.recovery.StoreRecords;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.OwnerRecords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** The owner records of the keys. A script reads one page of one customer, so that clients are served in between. Thread-safe. */
record RedisOwnerRecords(RedisConnections connections) implements OwnerRecords {

    private static final int ITEMS_PER_SCRIPT = 500;
    private static final int FIRST_ITEM = 2;
    private static final String SCAN_BOUND = "0";

    @Override
    public AsyncPartitionStore.CustomerPage customers(String cursor, int limit) {
        RedisRows rows = connections.read(
                RedisScripts.LIST_OWNERS,
                new ScriptArguments()
                        .text(cursor.isEmpty() ? SCAN_BOUND : cursor)
                        .number(limit));
        return new AsyncPartitionStore.CustomerPage(
                IntStream.range(1, rows.size()).mapToObj(rows::text).distinct().toList(),
                rows.text(0).equals(SCAN_BOUND) ? PartitionStore.ItemPage.END : rows.text(0));
    }

    @Override
    public Map<String, StoreRecords> read(Map<String, Set<ItemId>> customers) {
        return read(customers, /* withUnnamed= */ true);
    }

    @Override
    public Map<String, StoreRecords> readNamed(Map<String, Set<ItemId>> customers) {
        return read(customers, /* withUnnamed= */ false);
    }

    private Map<String, StoreRecords> read(Map<String, Set<ItemId>> customers, boolean withUnnamed) {
        Map<String, Reading> readings = new LinkedHashMap<>();
        customers.forEach((customer, named) -> readings.put(customer, new Reading(customer, named, withUnnamed)));
        List<Reading> open = new ArrayList<>(readings.values());
        while (!open.isEmpty()) {
            Iterator<Object> answers = connections
                    .readAll(
                            RedisScripts.READ_RECORDS,
                            open.stream().map(Reading::question).toList())
                    .iterator();
            open.forEach(reading -> reading.take(answers.next()));
            open.removeIf(Reading::isComplete);
        }
        Map<String, StoreRecords> found =
                new HashMap<>(Maps.transformValues(readings, reading -> new StoreRecords(reading.home, reading.items)));
        found.values().removeIf(StoreRecords.NONE::equals);
        return found;
    }

    /** Reads the customer's list page by page, and then the named items that the list lacks. */
    private static final class Reading {
        private final String customer;
        private final Set<ItemId> unread;
        private final Map<ItemId, ItemRecord> items = new HashMap<>();
        private Optional<Home> home = Optional.empty();
        private String after = "";
        private boolean isListed;

        Reading(String customer, Set<ItemId> named, boolean withUnnamed) {
            this.isListed = !withUnnamed;
            this.customer = customer;
            this.unread = new LinkedHashSet<>(named);
        }

        ScriptArguments question() {
            ScriptArguments arguments =
                    new ScriptArguments().text(customer).text(after).number(ITEMS_PER_SCRIPT);
            if (isListed) {
                unread.stream().limit(ITEMS_PER_SCRIPT).forEach(item -> arguments.text(item.itemId()));
            }
            return arguments;
        }

        void take(Object answer) {
            if (answer instanceof StoreException failure) {
                throw failure;
            }
            RedisRows rows = RedisRows.of(answer);
            home = rows.home(0);
            for (int i = FIRST_ITEM; i < rows.size(); i++) {
                RedisRows row = rows.list(i);
                after = row.text(0);
                ItemId item = new ItemId(customer, after);
                ItemRecord record = new ItemRecord(row.owner(2), row.number(1));
                unread.remove(item);
                if (!record.equals(ItemRecord.NONE)) {
                    items.put(item, record);
                }
            }
            isListed |= rows.size() - FIRST_ITEM < ITEMS_PER_SCRIPT;
        }

        boolean isComplete() {
            return isListed && unread.isEmpty();
        }
    }

    @Override
    public boolean replace(ItemId item, ItemRecord seen, OwnerRecord next, Data data) {
        return replace(item, seen, next, data, Long.MAX_VALUE);
    }

    @Override
    public boolean replace(ItemId item, ItemRecord seen, OwnerRecord next, Data data, long knownHorizon) {
        ScriptArguments arguments =
                new ScriptArguments().item(item).flag(data != Data.KEEP).number(OwnerRecords.lastOutdatedEpoch(next));
        for (OwnerRecord record : List.of(seen.own(), next)) {
            arguments
                    .text(record.role().name())
                    .number(record.epoch())
                    .number(record.fence().epoch())
                    .number(record.fence().claim())
                    .flag(record.closed())
                    .flag(record.inherited())
                    .text(record.successor().map(PartitionId::name).orElse(""));
        }
        // Without a role, an item has the same record when this store has become its customer's home.
        boolean staysWithoutRole = data != Data.KEEP && next.role() == Role.INHERIT && next.equals(seen.own());
        arguments.number(knownHorizon).text(staysWithoutRole ? inheritedEpoch(item.customerId()) : "");
        return (Long) connections.write(RedisScripts.REPLACE_RECORD, arguments) == 1;
    }

    /** Returns the epoch by which the store judges those items of a customer that have no role. It grows with each change of their home. */
    private String inheritedEpoch(String customerId) {
        return connections.ask(client -> Optional.ofNullable(client.hget("fs:c:" + customerId, "epoch"))
                .or(() -> Optional.ofNullable(client.hget("fs:meta", "rule_epoch")))
                .orElse(""));
    }
}
