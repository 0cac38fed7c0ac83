package io.foreshard.sidecar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.reflect.Reflection;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.keys.KeyRule;
import io.foreshard.core.keys.KeyRules;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.servers.Await;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Running sidecars erase what has expired in PostgreSQL and in Redis. Each session is a customer, and the hash spreads them over both stores. The test prints
 * how much stays of a session. {@code -Dforeshard.test.sessions=1000000} tries that at scale.
 */
class ExpirySweepIT {

    private static final int SESSIONS = Integer.getInteger("foreshard.test.sessions", 6_000);
    private static final KeyRules RULES = new KeyRules(List.of(KeyRule.parse("sess:{customer}")));
    private static final Bytes VALUE = Bytes.utf8("secret");

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    @SuppressWarnings("try") // the sidecars only have to run
    void expired_sessions_leave_no_values_behind() throws Exception {
        try (SidecarWorld world = new SidecarWorld(List.of(SidecarWorld.EU_1, SidecarWorld.US_1));
                PartitionStore postgres = world.store(SidecarWorld.EU_1);
                PartitionStore redis = world.store(SidecarWorld.US_1);
                Connection sql = DriverManager.getConnection(
                        world.postgres.jdbcUrl(), world.postgres.user(), world.postgres.password())) {
            fill(postgres);
            ItemId expiredInRedis = fill(redis);
            System.out.println(SESSIONS + " sessions are stored");

            try (SidecarProcess eu = world.start(SidecarWorld.EU);
                    SidecarProcess us = world.start(SidecarWorld.US)) {
                SidecarWorld.await(
                        "only the lasting values are stored",
                        Duration.ofMinutes(2).plusMillis(2L * SESSIONS),
                        () -> {
                            Thread.sleep(200 + SESSIONS / 100);
                            return redis.size().equals(new PartitionStore.Size(1, VALUE.length()))
                                    && number(sql, "SELECT count(value) FROM foreshard.item WHERE customer <> ''") == 1;
                        });
            }
            assertEquals(1, listed(postgres));
            assertEquals(1, listed(redis));
            System.out.println("bytes that stay of a session: " + bytesPerRow(sql) + " in PostgreSQL, "
                    + bytesInRedis(world, expiredInRedis) + " in Redis");
            restsUntilAChangeOrAnExpiry(postgres);
            restsUntilAChangeOrAnExpiry(redis);
        }
    }

    private static void restsUntilAChangeOrAnExpiry(PartitionStore store) {
        SteppedSweep sweep = new SteppedSweep(store);
        Duration round = Duration.ofSeconds(30);
        Duration longestPause = Duration.ofMinutes(5);
        // These rounds stay below the hour after which a pass is due in any case.
        Await await = Await.atMost(Duration.ofMinutes(1)).everyMillis(1_000);
        await.until("the sweep rests", () -> !sweep.passesAfter(longestPause));

        DefaultRule rule = store.heldRule().orElseThrow();
        ItemId item = Stream.iterate(0, i -> i + 1)
                .map(i -> new ItemId("late" + i, "item"))
                .filter(one -> rule.homeOf(one.customerId()).partition().equals(store.id()))
                .findFirst()
                .orElseThrow();
        Duration life = Duration.ofMinutes(30);
        assertInstanceOf(WriteOutcome.Accepted.class, store.apply(item, rule.epoch(), put(life.toMillis())));

        await.until("the write causes a pass", () -> sweep.passesAfter(round));
        await.until("the sweep rests again", () -> !sweep.passesAfter(longestPause));
        assertTrue(sweep.passesAfter(life), "the value is due");
    }

    /** A sweep of a real store, with a clock that the test advances. */
    private static final class SteppedSweep {

        private final ExpirySweep sweep;
        private long nanos;
        private int pages;

        SteppedSweep(PartitionStore store) {
            AsyncPartitionStore counting =
                    Reflection.newProxy(AsyncPartitionStore.class, (proxy, method, arguments) -> {
                        pages += method.getName().equals("sweep") ? 1 : 0;
                        return method.invoke(store, arguments);
                    });
            sweep = new ExpirySweep(counting, () -> true, 5_000, Duration.ofHours(1), new SimpleMeterRegistry());
        }

        boolean passesAfter(Duration pause) {
            nanos += pause.toNanos();
            pages = 0;
            for (int calls = 0; calls == pages; calls++) {
                sweep.sweep(() -> nanos);
            }
            return pages > 0;
        }
    }

    /** Writes the sessions that belong in this store, of which the first one lasts. Returns one of the others. */
    private static ItemId fill(PartitionStore store) {
        DefaultRule rule = store.heldRule().orElseThrow();
        List<ItemId> sessions = IntStream.range(0, SESSIONS)
                .mapToObj(i ->
                        RULES.map(0, "sess:%032x".formatted(i).getBytes(UTF_8)).item())
                .filter(item -> rule.homeOf(item.customerId()).partition().equals(store.id()))
                .toList();
        for (int from = 0; from < sessions.size(); from += PartitionStore.MAX_WRITES) {
            store.apply(IntStream.range(from, Math.min(sessions.size(), from + PartitionStore.MAX_WRITES))
                            .mapToObj(i -> new PartitionStore.Write(
                                    sessions.get(i), rule.epoch(), put(i == 0 ? 86_400_000 : 1_000)))
                            .toList())
                    .forEach(outcome -> assertInstanceOf(WriteOutcome.Accepted.class, outcome));
        }
        return sessions.get(1);
    }

    private static Mutation put(long millis) {
        return new Mutation.Put(
                new ItemValue.StringValue(VALUE), new Mutation.Expiry.After(millis), Mutation.Condition.ALWAYS, false);
    }

    /** This listing includes values that have expired and are not erased. */
    private static int listed(PartitionStore store) {
        int count = 0;
        String cursor = PartitionStore.ItemPage.START;
        do {
            PartitionStore.ItemPage page = store.listAll(cursor, 2_000);
            count += page.items().size();
            cursor = page.next();
        } while (!cursor.equals(PartitionStore.ItemPage.END));
        return count;
    }

    /** With its index, and without dead rows. */
    private static long bytesPerRow(Connection sql) throws SQLException {
        try (Statement statement = sql.createStatement()) {
            statement.execute("VACUUM FULL foreshard.item");
        }
        return number(sql, "SELECT pg_total_relation_size('foreshard.item') / count(*) FROM foreshard.item");
    }

    private static long number(Connection sql, String query) throws SQLException {
        try (Statement statement = sql.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            assertTrue(row.next());
            return row.getLong(1);
        }
    }

    /** The item's record and its customer's list of items. */
    private static long bytesInRedis(SidecarWorld world, ItemId item) throws IOException {
        try (RawConnection redis = new RawConnection(world.usStore.port())) {
            long bytes = 0;
            for (String key : List.of("fs:i:" + item.key(), "fs:l:" + item.customerId())) {
                bytes += Long.parseLong(
                        redis.call("MEMORY", "USAGE", key).strip().substring(1));
            }
            return bytes;
        }
    }
}
