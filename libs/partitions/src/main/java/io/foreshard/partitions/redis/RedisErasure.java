package io.foreshard.partitions.redis;

import com.google.common.collect.Iterables;
import io.foreshard.core.Home;
import io.foreshard.partitions.ItemErasure;
import io.foreshard.partitions.PartitionOptions;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import redis.clients.jedis.params.ScanParams;
import redis.clients.jedis.resps.ScanResult;

/** Erases the items of a customer. It scans the whole store, since the customer's list lacks the items that have only a fence here. Thread-safe. */
record RedisErasure(PartitionOptions options, RedisConnections connections) implements ItemErasure {

    /** A page of a scan takes Redis a few milliseconds, and the store may be a long round trip away. */
    private static final int SCANNED_PER_CALL = 10_000;

    private static final int ERASED_PER_CALL = 200;

    @Override
    public boolean setHome(String customerId, Home home, long knownHorizon) {
        return (Long) connections.write(
                        RedisScripts.SET_HOME, arguments(customerId, home).number(knownHorizon))
                == 1;
    }

    @Override
    public Erased eraseItems(String customerId, Home closed) {
        String prefix = "fs:i:" + customerId + ":";
        ScanParams ofCustomer = matching(literal(prefix) + "*");
        List<String> items = scan(cursor -> connections.ask(client -> client.scan(cursor, ofCustomer))).stream()
                .map(key -> key.substring(prefix.length()))
                .toList();
        Erased erased = Erased.NOTHING;
        for (List<String> page : Iterables.partition(items, ERASED_PER_CALL)) {
            erased = erased.plus(erase(customerId, closed, page));
        }
        ScanParams receipts = matching(RedisWrites.RECEIPTS + "*");
        for (List<String> page : Iterables.partition(
                scan(cursor -> connections.ask(client -> client.scan(cursor, receipts))), ERASED_PER_CALL)) {
            ScriptArguments arguments = new ScriptArguments().text(customerId);
            page.forEach(arguments::text);
            erased = erased.plus(new Erased(
                    0, (Long) connections.write(RedisScripts.ERASE_REPLIES, arguments), 0, 0, OptionalLong.empty()));
        }
        return erased;
    }

    private Erased erase(String customerId, Home closed, List<String> items) {
        ScriptArguments arguments = arguments(customerId, closed);
        items.forEach(arguments::text);
        RedisRows counts = RedisRows.of(connections.write(RedisScripts.ERASE_ITEMS, arguments));
        if (counts.size() == 0) {
            throw ItemErasure.overtaken(options);
        }
        return new Erased(counts.number(0), 0, counts.number(1), counts.number(2), counts.optionalLong(3));
    }

    private static ScriptArguments arguments(String customerId, Home home) {
        return new ScriptArguments()
                .text(customerId)
                .text(home.partition().name())
                .number(home.epoch());
    }

    /** Returns everything that a scan finds, once each. */
    static <T> Set<T> scan(Function<String, ScanResult<T>> pageAtCursor) {
        Set<T> found = new LinkedHashSet<>();
        String cursor = ScanParams.SCAN_POINTER_START;
        do {
            ScanResult<T> page = pageAtCursor.apply(cursor);
            found.addAll(page.getResult());
            cursor = page.getCursor();
        } while (!cursor.equals(ScanParams.SCAN_POINTER_START));
        return found;
    }

    static ScanParams matching(String pattern) {
        return new ScanParams().match(pattern).count(SCANNED_PER_CALL);
    }

    /** Returns the pattern that matches only this text. A customer named {@code a*} must not reach the keys of {@code anna}. */
    static String literal(String text) {
        return text.replaceAll("[\\\\*?\\[\\]]", "\\\\$0");
    }
}
