package io.foreshard.partitions.redis;

import io.foreshard.core.ItemId;
import io.foreshard.core.customers.CustomerRecord;
import io.foreshard.core.customers.CustomerStore;
import io.foreshard.core.customers.KeyCopy;
import io.foreshard.core.customers.KeyPosition;
import io.foreshard.core.customers.Transfer;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Role;
import io.foreshard.partitions.codec.FlatWork;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Serves the migrations of customers, each call by one script. A swap that is repeated finds another record. Thread-safe. */
record RedisCustomerStore(RedisConnections connections, RedisAnswers answers) implements CustomerStore {
    @Override
    public CustomerRecord record(String customerId) {
        return recordOf(connections.read(RedisScripts.CUSTOMER_RECORD, new ScriptArguments().text(customerId)));
    }

    @Override
    public Swap swap(String customerId, CustomerRecord seen, CustomerRecord next, Work work) {
        ScriptArguments arguments =
                new ScriptArguments().text(customerId).number(seen.rule().epoch());
        addRecord(arguments, seen);
        addRecord(arguments, next);
        FlatWork flat = FlatWork.of(work);
        arguments
                .text(flat.name())
                .number(flat.attempt())
                .flag(work instanceof Work.Delete delete && delete.raisesFloor());
        flat.keys().forEach(key -> addKey(arguments, key));
        if (work instanceof Work.Read read) {
            addPage(arguments, read.from());
        }
        RedisRows answer = RedisRows.of(connections.write(RedisScripts.SWAP_CUSTOMER, arguments));
        return new Swap(
                Status.valueOf(answer.text(0)),
                recordOf(answer.list(1)),
                answer.size() > 2 ? Optional.of(keys(answer.list(2))) : Optional.empty());
    }

    @Override
    public Keys read(String customerId, KeyPosition from) {
        ScriptArguments arguments = new ScriptArguments().text(customerId);
        addPage(arguments, from);
        return keys(RedisRows.of(connections.write(RedisScripts.READ_KEYS, arguments)));
    }

    @Override
    public List<ItemId> listKnown(String customerId, Optional<String> afterItemId, int limit) {
        ScriptArguments page = new ScriptArguments()
                .text(customerId)
                .text(afterItemId.orElse(""))
                .number(limit);
        RedisRows rows = connections.read(RedisScripts.LIST_KNOWN, page);
        return IntStream.range(0, rows.size())
                .mapToObj(row -> new ItemId(customerId, rows.text(row)))
                .toList();
    }

    private static void addPage(ScriptArguments arguments, KeyPosition from) {
        arguments.number(from.pass()).text(from.after()).number(MAX_KEYS).number(MAX_BYTES);
    }

    private static void addRecord(ScriptArguments arguments, CustomerRecord record) {
        arguments
                .number(record.pass())
                .text(record.home().map(home -> home.partition().name()).orElse(""))
                .text(record.home().map(home -> Long.toString(home.epoch())).orElse(""))
                .text(record.transfer().map(Transfer::encode).orElse(""))
                .number(record.fence());
    }

    private static void addKey(ScriptArguments arguments, KeyCopy key) {
        Optional<ItemValue> value = key.snapshot().flatMap(ItemSnapshot::value);
        arguments
                .text(key.itemId())
                .number(key.snapshot().map(ItemSnapshot::version).orElse(0L));
        RedisArguments.value(arguments, value)
                .number(key.bytes())
                .text(FlatWork.expiryOf(key).map(Object::toString).orElse(""))
                .flag(key.isPinned())
                .number(2L * RedisArguments.elementsOf(value).size());
        RedisArguments.elements(arguments, RedisArguments.elementsOf(value));
    }

    private CustomerRecord recordOf(RedisRows row) {
        Optional<Transfer> transfer =
                Optional.of(row.text(5)).filter(text -> !text.isEmpty()).map(Transfer::decode);
        return new CustomerRecord(row.home(3), transfer, row.number(0), row.number(6), answers.rule(row));
    }

    private static Keys keys(RedisRows rows) {
        List<KeyCopy> keys = IntStream.range(1, rows.size())
                .mapToObj(rows::list)
                .flatMap(
                        row -> KeyCopy.of(
                                row.text(0),
                                Role.valueOf(row.text(1)),
                                row.number(2) > 0,
                                RedisAnswers.snapshot(row, 3))
                                .stream())
                .toList();
        return new Keys(keys, Optional.of(rows.text(0)).filter(last -> !last.isEmpty()));
    }
}
