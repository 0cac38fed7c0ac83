package io.foreshard.partitions.redis;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.Horizon;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.RecordRemoval;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Serves retirements, each call by one script. The horizon is in {@code fs:meta}. Thread-safe. */
record RedisRemoval(RedisConnections connections) implements RecordRemoval {
    private static final String SCAN_BOUND = "0";

    @Override
    public Horizon raiseHorizon(Horizon atLeast) {
        ScriptArguments arguments = new ScriptArguments()
                .number(atLeast.moves())
                .number(atLeast.homes())
                .number(atLeast.versionFloor());
        RedisRows held = RedisRows.of(connections.write(RedisScripts.RAISE_HORIZON, arguments));
        return new Horizon(held.number(0), held.number(1), held.number(2));
    }

    @Override
    public Page search(String cursor, int limit, Duration forgetAfter) {
        PartitionStore.requirePage(limit);
        ScriptArguments arguments = new ScriptArguments()
                .text(cursor.equals(ItemPage.START) ? SCAN_BOUND : cursor)
                .number(limit)
                .number(forgetAfter.toMillis());
        RedisRows answer = RedisRows.of(connections.write(RedisScripts.SEARCH_ENDED, arguments));
        return new Page(
                texts(answer.list(2)).map(ItemId::parse).toList(),
                texts(answer.list(3)).toList(),
                (int) answer.number(1),
                answer.text(0).equals(SCAN_BOUND) ? ItemPage.END : answer.text(0));
    }

    private static Stream<String> texts(RedisRows rows) {
        return IntStream.range(0, rows.size()).mapToObj(rows::text);
    }

    @Override
    public void forgetItems(List<ItemId> items, long epoch) {
        ScriptArguments arguments = new ScriptArguments().number(epoch);
        items.forEach(arguments::item);
        var _ = connections.write(RedisScripts.FORGET_ITEMS, arguments);
    }

    @Override
    public void forgetCustomers(List<String> customerIds, long epoch) {
        ScriptArguments arguments = new ScriptArguments().number(epoch);
        customerIds.forEach(arguments::text);
        var _ = connections.write(RedisScripts.FORGET_CUSTOMERS, arguments);
    }
}
